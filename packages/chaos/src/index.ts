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
} from './cluster-types.js';
export { cluster } from './driver/cluster.js';
export { experiment } from './driver/experiment.js';
export { record } from './driver/record.js';
export { ChaosError, type ChaosErrorCode } from './errors.js';
export type {
  ExperimentOptions,
  ExperimentResult,
  FaultImpact,
  InstanceStats,
  RecordOptions,
  RecordResult,
  RunOptions,
} from './run-types.js';
export { type FaultContext, type RandomFaultsOptions, randomFaults } from './schedule.js';
export { type IdempotencyOptions, idempotencyWorkload } from './workloads/idempotency.js';
export { type ListAppendOptions, type ListStep, listAppendWorkload } from './workloads/list-append.js';
export { type LockOptions, lockWorkload } from './workloads/lock.js';
export { type QueueOptions, queueWorkload } from './workloads/queue.js';
export { type RegisterOptions, registerWorkload } from './workloads/register.js';
export { type SetOptions, setWorkload } from './workloads/set.js';
export type { Anomaly, CallContext, Findings, RecordedEvent, Workload, WorkloadClient } from './workloads/types.js';
