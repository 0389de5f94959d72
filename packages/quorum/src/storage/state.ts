/** The state of the write-ahead log. A change is first *queued*, then *issued* in a `persist` output, then *durable*. */

import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import type { MessageBody } from '../message.ts';
import type { PlacedRings, RingPosition } from '../rebalancing/ring-transition.ts';
import type { KeyRecord } from '../records/record.ts';
import type { StoredTopology } from '../topology/state.ts';
import type { GcState, ReplicaHistory } from './disk-record.ts';

/** The fields that `storage/` adds to the state. */
export interface StorageFields {
  // Recovery
  /** The number of this start on the storage. */
  readonly boot: number;
  /** Whether the storage was already initialized before this start. */
  readonly wasInitialized: boolean;
  /** The position at which a corrupted log resumes. */
  readonly resumePosition: Position | null;

  // Records
  /** The latest record of each key and hint that is not durable yet. */
  pendingRecords: Map<NodeId, Map<string, PendingRecord>>;
  /** The changes of this step. */
  queuedWrites: Change[];
  /** Writes that are issued but not durable, oldest first. */
  readonly writesInFlight: { readonly id: number; readonly changes: readonly Change[] }[];
  deferredReplies: DeferredReply[];
  /** ID of the last issued write. */
  lastId: number;
  /** The position of the last durable record. */
  position: Position;

  // The metadata in the latest issued write. It is written again when it differs from the latest value, or is null.
  issuedHistory: ReplicaHistory | null;
  issuedGcState: GcState;
  issuedMembership: StoredTopology | null;
  issuedRings: PlacedRings | null;
  /** ID of the write that last changed `issuedMembership` or `issuedRings`. */
  membershipWriteId: number;

  // Full disk
  /** When to retry a metadata write that a full disk rejected. */
  writeRetryAt: number | null;
  /** Whether a full disk rejected the removal of keys that this node may no longer replicate. */
  areDropsRefused: boolean;

  // Compaction and quota
  compaction: Compaction | null;
  /** Whether to run log compaction in this step even if no key has changed. */
  isCompactionRequested: boolean;
  /** Approximate bytes logged since the last compaction started. */
  loggedBytes: number;
  /** Approximate size of all live records. */
  liveBytes: number;
  /** The heap that the quota reserves for all live records. */
  heapBytes: number;
}

/**
 * A record to store, or to remove if it is null. `home` is this node for its own copy, or the intended replica of a
 * hint.
 */
export interface Change {
  readonly home: NodeId;
  readonly key: string;
  readonly record: KeyRecord | null;
}

/** A record that is not durable yet, with the ID of its write. */
export interface PendingRecord {
  readonly id: number;
  readonly record: KeyRecord | null;
}

/** A reply that is sent once the write with this ID is durable. */
export interface DeferredReply {
  readonly id: number;
  /** The record that the reply acknowledges, or null. */
  readonly of: Pick<Change, 'home' | 'key'> | null;
  readonly to: NodeId;
  readonly message: Extract<MessageBody, { type: 'found' | 'stored' | 'collected' | 'lacks' }> & {
    readonly at?: RingPosition;
  };
}

/** A log compaction in progress. Live records are rewritten after `mark`, and then everything up to it is freed. */
export interface Compaction {
  readonly mark: Position;
  /** The records of the shards that are being rewritten, and the index of the next one. */
  readonly places: readonly (readonly [home: NodeId, key: string])[];
  readonly next: number;
  /** The first shard after `places`. */
  readonly shard: number;
}
