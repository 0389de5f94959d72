/** Simulates restores of volume snapshots under `replicate()` on Multi-Paxos. */
import { copiesSystems } from '@dsys/scenario-kit/life-cycle';
import { MultiPaxosNode, recoverLog } from '../src/driver/index.ts';
import { readLogDisk } from '../src/index.ts';

const { newestCopy, oneCopy, allCopies } = copiesSystems('paxos', MultiPaxosNode, {
  inspect(records) {
    const { chosenIndex, lastIndex, promised } = readLogDisk(records);
    return { rank: [chosenIndex, lastIndex], election: promised };
  },
  recover: recoverLog,
});

export const systems = {
  'paxos-copies': newestCopy,
  'paxos-one-copy': oneCopy,
  'paxos-all-copies': allCopies,
};
