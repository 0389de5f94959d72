/** Simulates `replicate()` on Raft with large calls on narrow links. */
import { keyValue, linearizable } from '@dsys/check';
import { largeCallsSystem, replicatedStore, type StoreService } from '@dsys/scenario-kit/life-cycle';
import type { Judge } from '@dsys/sim';
import { RaftNode } from '../src/driver/index.ts';

export const service: StoreService = replicatedStore(RaftNode);
export const judge: Judge = (history) => linearizable(history, keyValue);
export const { system, options, minimumActivity } = largeCallsSystem('raft-large-calls', service, judge);
