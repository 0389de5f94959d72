import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { QuorumMember } from './cluster.js';
import type { QuorumRecord } from './disk-record.js';
import type { QuorumMessage } from './message.js';
import type { QuorumOptions } from './options.js';
import type { RingStep } from './ring-transition.js';
import type { Dot } from './version-vector.js';

/**
 * Results of the core's requests. A write that too few replicas acknowledge in time ends with the generic outcome
 * `unknown` instead, and may still take effect.
 */
export type QuorumAnswer =
  /** `values` is empty if the key does not exist. `seen` is the causal context for a write that replaces them. */
  | { readonly outcome: 'found'; readonly values: readonly Uint8Array[]; readonly seen: readonly Dot[] }
  | { readonly outcome: 'stored' }
  /** Too few replicas responded in time. Nothing was written. */
  | { readonly outcome: 'unavailable' }
  /** The key is at its sibling or size limit. Read it, then write with its context. */
  | { readonly outcome: 'too-many-siblings' }
  /** The membership change has finished, and the new replicas have their keys. */
  | { readonly outcome: 'changed' }
  /** A different membership change is in progress or has taken precedence. */
  | { readonly outcome: 'other-change' };

/** Events that the core emits for operators. */
export type QuorumEvent =
  /**
   * The node has lost stored writes, because its disk is corrupted, was replaced, or is an old copy. It uses a new
   * actor ID, and no longer counts toward quorums for `linearizable` keys.
   */
  | { readonly type: 'forgot'; readonly reason: 'damaged' | 'replaced' | 'outdated' }
  /** This node has reached the next step of a membership change. `version` identifies the newest ring it knows. */
  | { readonly type: 'ring'; readonly version: number; readonly step: RingStep }
  /** The node has left the cluster, or an operator has declared it lost. It no longer serves requests. */
  | { readonly type: 'left' }
  /** Two different rings have the same version. Neither takes effect until an operator chooses one. */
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
      /** Whether to replace a pending change, provided that no keys are moving for it yet. */
      readonly instead: boolean;
    };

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
