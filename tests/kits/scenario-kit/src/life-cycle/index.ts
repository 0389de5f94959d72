/** Simulates a replicated service through its life cycle. The README describes how to add a workload or an episode. */
export type { Cluster } from './cluster.ts';
export { copiesSystems } from './copies/system.ts';
export { commonEpisodes } from './episodes.ts';
export { REPAIR_CASES, Repairs } from './faulty-code/repairs.ts';
export { faultyCodeSystem } from './faulty-code/system.ts';
export { replicatedStore, type StoreService, withStore } from './large-calls/store.ts';
export { largeCallsSystem } from './large-calls/system.ts';
export { hasCode, isDiskError, type Process } from './process.ts';
export { withAppendOrder } from './service/append-order.ts';
export { replicatedService } from './service/application.ts';
export { withPausingReaders } from './service/concurrent-reads.ts';
export { lifeCycleSystem, NODE_OPTIONS, reporter } from './system.ts';
export type { Application, Episode, Workload } from './types.ts';
