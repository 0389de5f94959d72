/** The messages between nodes. A coordinator asks replicas; two replicas compare what they keep. */
import type { NodeId } from '@dsys/transport';
import type { RingPlan } from './cluster.js';
import type { KeyRecord, RequestId } from './record.js';
import type { RingPosition } from './ring-transition.js';
import type { Dot } from './version-vector.js';

/** A key and the digest of its versions. */
export interface KeyDigest {
  readonly key: string;
  /** 48 bits. */
  readonly digest: number;
}

/** The sum of one branch or leaf, by its place `0..255`. Where there is none, it is 0. */
export interface TreeNodeHash {
  readonly place: number;
  /** 48 bits. */
  readonly sum: number;
}

/** The steps in which all nodes agree to forget deleted keys. */
export type CollectStep = 'have' | 'stop' | 'fence' | 'drop';

/** Records that `id` has sent up to this ticket are refused. */
export interface Fence {
  readonly id: NodeId;
  readonly upTo: RequestId;
}

/** One message between two nodes, with the ring and the step of its sender. */
export type QuorumMessage = MessageBody & {
  readonly at: RingPosition;
  /** The version of its bytes, and the highest one that its sender reads. Default: 1. */
  readonly version?: number;
  readonly reads?: number;
};

/** The content of a message. */
export type MessageBody =
  /** Asks for the record of a key. */
  | { readonly type: 'read'; readonly ticket: RequestId; readonly key: string }
  /** Asks one replica to take a write, and to give it a dot. */
  | {
      readonly type: 'update';
      readonly ticket: RequestId;
      readonly key: string;
      readonly value: Uint8Array | null;
      readonly context: readonly Dot[];
      /** The record of other replicas, where values merge by themselves: the write replaces its part there too. */
      readonly over: KeyRecord | null;
    }
  /** Gives a record to keep: for the receiver itself, or for `home` while that can't be reached. Without a ticket it has no answer. */
  | {
      readonly type: 'store';
      readonly ticket: RequestId | null;
      /** The last ticket that the sender had given out. */
      readonly sentAt: RequestId;
      readonly home: NodeId | null;
      readonly key: string;
      readonly record: KeyRecord;
    }
  /** The sender's disk has this record: the answer to `read` and `update`. A linearizable write goes `above` this count too. */
  | { readonly type: 'found'; readonly ticket: RequestId; readonly record: KeyRecord | null; readonly above: number }
  /** The sender's disk has the record, or one with a stamp of the count `newer` in its place. */
  | { readonly type: 'stored'; readonly ticket: RequestId; readonly newer: number | null }
  /** The sender has not taken the write, and never will. */
  | { readonly type: 'refused'; readonly ticket: RequestId; readonly reason: 'full' | 'siblings' }
  /** The sums of the sender's records that the receiver should have too, by places that rise: of all branches, or of the leaves of one. */
  | { readonly type: 'sums'; readonly branch: number | null; readonly sums: readonly TreeNodeHash[] }
  /** The keys in a leaf whose sums differ. */
  | { readonly type: 'keys'; readonly leaf: number; readonly keys: readonly KeyDigest[] }
  /** Asks for the records of these keys. */
  | { readonly type: 'want'; readonly keys: readonly string[] }
  /** A step towards forgetting deleted keys, see `tombstone-gc.ts`. The digests are those of their versions. */
  | {
      readonly type: 'collect';
      readonly ticket: RequestId;
      readonly step: CollectStep;
      readonly keys: readonly KeyDigest[];
      readonly fences: readonly Fence[];
    }
  /** The sender agrees for these keys. `upTo` is the last ticket that it had given out. */
  | {
      readonly type: 'collected';
      readonly ticket: RequestId;
      readonly keys: readonly string[];
      readonly upTo: RequestId;
    }
  /** The rings between which the sender stands, see `ring-transition.ts`. */
  | {
      readonly type: 'ring';
      readonly now: RingPlan;
      readonly next: RingPlan | null;
      readonly choice: number;
      readonly lost: readonly NodeId[];
      /** Whether the sender waits to hear where the receiver stands. */
      readonly asks: boolean;
    }
  /** Keys of which the receiver is a new home, see `rebalance.ts`. The digests are those of their versions. */
  | { readonly type: 'offer'; readonly ticket: RequestId; readonly keys: readonly KeyDigest[] }
  /** Gives a record to a new home. */
  | { readonly type: 'move'; readonly ticket: RequestId; readonly key: string; readonly record: KeyRecord }
  /** The offered keys of which the sender has other versions. None where the record is on its disk that it was given. */
  | { readonly type: 'lacks'; readonly ticket: RequestId; readonly keys: readonly string[] };
