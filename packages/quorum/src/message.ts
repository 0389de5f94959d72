/** Messages between nodes: quorum requests, anti-entropy, tombstone collection and membership changes. */
import type { NodeId } from '@dsys/transport';
import type { RingPlan } from './configuration/cluster.ts';
import type { RingPosition } from './rebalancing/ring-transition.ts';
import type { KeyRecord, RequestId } from './records/record.ts';
import type { Dot } from './records/version-vector.ts';
import type { TopologyMessage } from './topology/state.ts';

/** A key and the digest of its versions. */
export interface KeyDigest {
  /** The key. */
  readonly key: string;
  /** A 48-bit digest. */
  readonly digest: number;
}

/** The hash of one branch or leaf of a Merkle tree. An omitted hash is 0. */
export interface TreeNodeHash {
  /** Index of the branch or leaf, from 0 to 255. */
  readonly place: number;
  /** A 48-bit hash. */
  readonly sum: number;
}

/** The four phases in which all nodes agree to garbage-collect tombstones. */
export type GcPhase = 'have' | 'stop' | 'fence' | 'drop';

/** A barrier against delayed messages that could resurrect a deleted value. */
export interface Fence {
  /** The sender to which the fence applies. */
  readonly id: NodeId;
  /** Records that the sender sent up to this request ID are rejected. */
  readonly upTo: RequestId;
}

/** A key in a listing, with its versions but without its values. */
export interface ListedKey {
  /** The key. */
  readonly key: string;
  /** The record, in which every value is empty. */
  readonly record: KeyRecord;
}

/** Why a replica did not apply a write: it is `full` or over its `quota`, or the key has reached one of its limits. */
export type RefusalReason = 'full' | 'quota' | 'siblings' | 'size' | 'entries' | 'counter';

/** A message between two nodes, with the sender's `RingPosition`. */
export type QuorumMessage = MessageBody & {
  readonly at: RingPosition;
  /** The highest format version that the sender reads. It defaults to the version of the message. */
  readonly reads?: number;
};

/** The body of a message. `ticket` is the request ID, which the response repeats. */
export type MessageBody =
  /** Requests the record of a key. */
  | { readonly type: 'read'; readonly ticket: RequestId; readonly key: string }
  /** Requests that one replica apply a write and assign its dot. */
  | {
      readonly type: 'update';
      readonly ticket: RequestId;
      readonly key: string;
      readonly value: Uint8Array | null;
      readonly context: readonly Dot[];
      /** For a CRDT, the merged record of other replicas. The update is applied on top of it. */
      readonly over: KeyRecord | null;
    }
  /**
   * Replicates a record. If `home` is set, the receiver stores it as a hint for that replica. Without a `ticket`, no
   * response is sent.
   */
  | {
      readonly type: 'store';
      readonly ticket: RequestId | null;
      /** The last request ID that the sender had issued, for comparison with fences. */
      readonly sentAt: RequestId;
      readonly home: NodeId | null;
      readonly key: string;
      readonly record: KeyRecord;
    }
  /**
   * Response to `read` and `update`, with the sender's durable record. A `linearizable` write must also exceed the
   * count `above`.
   */
  | { readonly type: 'found'; readonly ticket: RequestId; readonly record: KeyRecord | null; readonly above: number }
  /** Acknowledges `store`. `newer` is set if the sender holds a record with a higher timestamp instead. */
  | { readonly type: 'stored'; readonly ticket: RequestId; readonly newer: number | null }
  /** The sender has not applied the write, and never will. */
  | { readonly type: 'refused'; readonly ticket: RequestId; readonly reason: RefusalReason }
  /**
   * Merkle tree hashes over the keys that both nodes replicate, sorted by index: of all branches, or of the leaves of
   * one branch.
   */
  | { readonly type: 'sums'; readonly branch: number | null; readonly sums: readonly TreeNodeHash[] }
  /** The keys in a leaf whose hashes differ. */
  | { readonly type: 'keys'; readonly leaf: number; readonly keys: readonly KeyDigest[] }
  /** Requests the records of these keys. */
  | { readonly type: 'want'; readonly keys: readonly string[] }
  /** One phase of tombstone collection. The digests identify the tombstones' versions. */
  | {
      readonly type: 'collect';
      readonly ticket: RequestId;
      readonly step: GcPhase;
      readonly keys: readonly KeyDigest[];
      readonly fences: readonly Fence[];
    }
  /** The sender agrees to this phase for these keys. `upTo` is the last request ID that it had issued. */
  | {
      readonly type: 'collected';
      readonly ticket: RequestId;
      readonly keys: readonly string[];
      readonly upTo: RequestId;
    }
  /** Requests up to `limit` keys with this prefix that follow the key `after`. */
  | {
      readonly type: 'list';
      readonly ticket: RequestId;
      readonly prefix: string;
      readonly after: string | null;
      readonly limit: number;
    }
  /** Response to `list`. It covers the keys up to `last`, or all remaining keys if that is null. */
  | {
      readonly type: 'listed';
      readonly ticket: RequestId;
      readonly keys: readonly ListedKey[];
      readonly last: string | null;
    }
  | TopologyMessage
  /** The sender's current and next ring, before the first epoch. */
  | {
      readonly type: 'ring';
      readonly now: RingPlan;
      readonly next: RingPlan | null;
      readonly choice: number;
      readonly lost: readonly NodeId[];
      /** Whether the sender requests the receiver's rings in return. */
      readonly asks: boolean;
    }
  /** Offers keys for which the receiver is a new replica, with the digests of their versions. */
  | { readonly type: 'offer'; readonly ticket: RequestId; readonly keys: readonly KeyDigest[] }
  /** Transfers a record to a new replica. */
  | { readonly type: 'move'; readonly ticket: RequestId; readonly key: string; readonly record: KeyRecord }
  /**
   * Response to `offer`: the keys that the sender is missing or has in other versions. An empty list also serves as the
   * acknowledgement that a `move` is durable.
   */
  | { readonly type: 'lacks'; readonly ticket: RequestId; readonly keys: readonly string[] };

/** The body of the messages of one type. */
export type MessageOf<Type extends MessageBody['type']> = Extract<MessageBody, { type: Type }>;
