/**
 * A leaderless, Dynamo-style key-value store with tunable consistency. This entry point has the protocol without I/O,
 * its types, and tools for backups, storage inspection and staleness estimates. To run a node, use `QuorumNode` from
 * `@dsys/quorum/driver`.
 *
 * @module
 */

export type { QuorumCluster, QuorumMember, RingPlan } from './configuration/cluster.js';
export type { QuorumOptions } from './configuration/options.js';
export type { ConflictPolicy, CrdtType, PrefixConfig, ResolvedPrefixConfig } from './configuration/prefix-config.js';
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
export { type Latencies, type LatencyPart, type PbsOptions, pbs, type Staleness } from './pbs.js';
export { quorum } from './protocol.js';
export type { RingPosition, RingStep, Rings } from './rebalancing/ring-transition.js';
export type { KeyRecord, Register, RequestId, Timestamp } from './records/record.js';
export type { Dot, Sibling, Versions } from './records/version-vector.js';
export { InvalidBackup, openStoreBackup, type StoreBackup } from './storage/backup.js';
export type { GcState, QuorumRecord, ReplicaHistory } from './storage/disk-record.js';
export { type DiskState, readDisk } from './storage/read-disk.js';
export { ClusterConfigMismatch } from './storage/recover.js';
export { NewerDisk } from './storage/replay.js';
export type { FailureReason, LimitReason, QuorumAnswer, QuorumEvent, QuorumInput, QuorumTypes } from './types.js';

// Internal exports, which are not a stable API.

export type { StoredTopology, TopologyMessage } from './topology/state.js';
