/**
 * Jepsen-style tests of real processes, from any test runner: start programs behind TCP proxies, inject faults, record
 * what concurrent clients observe, and check it.
 *
 * @module
 */
export type {
  Cluster,
  ClusterEvent,
  ClusterNode,
  ClusterOptions,
  Endpoint,
  ExternalNodeOptions,
  FaultKind,
  FaultTraffic,
  LinkFaults,
  NodeOptions,
  ProgressOptions,
  Side,
} from './cluster-types.ts';
export { cluster } from './driver/cluster.ts';
export { experiment } from './driver/experiment.ts';
export { record } from './driver/record.ts';
export { ChaosError, type ChaosErrorCode } from './errors.ts';
export type {
  ExperimentOptions,
  ExperimentResult,
  FaultImpact,
  InstanceStats,
  RecordOptions,
  RecordResult,
  RunOptions,
} from './run-types.ts';
export { type FaultContext, type RandomFaultsOptions, randomFaults } from './schedule.ts';
export { type IdempotencyOptions, idempotencyWorkload } from './workloads/idempotency.ts';
export { type ListAppendOptions, type ListStep, listAppendWorkload } from './workloads/list-append.ts';
export { type LockOptions, lockWorkload } from './workloads/lock.ts';
export { type QueueOptions, queueWorkload } from './workloads/queue.ts';
export { type RegisterOptions, registerWorkload } from './workloads/register.ts';
export { type SetOptions, setWorkload } from './workloads/set.ts';
export type { Anomaly, CallContext, Findings, RecordedEvent, Workload, WorkloadClient } from './workloads/types.ts';
