/** Options and results of client requests. */
import type { OptionNames } from '@dsys/codec';
import type { Busy, CallOptions } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';

/** Options of a read. */
export interface GetOptions extends CallOptions {
  /**
   * Read quorum: the number of replicas that must respond, from 1 to N. Not allowed for `linearizable` keys.
   *
   * @defaultValue a majority of N
   */
  readonly r?: number;
}

/** Options of a write or delete. */
export interface PutOptions extends CallOptions {
  /**
   * Write quorum: the number of replicas that must have the write on disk, from 1 to N. Not allowed for `linearizable`
   * keys.
   *
   * @defaultValue a majority of N
   */
  readonly w?: number;
  /**
   * Causal context from a read. The write replaces the values that the read returned. Without a context, the value
   * becomes an additional sibling. Only the rule `siblings` uses it.
   *
   * @defaultValue none
   */
  readonly context?: Uint8Array;
  /**
   * Enables a sloppy quorum: copies on fallback nodes count toward W, and are delivered later by hinted handoff. Reads
   * may then miss the write even if R + W > N. Has no effect during rebalancing or on `linearizable` keys.
   *
   * @defaultValue `false`
   */
  readonly sloppyQuorum?: boolean;
  /** @deprecated Use `sloppyQuorum`. */
  readonly standIns?: boolean;
  /**
   * Timestamp of the write under `last-write-wins`, in milliseconds since 1970.
   *
   * @defaultValue the node's wall clock
   */
  readonly timestampMs?: number;
  /** @deprecated Use `timestampMs`. */
  readonly timeMs?: number;
}

/** All options of a read. */
export const GET_OPTION_NAMES: OptionNames<GetOptions> = { r: true, signal: true };

/** The write options of a remote client, which cannot choose the timestamp. */
export const WRITE_OPTION_NAMES: OptionNames<Omit<PutOptions, 'timestampMs' | 'timeMs'>> = {
  w: true,
  context: true,
  sloppyQuorum: true,
  standIns: 'sloppyQuorum',
  signal: true,
};

/** Result of a read. */
export type GetResult =
  /**
   * The read succeeded. `values` is empty if the key does not exist, and has several entries after concurrent writes.
   * Pass `context` to the write that replaces them.
   */
  | { readonly outcome: 'found'; readonly values: readonly Uint8Array[]; readonly context: Uint8Array }
  /** Too few replicas responded in time. */
  | { readonly outcome: 'unavailable' }
  /** The request was lost or aborted. */
  | { readonly outcome: 'unknown' }
  | Busy;

/** Result of a write or delete. */
export type PutResult =
  | { readonly outcome: 'stored' }
  /** Too few replicas responded in time. Nothing was written. */
  | { readonly outcome: 'unavailable' }
  /** The key is at its sibling or size limit. Nothing was written. Read the key, then write with its context. */
  | { readonly outcome: 'too-many-siblings' }
  /**
   * Too few replicas acknowledged the write in time, or it was aborted. It may have taken effect, or may do so later.
   */
  | { readonly outcome: 'unknown' }
  | Busy;

/** Options of a membership change. */
export interface ChangeNodesOptions extends CallOptions {
  /**
   * Nodes that have failed permanently. The change does not wait for them, and their messages are ignored if they
   * return. Writes that only they acknowledged are lost.
   *
   * Nodes can also be declared lost during a change. The outcome is `other-change` if a leaving node would then hold
   * the last copy of a key.
   *
   * @defaultValue `[]`
   */
  readonly lost?: readonly NodeId[];
  /**
   * Replaces a pending change, either to resolve a conflict between two changes or to cancel one. This is possible only
   * until all nodes know of the pending change.
   *
   * @defaultValue `false`
   */
  readonly replacePending?: boolean;
  /** @deprecated Use `replacePending`. */
  readonly instead?: boolean;
}

/** Result of a membership change. */
export type ChangeNodesResult =
  | { readonly outcome: 'changed' }
  /** Another change is in progress, or has replaced this one. */
  | { readonly outcome: 'other-change' }
  /** This node is not a member. Call another node. */
  | { readonly outcome: 'unavailable' }
  /** The call was aborted, or the node stopped. The change continues. */
  | { readonly outcome: 'unknown' }
  | Busy;

/** A node's part of a backup, or the reason why it is not available. */
export type QuorumBackupResult =
  | {
      readonly outcome: 'backed-up';
      /** Everything that the node had on disk at the time of the call. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** A membership change is in progress. Retry after it finishes. */
  | { readonly outcome: 'other-change' }
  /** This node is not a member. */
  | { readonly outcome: 'unavailable' };
