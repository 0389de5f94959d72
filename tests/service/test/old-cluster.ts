/** Makes new clusters start where old ones are: from a snapshot at a high log index, with their initial members. */
import type { StateMachine } from '@dsys/core';
import { MultiPaxosNode } from '@dsys/paxos/driver';
import { encodeRecords as encodeRaftRecords } from '@dsys/raft';
import { RaftNode } from '@dsys/raft/driver';
import type { Storage } from '@dsys/wal';
import { beforeAll, describe, vi } from 'vitest';
import { CheckRelay } from '../../../packages/core/src/service/divergence/checks/check-relay.ts';
import { encodeRecords as encodePaxosRecords } from '../../../packages/paxos/src/multi/codec/records.ts';
import { checkGroup } from '../../../packages/paxos/src/multi/membership/group.ts';
import { firstConfiguration } from '../../../packages/raft/src/driver/options.ts';

interface Founder {
  readonly cluster: string;
  readonly id: string;
  readonly storage: Storage;
  readonly stateMachine: StateMachine;
}

const identityOf = ({ cluster, id }: Founder) => ({ cluster, group: 0, id, incarnation: 1 });

/** Until the returned function is called, every Raft or Multi-Paxos cluster that is created starts after `index`. */
export function startClustersAt(index: number): () => void {
  // A member refuses snapshots until it has verified its replay. The empty state of a founder needs no verification.
  let writers = 0;
  const { isUnverified } = CheckRelay.prototype;
  const relay = vi.spyOn(CheckRelay.prototype, 'isUnverified').mockImplementation(function (this: CheckRelay) {
    return writers === 0 && isUnverified.call(this);
  });

  async function writeSnapshot({ storage, stateMachine }: Founder) {
    const name = `founding-${index}`;
    for (const leftover of await storage.snapshots.list()) await storage.snapshots.remove(leftover.name);
    const writer = await storage.snapshots.create(name);
    const chunks: Uint8Array[] = [];
    writers++;
    for await (const chunk of stateMachine.snapshot()) chunks.push(chunk.slice());
    writers--;
    await writer.write(Buffer.concat(chunks));
    const { bytes, checksum } = await writer.finish();
    return { name, index, timeMs: 0, bytes, checksum };
  }

  const raft = vi.spyOn(RaftNode, 'bootstrap').mockImplementation(async (options) => {
    const snapshot = {
      ...(await writeSnapshot(options)),
      term: 1,
      configuration: firstConfiguration(options),
      configurationIndex: 1,
      version: { spoken: 1, readable: 1 },
    };
    await options.storage.append(
      encodeRaftRecords([
        { type: 'identity', identity: identityOf(options) },
        { type: 'hardState', term: 1, votedFor: null },
        { type: 'snapshot', snapshot },
      ]),
    );
    return RaftNode.restart(options);
  });

  const paxos = vi.spyOn(MultiPaxosNode, 'bootstrap').mockImplementation(async (options) => {
    const { founders, mark } = checkGroup(options);
    const snapshot = { ...(await writeSnapshot(options)), eras: [{ from: 1, index: 0, members: founders! }] };
    await options.storage.append(
      encodePaxosRecords([
        { type: 'snapshot', snapshot },
        { type: 'identity', identity: identityOf(options), since: 0, mark, founders: null },
      ]),
    );
    return MultiPaxosNode.restart(options);
  });

  return () => {
    for (const spy of [relay, raft, paxos]) spy.mockRestore();
  };
}

/** A start takes about 12 entries, so the log passes 2^32 early in a test. */
export const FIRST_INDEX = 2 ** 32 - 12;

/** Declares the tests of these files again. All clusters of the calling file start at `FIRST_INDEX`. */
export function repeatOnOldClusters(files: readonly string[]): void {
  beforeAll(() => startClustersAt(FIRST_INDEX));

  // The query loads a file again, even if this worker has run it on new clusters.
  describe.each(files)('%s', async (file) => {
    await import(/* @vite-ignore */ `${file}?old`);
  });
}
