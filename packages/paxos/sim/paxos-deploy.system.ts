/** Simulates deployments of faulty code to `replicate()` on Multi-Paxos. */
import { keyValue, linearizable } from '@dsys/check';
import { faultyCodeSystem, withAppendOrder } from '@dsys/scenario-kit/life-cycle';
import { MultiPaxosNode } from '../src/driver/index.ts';

export const { system, options, judge, minimumActivity } = faultyCodeSystem('paxos-deploy', MultiPaxosNode, (history) =>
  linearizable(withAppendOrder(history), keyValue),
);
