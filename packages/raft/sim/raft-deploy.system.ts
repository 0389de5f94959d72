/** Simulates deployments of faulty code to `replicate()` on Raft. */
import { keyValue, linearizable } from '@dsys/check';
import { faultyCodeSystem, withAppendOrder } from '@dsys/scenario-kit/life-cycle';
import { RaftNode } from '../src/driver/index.ts';

export const { system, options, judge, minimumActivity } = faultyCodeSystem('raft-deploy', RaftNode, (history) =>
  linearizable(withAppendOrder(history), keyValue),
);
