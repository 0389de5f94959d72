/** Restoring a backup to a disk that fails. */
import { bytesOf } from '@dsys/machine-kit/diary';
import { openBackup, recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import { openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../running.ts';

const MEMBER = { id: 'n1', incarnation: 1, address: 'n1' };
const FAILURE = new Error('the disk has failed');
const fail = () => Promise.reject(FAILURE);

test.each(['snapshot', 'log'])(
  "if the %s cannot be written, the restore rejects with the disk's error",
  async (part) => {
    const cluster = await new Cluster([MEMBER]).all();
    onTestFinished(() => cluster.close());
    const node = await cluster.leader();
    await cluster.during(node.propose(bytesOf('one')));
    const taken = await cluster.during(node.backup());
    if (taken.outcome !== 'backed-up') throw new Error(taken.outcome);
    const { records, bytes } = await openBackup(taken.bytes);

    const storage = openMemory();
    const create = storage.snapshots.create.bind(storage.snapshots);
    if (part === 'log') storage.append = fail;
    else storage.snapshots.create = async (name) => Object.assign(await create(name), { write: fail });
    const survived = recoverFromSurvivor(records, { to: { cluster: 'second' }, member: MEMBER });
    await expect(restoreCluster(storage, survived, bytes)).rejects.toBe(FAILURE);
  },
);
