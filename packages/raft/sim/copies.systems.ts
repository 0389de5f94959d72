/** Simulates restores of volume snapshots under `replicate()` on Raft. */
import { copiesSystems } from '@dsys/scenario-kit/life-cycle';
import { RaftNode, restoreCluster } from '../src/driver/index.ts';
import { readDisk, recoverFromSurvivor } from '../src/index.ts';

const { newestCopy, oneCopy, allCopies } = copiesSystems('raft', RaftNode, {
  inspect(records) {
    const { lastTerm, lastIndex, term } = readDisk(records);
    return { rank: [lastTerm, lastIndex], election: term };
  },
  recover(storage, { cluster, member }, { records, snapshots }) {
    const survived = recoverFromSurvivor(records, { to: { cluster }, member });
    return restoreCluster(storage, survived, survived.snapshot && snapshots.read(survived.snapshot.name));
  },
});

export const systems = {
  'raft-copies': newestCopy,
  'raft-one-copy': oneCopy,
  'raft-all-copies': allCopies,
};
