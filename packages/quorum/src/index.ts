/**
 * A replicated key-value store that stays available: versions that show concurrent writes, and linearizable keys where you ask for
 * them.
 *
 * @module
 */
export { openStoreBackup, type StoreBackup, WrongStoreBackup } from './backup.js';
export type { QuorumCluster, QuorumMember, RingPlan } from './cluster.js';
export type { Collected, Memory, QuorumRecord } from './disk-record.js';
export type { CollectStep, Fence, KeyDigest, PlacedSum, QuorumMessage, Said } from './message.js';
export type { QuorumOptions } from './options.js';
export { type Latencies, type LatencyPart, type PbsOptions, pbs, type Staleness } from './pbs.js';
export type { KeyRange, MergingRule, Rule } from './prefix-config.js';
export { quorum } from './protocol.js';
export { type DiskState, readDisk } from './read-disk.js';
export type { KeyRecord, Register, Stamp, Ticket } from './record.js';
export { OtherRing } from './recover.js';
export { NewerDisk } from './replay.js';
export type { Place, RingStep, Rings } from './ring-transition.js';
export type { QuorumAnswer, QuorumEvent, QuorumInput, QuorumWords } from './types.js';
export type { Dot, Sibling, Versions } from './version-vector.js';
