/** Simulates `RaftNode` and `replicate()` in the liveness mode, in which faults outside a majority never end. */
import { keyValue, linearizable } from '@dsys/check';
import { lastingFaultsSystem, logNodes, replicatedTexts } from '@dsys/scenario-kit/lasting';
import type { Judge, SystemModule } from '@dsys/sim';
import { RaftNode } from '../src/driver/index.ts';

const judge: Judge = (history) => linearizable(history, keyValue);

export const systems: Readonly<Record<string, SystemModule>> = {
  'raft-lasting': lastingFaultsSystem('raft-lasting', logNodes(RaftNode, judge)),
  'raft-service-lasting': lastingFaultsSystem('raft-service-lasting', replicatedTexts(RaftNode, judge)),
};
