/** Deprecated names of the main entry point. */

import type { ConflictPolicy, CrdtType, PrefixConfig, ResolvedPrefixConfig } from './configuration/prefix-config.js';
import type { GcPhase, MessageBody, TreeNodeHash } from './message.js';
import type { RingPosition } from './rebalancing/ring-transition.js';
import type { RequestId, Timestamp } from './records/record.js';
import { InvalidBackup } from './storage/backup.js';
import type { GcState, ReplicaHistory } from './storage/disk-record.js';
import { ClusterConfigMismatch } from './storage/recover.js';
import type { QuorumTypes } from './types.js';

/** @deprecated Use {@link InvalidBackup}. */
export const WrongStoreBackup: typeof InvalidBackup = InvalidBackup;
/** @deprecated Use {@link InvalidBackup}. */
export type WrongStoreBackup = InvalidBackup;
/** @deprecated Use {@link ClusterConfigMismatch}. */
export const OtherRing: typeof ClusterConfigMismatch = ClusterConfigMismatch;
/** @deprecated Use {@link ClusterConfigMismatch}. */
export type OtherRing = ClusterConfigMismatch;

/** @deprecated Use {@link ConflictPolicy}. */
export type Rule = Exclude<ConflictPolicy, 'last-write-wins'>;
/** @deprecated Use {@link PrefixConfig}. */
export interface KeyRange extends PrefixConfig {
  /** The conflict policy of the keys. */
  readonly rule?: Rule;
}

/** @deprecated Use {@link CrdtType}. */
export type MergingRule = CrdtType;
/** @deprecated Use {@link QuorumTypes}. */
export type QuorumWords = QuorumTypes;
/** @deprecated Use {@link MessageBody}. */
export type Said = MessageBody;
/** @deprecated Use {@link RingPosition}. */
export type Place = RingPosition;
/** @deprecated Use {@link TreeNodeHash}. */
export type PlacedSum = TreeNodeHash;
/** @deprecated Use {@link RequestId}. */
export type Ticket = RequestId;
/** @deprecated Use {@link ReplicaHistory}. */
export type Memory = ReplicaHistory;
/** @deprecated Use {@link GcState}. */
export type Collected = GcState;
/** @deprecated Use {@link Timestamp}. */
export type Stamp = Timestamp;

/** @deprecated Use {@link GcPhase}. */
export type CollectStep = GcPhase;

/** @deprecated Use {@link ResolvedPrefixConfig}. */
export type PlacedRange = ResolvedPrefixConfig;
