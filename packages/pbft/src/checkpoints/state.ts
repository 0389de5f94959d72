/** The state for snapshots, state transfer and retransmission. */
import type { Digest, Receiver } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import type { StableCheckpoint } from '../message.ts';

/**
 * The fields that `checkpoints/` adds to the state.
 *
 * @internal
 */
export interface CheckpointFields extends Receiver {
  // Local snapshots
  /** Snapshots of this replica that are not stable yet, the oldest first. */
  unstableSnapshots: readonly LocalSnapshot[];
  /** The snapshot that is being hashed, with the digest of its first `offset` bytes. */
  digesting: { readonly taken: LocalSnapshot; readonly offset: number; readonly digest: Digest } | null;
  /** The latest stable snapshot that is recorded in the log. */
  baseSnapshot: BaseSnapshot | null;
  /** Snapshots to be removed once the record of a newer one is durable. */
  obsoleteSnapshots: readonly string[];
  /** A counter that makes snapshot names unique within one boot. */
  snapshotNumber: number;
  /** The last checkpoint for which diverging state was reported, or 0. */
  divergedAtSlot: number;
  /** The last checkpoint that was requested from this primary. It proposes empty batches up to `end`. */
  padding: { readonly end: number; readonly startedAt: number } | null;

  // State transfer
  /** The snapshot that this replica is fetching, or null. */
  stateTransfer: Transfer | null;
  /** Snapshots that other replicas are fetching, at most one per replica. */
  pinnedSnapshots: readonly PinnedSnapshot[];
  /** Chunk reads in progress, with the replicas that requested them. */
  chunkReads: readonly { readonly name: string; readonly offset: number; readonly to: readonly number[] }[];

  // Retransmission
  /** Time of the last progress: an executed slot or a new view. */
  lastProgressAt: number;
  /** The end of the current `resendMs` interval. */
  resendAt: number;
  /** Time of the last STATUS, if verification was slow then. */
  statusSentAt: number | null;
  /** Number of slots retransmitted in the current `resendMs` interval: to each replica, then to all non-members. */
  resentSlotCounts: number[];
  /** The large payloads that were sent recently, by peer and payload, with the earliest time for another copy. */
  inTransit: Map<string, { readonly resendAt: number; readonly pauseMs: number }>;
  /** For each peer, the time by which a slow link would have carried those payloads. */
  links: Map<NodeId, { readonly drainedAt: number }>;
}

/** A local snapshot at a checkpoint. `digest` is null until it has been hashed. */
export interface LocalSnapshot {
  readonly sequence: number;
  readonly name: string;
  readonly bytes: number;
  readonly checksum: string;
  readonly digest: string | null;
}

/** The snapshot from which this replica restarts. */
export interface BaseSnapshot {
  readonly stable: StableCheckpoint;
  readonly name: string;
  readonly checksum: string;
}

/** A state transfer in progress. */
export interface Transfer {
  readonly stable: StableCheckpoint;
  readonly source: number;
  /** The snapshot checksum that the source has reported, or null before its first chunk. */
  readonly checksum: string | null;
  /** Time of the last progress, in milliseconds. */
  readonly movedAt: number;
}

/** A snapshot that another replica is fetching. It is retained even after a newer one replaces it. */
export interface PinnedSnapshot {
  readonly to: number;
  readonly base: BaseSnapshot;
  /** Time of that replica's last chunk request, in milliseconds. */
  readonly askedAt: number;
}
