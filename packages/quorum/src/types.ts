import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { QuorumMember } from './configuration/cluster.ts';
import type { QuorumOptions } from './configuration/options.ts';
import type { ResolvedPrefixConfig } from './configuration/prefix-config.ts';
import type { QuorumMessage } from './message.ts';
import type { RingStep } from './rebalancing/ring-transition.ts';
import type { Dot } from './records/version-vector.ts';
import type { QuorumRecord } from './storage/disk-record.ts';

/**
 * The limit that a key has reached.
 *
 * - `sibling-limit`: the key has `maxSiblings` concurrent values. Read it, then write with its context.
 * - `size-limit`: the key's values or version metadata would be too large.
 * - `entry-limit`: the set or map is full. Remove an entry.
 * - `counter-limit`: the counter would overflow.
 *
 * For a counter, `size-limit` and `entry-limit` both mean that it has no room for the total of another disk, after many
 * disks were replaced. Count under a new key, and add both counters when reading.
 */
export type LimitReason = 'sibling-limit' | 'size-limit' | 'entry-limit' | 'counter-limit';

/**
 * Why a request failed, other than by a timeout.
 *
 * - `quota-exceeded`: a replica has reached `quotaBytes`. Delete keys, add nodes, or raise the heap limit.
 * - `node-full`: a replica's disk is full, or it has no room for the record.
 * - `prefix-reserved`: a rule is being added for the key's prefix. Retry.
 * - `upgrade-required`: a member runs a release that is too old for the request. Upgrade it.
 */
export type FailureReason = 'quota-exceeded' | 'node-full' | 'prefix-reserved' | 'upgrade-required';

/** Results of the core's requests. */
export type QuorumAnswer =
  /** `values` is empty if the key does not exist. `seen` is the causal context for a write that replaces them. */
  | { readonly outcome: 'found'; readonly values: readonly Uint8Array[]; readonly seen: readonly Dot[] }
  /** `no-context`: a delete under `siblings` had no context, so it deleted nothing. */
  | { readonly outcome: 'stored'; readonly reason?: 'no-context' }
  /** One page of keys. `next` is the `after` of the following page, or null after the last page. */
  | { readonly outcome: 'listed'; readonly keys: readonly string[]; readonly next: string | null }
  /** Too few replicas responded in time, or they refused. Nothing was written. */
  | { readonly outcome: 'unavailable'; readonly reason?: FailureReason }
  /** Too few replicas acknowledged the write. It may still take effect. */
  | { readonly outcome: 'unknown'; readonly reason?: FailureReason }
  /** The key has reached a limit. Nothing was written. */
  | { readonly outcome: 'too-many-siblings'; readonly reason?: LimitReason }
  /** The prefix was not added, because keys exist under it. */
  | { readonly outcome: 'prefix-in-use' }
  /** The membership change has finished, and the new replicas have their keys. */
  | { readonly outcome: 'changed' }
  /** A different membership change is in progress or has taken precedence. */
  | { readonly outcome: 'other-change' };

/** Events that the core emits for operators. */
export type QuorumEvent =
  /**
   * The node has lost stored writes, because its disk is corrupted, was replaced, or is an old copy. It uses a new
   * actor ID, and does not count toward read quorums until it has been refilled.
   */
  | { readonly type: 'forgot'; readonly reason: 'damaged' | 'replaced' | 'outdated' }
  /** This node has reached the next step of a membership change. `version` identifies the newest ring it knows. */
  | { readonly type: 'ring'; readonly version: number; readonly step: RingStep }
  /** The node has left the cluster, or an operator has declared it lost. It no longer serves requests. */
  | { readonly type: 'left' }
  /** Two stores with the same name have met, or two changes conflict before the first epoch. */
  | { readonly type: 'conflict'; readonly version: number; readonly nodes: readonly (readonly NodeId[])[] };

/**
 * Inputs of the core, in addition to those common to all protocols. An `r` or `w` of 0 selects a majority.
 * `linearizable` keys always use a majority.
 */
export type QuorumInput =
  | { readonly type: 'get'; readonly ref: Ref; readonly key: string; readonly r: number }
  | {
      readonly type: 'put';
      readonly ref: Ref;
      readonly key: string;
      /** The value to write, or null to delete the key. */
      readonly value: Uint8Array | null;
      readonly context: readonly Dot[];
      /** Timestamp of the write under `last-write-wins`, in milliseconds. */
      readonly timeMs: number;
      readonly w: number;
      /** Enables a sloppy quorum: copies on fallback nodes count toward `w`. */
      readonly standIns: boolean;
    }
  | {
      readonly type: 'changeNodes';
      readonly ref: Ref;
      readonly nodes: readonly QuorumMember[];
      /** Nodes that have failed permanently. */
      readonly lost: readonly NodeId[];
      /** Whether to replace a pending change. */
      readonly instead: boolean;
    }
  | {
      readonly type: 'list';
      readonly ref: Ref;
      readonly prefix: string;
      readonly after: string | null;
      readonly limit: number;
    }
  | { readonly type: 'addPrefix'; readonly ref: Ref; readonly range: ResolvedPrefixConfig };

/** The type parameters of this protocol, for `Protocol` from `@dsys/core`. */
export type QuorumTypes = {
  /** Settings of one node. */
  options: QuorumOptions;
  /** Messages between nodes. */
  message: QuorumMessage;
  /** Log records of one write to storage. */
  writes: readonly QuorumRecord[];
  /** Results of requests. */
  answer: QuorumAnswer;
  /** Events for operators. */
  event: QuorumEvent;
  /** Client and operator requests. */
  input: QuorumInput;
};
