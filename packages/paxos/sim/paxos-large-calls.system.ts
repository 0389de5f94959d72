/** Simulates `replicate()` on Multi-Paxos with large calls on narrow links. */
import { keyValue, linearizable } from '@dsys/check';
import { largeCallsSystem, replicatedStore, type StoreService } from '@dsys/scenario-kit/life-cycle';
import type { Judge } from '@dsys/sim';
import { MultiPaxosNode } from '../src/driver/index.ts';

export const service: StoreService = replicatedStore(MultiPaxosNode);
export const judge: Judge = (history) => linearizable(history, keyValue);
export const { system, options, minimumActivity } = largeCallsSystem('paxos-large-calls', service, judge);
