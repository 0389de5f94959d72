/**
 * A leaderless, Dynamo-style key-value store with tunable consistency. This entry point has the protocol without I/O,
 * its types, and tools for backups, storage inspection and staleness estimates. To run a node, use `QuorumNode` from
 * `@dsys/quorum/driver`.
 *
 * @module
 */
export { InvalidBackup, openStoreBackup, type StoreBackup } from './backup.js';
export type { QuorumCluster, QuorumMember, RingPlan } from './cluster.js';
export {
  type Collected,
  type CollectStep,
  type KeyRange,
  type Memory,
  type MergingRule,
  OtherRing,
  type Place,
  type PlacedRange,
  type PlacedSum,
  type QuorumWords,
  type Rule,
  type Said,
  type Stamp,
  type Ticket,
  WrongStoreBackup,
} from './deprecated.js';
export type { GcState, QuorumRecord, ReplicaHistory } from './disk-record.js';
export type {
  Fence,
  GcPhase,
  KeyDigest,
  ListedKey,
  MessageBody,
  QuorumMessage,
  RefusalReason,
  TreeNodeHash,
} from './message.js';
export type { QuorumOptions } from './options.js';
export { type Latencies, type LatencyPart, type PbsOptions, pbs, type Staleness } from './pbs.js';
export type { ConflictPolicy, CrdtType, PrefixConfig, ResolvedPrefixConfig } from './prefix-config.js';
export { quorum } from './protocol.js';
export { type DiskState, readDisk } from './read-disk.js';
export type { KeyRecord, Register, RequestId, Timestamp } from './record.js';
export { ClusterConfigMismatch } from './recover.js';
export { NewerDisk } from './replay.js';
export type { RingPosition, RingStep, Rings } from './ring-transition.js';
export type { StoredTopology, TopologyMessage } from './topology/state.js';
export type { FailureReason, LimitReason, QuorumAnswer, QuorumEvent, QuorumInput, QuorumTypes } from './types.js';
export type { Dot, Sibling, Versions } from './version-vector.js';
