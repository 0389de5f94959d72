/** The state of the disk. The paper assumes synchronous writes, but here they complete in a later step, or fail. */

import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import type { CorruptionRecovery } from './corruption-recovery.ts';
import type { Mark } from './replay.ts';

/** The fields of a node's state for its disk. */
export interface StorageFields {
  /** @internal The state that is known to be on disk. */
  durable: Saved;
  /** @internal The pending writes, ordered by ID. */
  inFlight: InFlight[];
  /** @internal The ID of the latest requested write. */
  lastId: number;
  /** @internal The estimated flush duration by which timeouts are extended, in ms. 0 while the disk is fast. */
  diskBackoffMs: number;
  /** @internal When the backoff expires. It is set by the first contact with a leader after a slow flush. */
  diskBackoffUntil: number | null;
  /** @internal Compaction points, which map log indices to record positions. Neither ever decreases along the list. */
  compactionPoints: Mark[];

  /** @internal Whether a write was rejected because the disk is full, and no entries were written since. */
  isDiskFull: boolean;
  /** @internal When to retry rejected writes, in ms. */
  writeRetryAt: number | null;
  /** @internal Whether an essential write was also rejected. */
  isEssentialRefused: boolean;

  /**
   * Set while the node is recovering from log corruption. It may have forgotten votes and acknowledgements, so it does
   * not vote, campaign or count toward a quorum.
   *
   * @internal
   */
  recovery: CorruptionRecovery | null;
  /** @internal After corruption, the position up to which the first write compacts. */
  readonly resumePosition: Position | null;
}

/** @internal The state of the disk, either now or once a write is durable. */
export interface Saved {
  readonly term: number;
  readonly votedFor: NodeId | null;
  /**
   * The last index at which the disk matches the current log. Truncation lowers it, so that a late write completion
   * does not count for a replacement entry.
   */
  lastIndex: number;
  /**
   * The last index on the disk, including entries that were since truncated in memory. These must be truncated on disk
   * before they are replaced.
   */
  readonly writtenIndex: number;
  /** The index of the snapshot that the records refer to, or 0. */
  readonly snapshotIndex: number;
  /** The name of that snapshot. The replacement of an unreadable snapshot can have the same index. */
  readonly snapshotName?: string | undefined;
  readonly hasIdentity: boolean;
  /** Whether the disk marks the cluster UID as settled. */
  readonly hasNumber: boolean;
  /** Whether the disk marks the node as recovering from corruption. */
  readonly isInDoubt: boolean;
  /** False after corruption, until the first write has replaced the log. */
  readonly isSound: boolean;
}

/** @internal A write that was requested but is not yet known to be durable. */
export interface InFlight extends Saved {
  readonly id: number;
  /** When the write was requested, or when the flush that it waited for ended, in ms. */
  since: number;
  readonly isEssential: boolean;
}
