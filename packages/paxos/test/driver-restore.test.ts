/** Restoring a Multi-Paxos backup to a disk that fails. */
import { openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { restoreLog } from '../src/driver/index.ts';
import { openLogBackup } from '../src/index.ts';
import { bytesOf, Cluster } from './multi/running.ts';

const FAILURE = new Error('the disk has failed');
const fail = () => Promise.reject(FAILURE);

test.each(['snapshot', 'log'])(
  "if the %s cannot be written, the restore rejects with the disk's error",
  async (part) => {
    const cluster = new Cluster();
    onTestFinished(() => cluster.close());
    await cluster.all();
    const leader = await cluster.leader();
    await cluster.during(leader.propose(bytesOf('one')));
    const taken = await cluster.during(leader.backup());
    if (taken.outcome !== 'backed-up') throw new Error(taken.outcome);

    const storage = openMemory();
    const create = storage.snapshots.create.bind(storage.snapshots);
    if (part === 'log') storage.append = fail;
    else storage.snapshots.create = async (name) => Object.assign(await create(name), { write: fail });
    const target = { cluster: 'second', member: { id: 'n7', address: 'n7' } };
    await expect(restoreLog(storage, target, await openLogBackup(taken.bytes))).rejects.toBe(FAILURE);
  },
);
