import type { Lane, NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import type { Ref } from './input.js';
import type { ProtocolTypes } from './protocol-types.js';

/** A decided command, at its place in the order. Immutable; protocols add fields of their own (a term, a slot's ballot). */
export interface Entry {
  readonly index: number;
  readonly bytes: Uint8Array;
}

/** A node and where it is reached; the address is the transport's business. */
export interface Peer {
  readonly id: NodeId;
  readonly address: string;
}

/** Send a message to one node or to several: it is encoded once. */
export interface Send<Message> {
  readonly type: 'send';
  readonly to: NodeId | readonly NodeId[];
  readonly message: Message;
  /** Default `control`. */
  readonly lane?: Lane;
}

/**
 * Make this durable. Ids are 1, 2, 3 … in each core and don't survive a restart. Persists reach the disk in the order of
 * their ids, as many in one flush as have gathered; `persisted` answers.
 */
export interface Persist<Writes> {
  readonly type: 'persist';
  readonly id: number;
  readonly writes: Writes;
  /** Small and needed even on a full disk: a term, a vote. */
  readonly essential?: boolean;
  /** First make `writes` durable (term, vote, membership, the name of a snapshot), then free all records before this position. */
  readonly compactTo?: Position;
}

/**
 * Hand these to the state machine, then step `applied` with `index`. `refs` has the ref of each entry for which a
 * caller waits here, and null for the others. Entries rise by index, and leave out those that are no business of the
 * state machine.
 */
export interface Apply {
  readonly type: 'apply';
  /** The index that has been reached with them: that of the last entry, or higher. */
  readonly index: number;
  readonly entries: readonly Entry[];
  readonly refs: readonly (Ref | null)[];
}

/**
 * Replace the state by a durable snapshot, which contains everything up to `index`. Queued work at or below that index
 * is dropped, and its refs are answered `unknown`. `index` is never below the last entry that the state machine was
 * handed: it would lose entries that nobody applies again.
 */
export interface Install {
  readonly type: 'install';
  readonly index: number;
  readonly name: string;
}

/**
 * Take a snapshot at the point where everything up to `index`, and nothing more, has been applied. `snapshotted`
 * answers. The name is new to this disk, and no peer will send a snapshot under it.
 */
export interface TakeSnapshot {
  readonly type: 'snapshot';
  readonly index: number;
  readonly name: string;
}

/** Read up to `maxBytes` of a snapshot from `offset` on; `snapshotRead` answers. One at a time for each name and offset. */
export interface ReadSnapshot {
  readonly type: 'readSnapshot';
  readonly name: string;
  readonly offset: number;
  readonly maxBytes: number;
}

/**
 * Write a chunk of a snapshot that a peer sends. Offset 0 begins the snapshot, and replaces an older one of that name:
 * so never use a name that is in a durable record. `snapshotWritten` answers, and then the next chunk may come.
 */
export interface WriteSnapshot {
  readonly type: 'writeSnapshot';
  readonly name: string;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
}

/**
 * Remove a snapshot that is not needed any more. It stays while it is being read or installed. A core gives this out
 * only once the record that names the snapshot's successor is durable: the removal doesn't wait for the disk.
 */
export interface RemoveSnapshot {
  readonly type: 'removeSnapshot';
  readonly name: string;
}

/** The outcome of the request under `ref`. Each ref is answered once, by the core or by an `apply` that carries it. */
export interface Answered<A> {
  readonly type: 'answer';
  readonly ref: Ref;
  readonly answer: A;
}

/** Set the nodes that the transport must be able to reach from now on. */
export interface SetPeers {
  readonly type: 'peers';
  readonly peers: readonly Peer[];
}

/** Tell users of an event. It has no effect on the node. */
export interface Emit<Event> {
  readonly type: 'event';
  readonly event: Event;
}

/** The command was decided and applied; `result` is the state machine's. */
export interface Applied {
  readonly outcome: 'applied';
  readonly index: number;
  readonly result: Uint8Array;
}

/**
 * The request may have taken effect, may do so yet, or never. After a retry under a new ref it may take effect twice.
 */
export interface Unknown {
  readonly outcome: 'unknown';
}

/** Every answer of a protocol with these words. */
export type Answer<V extends ProtocolTypes> = Applied | Unknown | V['answer'];

/** Everything a core of a protocol with these words can ask of the world. */
export type Output<V extends ProtocolTypes> =
  | Send<V['message']>
  | Persist<V['writes']>
  | Apply
  | Install
  | TakeSnapshot
  | ReadSnapshot
  | WriteSnapshot
  | RemoveSnapshot
  | Answered<Answer<V>>
  | SetPeers
  | Emit<V['event']>;
