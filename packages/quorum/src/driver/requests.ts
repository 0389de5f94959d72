/** Options and results of client requests. */
import type { OptionNames } from '@dsys/codec';
import type { Busy, CallOptions } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import type { FailureReason, LimitReason } from '../types.ts';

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
  /**
   * Timestamp of the write under `last-write-wins`, in milliseconds since 1970.
   *
   * @defaultValue the node's wall clock
   */
  readonly timestampMs?: number;
}

/** All options of a read. */
export const GET_OPTION_NAMES: OptionNames<GetOptions> = { r: true, signal: true };

/** All options of a key listing. */
export const LIST_OPTION_NAMES: OptionNames<ListOptions> = { prefix: true, after: true, limit: true, signal: true };

/** The write options of a remote client, which cannot choose the timestamp. */
export const WRITE_OPTION_NAMES: OptionNames<Omit<PutOptions, 'timestampMs'>> = {
  w: true,
  context: true,
  sloppyQuorum: true,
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
  /** `no-context`: a delete under `siblings` had the context of an absent key, so there was nothing to delete. */
  | { readonly outcome: 'stored'; readonly reason?: 'no-context' }
  /** Too few replicas responded in time, or they refused for the given `reason`. Nothing was written. */
  | { readonly outcome: 'unavailable'; readonly reason?: FailureReason }
  /** The key has reached the limit that `reason` names. Nothing was written. */
  | { readonly outcome: 'too-many-siblings'; readonly reason?: LimitReason }
  /**
   * Too few replicas acknowledged the write in time, or it was aborted. It may have taken effect, or may do so later.
   */
  | { readonly outcome: 'unknown'; readonly reason?: FailureReason }
  | Busy;

/** Options of a key listing. */
export interface ListOptions extends CallOptions {
  /**
   * Prefix of the keys to list.
   *
   * @defaultValue `''`, for all keys
   */
  readonly prefix?: string;
  /**
   * The `next` of the previous page.
   *
   * @defaultValue none, for the first page
   */
  readonly after?: string | null;
  /**
   * Maximum number of keys in the page, from 1 to 1,000.
   *
   * @defaultValue 100
   */
  readonly limit?: number;
}

/** Result of a key listing. */
export type ListResult =
  /** One page, in no meaningful order. It can be short or even empty: only a `next` of null ends the listing. */
  | { readonly outcome: 'listed'; readonly keys: readonly string[]; readonly next: string | null }
  /** Too few nodes responded in time. */
  | { readonly outcome: 'unavailable'; readonly reason?: FailureReason }
  /** The request was lost or aborted. */
  | { readonly outcome: 'unknown' }
  | Busy;

/** Result of adding a prefix. */
export type AddPrefixResult =
  | { readonly outcome: 'changed' }
  /** A node has a key or a tombstone under the prefix. Nothing was changed. */
  | { readonly outcome: 'prefix-in-use' }
  /** Another prefix is being added, or a membership change precedes the first epoch. Retry. */
  | { readonly outcome: 'other-change' }
  /** This node is not a member, or a member is too old (`upgrade-required`). */
  | { readonly outcome: 'unavailable'; readonly reason?: FailureReason }
  /** The call was aborted, or the node stopped. The prefix may still be added. */
  | { readonly outcome: 'unknown' }
  | Busy;

/** Options of a membership change. */
export interface ChangeNodesOptions extends CallOptions {
  /**
   * Nodes that have failed permanently. The change does not wait for them, and their messages are ignored if they
   * return. Writes that only they acknowledged are lost.
   *
   * Nodes can be declared lost at any time, and the call then replaces a pending change. If no majority of the members
   * is left without them, the change is *forced*. Make sure that they have stopped: if they are only unreachable, they
   * keep accepting writes, and those are lost too.
   *
   * @defaultValue `[]`
   */
  readonly lost?: readonly NodeId[];
  /**
   * Replaces a pending change, which is rolled back. To cancel a change, request the current members. A change that has
   * reached the step `new` finishes first.
   *
   * @defaultValue `false`
   */
  readonly replacePending?: boolean;
}

/** Result of a membership change. */
export type ChangeNodesResult =
  | { readonly outcome: 'changed' }
  /** Another change is in progress, or has replaced this one. */
  | { readonly outcome: 'other-change' }
  /** This node is not a member, so call another one. With the reason `upgrade-required`, upgrade all members first. */
  | { readonly outcome: 'unavailable'; readonly reason?: FailureReason }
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
