/** The state of the write-ahead log. */
import type { Identity } from '@dsys/core';
import type { Position } from '@dsys/wal';
import type { BaseSnapshot } from '../checkpoints/state.ts';
import type { FinalSnapshot } from '../reconfiguration/state.ts';
import type { Transition } from '../reconfiguration/types.ts';

/**
 * The fields that `storage/` adds to the state.
 *
 * @internal
 */
export interface StorageFields {
  // Recovery
  /** The cluster and the replica that the storage belongs to. */
  readonly identity: Identity;
  /** The number of this start on the storage. */
  readonly boot: number;
  /**
   * The reason why voting is disabled, or null. A replica that has lost its earlier votes could contradict them.
   * `replaced` also applies while the replica does not hold the key of a member.
   */
  abstainReason: 'damaged' | 'replaced' | null;
  /** The position at which a corrupted log resumes, or null if the log is intact. */
  readonly resumePosition: Position | null;

  // Durable state
  /** The highest view that is recorded on disk. */
  durableView: number;
  /** Whether `newView` is on disk. */
  isNewViewDurable: boolean;
  /** The version in the log's `serviceVersion` record, which may still be pending, or 0 if there is none. */
  serviceVersion: number;
  /** The position of the last durable record. */
  position: Position;

  // Pending writes
  /** Writes that have not been issued yet. */
  queuedWrites: PendingWrite[];
  /** Writes that no message waits for. They are issued with the next ordinary write. */
  deferredWrites: PendingWrite[];
  /** Writes that have been issued, oldest first. */
  writesInFlight: readonly {
    readonly id: number;
    readonly marks: readonly PendingWrite[];
    readonly issuedAt: number;
  }[];
  /** ID of the last issued write. */
  lastId: number;
  /** Time at which to retry writes that a full disk has rejected. */
  writeRetryAt: number | null;
  /** Whether the disk has rejected even an essential write. */
  isEssentialRefused: boolean;
}

/** A pending write. Its record is built from the state at the time when the write is issued. */
export type PendingWrite =
  | { readonly type: 'head' | 'checkpoint' | 'serviceVersion' }
  | { readonly type: 'view' | 'newView'; readonly view: number }
  | { readonly type: 'proposal' | 'prepared'; readonly sequence: number; readonly view: number }
  | { readonly type: 'decided'; readonly sequence: number }
  | { readonly type: 'base'; readonly base: BaseSnapshot }
  | { readonly type: 'finalSnapshot'; readonly snapshot: FinalSnapshot }
  | { readonly type: 'transition'; readonly transition: Transition };
