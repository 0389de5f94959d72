/** Simulates `RaftNode` and `replicate()` with options that are drawn from the seed. */
import { keyValue, linearizable } from '@dsys/check';
import { drawnOptionsSystem, logNodes, replicatedTexts } from '@dsys/scenario-kit/lasting';
import type { Judge } from '@dsys/sim';
import { RaftNode } from '../src/driver/index.ts';
import { RAFT_NODE, RAFT_SERVICE } from './option-tables.ts';

const judge: Judge = (history) => linearizable(history, keyValue);

export const systems = {
  'raft-options': drawnOptionsSystem('raft-options', logNodes(RaftNode, judge), RAFT_NODE),
  'raft-service-options': drawnOptionsSystem('raft-service-options', replicatedTexts(RaftNode, judge), RAFT_SERVICE),
};
