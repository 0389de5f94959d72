/**
 * A leaderless, Dynamo-style key-value store with tunable consistency. This entry point has the protocol without I/O,
 * its types, and tools for backups, storage inspection and staleness estimates. To run a node, use `QuorumNode` from
 * `@dsys/quorum/driver`.
 *
 * @module
 */

export type { QuorumCluster, QuorumMember, RingPlan } from './configuration/cluster.ts';
export type { QuorumOptions } from './configuration/options.ts';
export type { ConflictPolicy, CrdtType, PrefixConfig, ResolvedPrefixConfig } from './configuration/prefix-config.ts';
export type {
  Fence,
  GcPhase,
  KeyDigest,
  ListedKey,
  MessageBody,
  QuorumMessage,
  RefusalReason,
  TreeNodeHash,
} from './message.ts';
export { type Latencies, type LatencyPart, type PbsOptions, pbs, type Staleness } from './pbs.ts';
export { quorum } from './protocol.ts';
export type { RingPosition, RingStep, Rings } from './rebalancing/ring-transition.ts';
export type { KeyRecord, Register, RequestId, Timestamp } from './records/record.ts';
export type { Dot, Sibling, Versions } from './records/version-vector.ts';
export { InvalidBackup, openStoreBackup, type StoreBackup } from './storage/backup.ts';
export type { GcState, QuorumRecord, ReplicaHistory } from './storage/disk-record.ts';
export { type DiskState, readDisk } from './storage/read-disk.ts';
export { ClusterConfigMismatch } from './storage/recover.ts';
export { NewerDisk } from './storage/replay.ts';
export type { FailureReason, LimitReason, QuorumAnswer, QuorumEvent, QuorumInput, QuorumTypes } from './types.ts';

// Internal exports, which are not a stable API.

export type { StoredTopology, TopologyMessage } from './topology/state.ts';
