/** The requests of clients, and a node's answers. */
import type { OptionNames } from '@dsys/codec';
import type { AskOptions, Busy } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';

/** How a key is read. */
export interface GetOptions extends AskOptions {
  /** How many replicas must answer, `1..n`. Default: a majority. To be left out for linearizable keys. */
  readonly r?: number;
}

/** How a key is written. */
export interface PutOptions extends AskOptions {
  /** How many replicas must have it on disk, `1..n`. Default: a majority. To be left out for linearizable keys. */
  readonly w?: number;
  /**
   * The context of the read whose values this write replaces. Without one the value stands beside those that are there. Only
   * keys with siblings look at it.
   */
  readonly context?: Uint8Array;
  /**
   * Whether copies count that other nodes keep for replicas that are away. Then R + W > N promises nothing. Nobody stands in while
   * keys move to other nodes. Default false.
   */
  readonly sloppyQuorum?: boolean;
  /** @deprecated Use `sloppyQuorum`. */
  readonly standIns?: boolean;
  /** The time of the write, for keys of which the newest stays. Default: that of the node's wall clock. */
  readonly timestampMs?: number;
  /** @deprecated Use `timestampMs`. */
  readonly timeMs?: number;
}

export const GET_OPTION_NAMES: OptionNames<GetOptions> = { r: true, signal: true };

/** The write options of a remote client, which cannot choose the timestamp. */
export const WRITE_OPTION_NAMES: OptionNames<Omit<PutOptions, 'timestampMs' | 'timeMs'>> = {
  w: true,
  context: true,
  sloppyQuorum: true,
  standIns: 'sloppyQuorum',
  signal: true,
};

/** The answer to a read. */
export type GetResult =
  /** No value: there is nothing under this key. Several: concurrent writes. `context` is for the write that replaces them. */
  | { readonly outcome: 'found'; readonly values: readonly Uint8Array[]; readonly context: Uint8Array }
  /** Too few replicas have answered in time. */
  | { readonly outcome: 'unavailable' }
  /** The question got lost, or was aborted. */
  | { readonly outcome: 'unknown' }
  | Busy;

/** The answer to a write, or to a deletion. */
export type PutResult =
  | { readonly outcome: 'stored' }
  /** Nothing was written: too few replicas have answered in time. */
  | { readonly outcome: 'unavailable' }
  /** Nothing was written: the key has too many concurrent values. Read it, and write with the context. */
  | { readonly outcome: 'too-many-siblings' }
  /** Too few replicas have confirmed the write in time, or it was aborted. It may be there, come yet, or never. */
  | { readonly outcome: 'unknown' }
  | Busy;

/** How the nodes of a store are changed. */
export interface ChangeNodesOptions extends AskOptions {
  /**
   * Nodes that are gone for good: the change doesn't wait for them. Writes that they alone had confirmed are lost, and they are not
   * heard any more if they come back. They can be named while the change is under way, unless a node that leaves
   * would take the last copy of a key with it: then the answer is `other-change`.
   */
  readonly lost?: readonly NodeId[];
  /**
   * Whether these nodes take the place of others that were to follow: to choose between two changes that contradict each other, or to give
   * one up. Impossible once all nodes know that change.
   */
  readonly replacePending?: boolean;
  /** @deprecated Use `replacePending`. */
  readonly instead?: boolean;
}

/** The answer to a change of nodes. */
export type ChangeNodesResult =
  | { readonly outcome: 'changed' }
  /** Another change is under way, or has taken the place of this one. */
  | { readonly outcome: 'other-change' }
  /** This node is not in the store: ask another one. */
  | { readonly outcome: 'unavailable' }
  /** The call was aborted, or the node has ended. The change goes on. */
  | { readonly outcome: 'unknown' }
  | Busy;

/** A node's part of a backup, or why there is none. */
export type QuorumBackupResult =
  | {
      readonly outcome: 'backed-up';
      /** Everything that the node had on disk when it was asked. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** The nodes of the store change: ask again once they have. */
  | { readonly outcome: 'other-change' }
  /** This node is not in the store. */
  | { readonly outcome: 'unavailable' };
