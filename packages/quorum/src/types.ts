import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { QuorumMember } from './cluster.js';
import type { QuorumRecord } from './disk-record.js';
import type { QuorumMessage } from './message.js';
import type { QuorumOptions } from './options.js';
import type { RingStep } from './ring-transition.js';
import type { Dot } from './version-vector.js';

/** Beside *unknown*, which a write ends with that too few replicas have confirmed in time: it may be there, or come yet. */
export type QuorumAnswer =
  /** `values` is empty where there is nothing. `seen` is the context for a write that replaces them. */
  | { readonly outcome: 'found'; readonly values: readonly Uint8Array[]; readonly seen: readonly Dot[] }
  | { readonly outcome: 'stored' }
  /** Too few replicas have answered in time. Nothing was changed. */
  | { readonly outcome: 'unavailable' }
  /** The key has as many concurrent values as it may, or as many bytes of them. Read it, and write with the context. */
  | { readonly outcome: 'too-many-siblings' }
  /** These are the store's nodes now, and have all that they should. */
  | { readonly outcome: 'changed' }
  /** Others than these are to be the store's nodes. */
  | { readonly outcome: 'other-change' };

/** Something that operators want to know of. */
export type QuorumEvent =
  /**
   * The node has forgotten writes, since its disk is damaged, not its first, or an older copy. It has a new name in versions,
   * and doesn't count in linearizable ranges any more.
   */
  | { readonly type: 'forgot'; readonly reason: 'damaged' | 'replaced' | 'outdated' }
  /** The store's nodes change, and this one has taken a step. `version` is that of the newest ring that it knows. */
  | { readonly type: 'ring'; readonly version: number; readonly step: RingStep }
  /** The node has left the store, or an operator has said that it is gone for good. It answers nobody any more. */
  | { readonly type: 'left' }
  /** Two rings have one version. None of them is taken until an operator has chosen. */
  | { readonly type: 'conflict'; readonly version: number; readonly nodes: readonly (readonly NodeId[])[] };

/** Beside what can happen to any core. 0 for `r` and `w` is a majority, and so is any number in linearizable ranges. */
export type QuorumInput =
  | { readonly type: 'get'; readonly ref: Ref; readonly key: string; readonly r: number }
  | {
      readonly type: 'put';
      readonly ref: Ref;
      readonly key: string;
      /** Null deletes. */
      readonly value: Uint8Array | null;
      readonly context: readonly Dot[];
      /** The time of the write, for keys of which the newest stays. */
      readonly timeMs: number;
      readonly w: number;
      /** Whether copies count that stand-ins keep. */
      readonly standIns: boolean;
    }
  | {
      readonly type: 'changeNodes';
      readonly ref: Ref;
      readonly nodes: readonly QuorumMember[];
      /** Nodes that are gone for good. */
      readonly lost: readonly NodeId[];
      /** Whether these take the place of others that were to follow, as far as nobody moves keys for them. */
      readonly instead: boolean;
    };

/** The words of this protocol. */
export type QuorumTypes = {
  options: QuorumOptions;
  message: QuorumMessage;
  writes: readonly QuorumRecord[];
  answer: QuorumAnswer;
  event: QuorumEvent;
  input: QuorumInput;
};
