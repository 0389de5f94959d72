import type { Lane, NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import type { Ref } from './input.ts';
import type { ProtocolTypes } from './protocol-types.ts';

/**
 * A committed command and its position in the log. It is immutable. Protocols add their own fields, such as a term or
 * ballot.
 */
export interface Entry {
  /** The log index. */
  readonly index: number;
  /** The command. */
  readonly bytes: Uint8Array;
  /** The term of the leader that appended the entry. Only Raft sets it. */
  readonly term?: number;
  /**
   * The log time, in milliseconds. It never decreases, and is unrelated to the wall clock. Raft and Multi-Paxos set it.
   */
  readonly timeMs?: number;
}

/** A node and its network address. */
export interface Peer {
  /** The node's ID. */
  readonly id: NodeId;
  /** The address, in the transport's format. */
  readonly address: string;
}

/** Sends a message to one or several nodes. It is encoded only once. */
export interface Send<Message> {
  readonly type: 'send';
  /** The receiver or receivers. */
  readonly to: NodeId | readonly NodeId[];
  /** The message. */
  readonly message: Message;
  /**
   * The transport's priority class.
   *
   * @defaultValue `'control'`
   */
  readonly lane?: Lane;
}

/**
 * Makes writes durable. Persists reach the disk in ID order, and queued ones share a flush. The core receives
 * `persisted` when they are durable.
 */
export interface Persist<Writes> {
  readonly type: 'persist';
  /** The persist's ID. IDs are consecutive, and start at 1 after each restart. */
  readonly id: number;
  /** The data to write, which `Protocol.encodeRecords` encodes. */
  readonly writes: Writes;
  /**
   * Lets a small write, such as a term or vote, use the space that is reserved for a full disk.
   *
   * @defaultValue `false`
   */
  readonly essential?: boolean;
  /**
   * Compacts the log: first makes `writes` durable (term, vote, membership, snapshot name), then deletes all records
   * before this position.
   *
   * @defaultValue no compaction
   */
  readonly compactTo?: Position;
}

/** Passes committed entries to the state machine. The core receives `applied` with `index` afterward. */
export interface Apply {
  readonly type: 'apply';
  /** The index that is reached: that of the last entry, or higher. */
  readonly index: number;
  /** The entries, in increasing index order. Omit entries that are internal to the protocol. */
  readonly entries: readonly Entry[];
  /** For each entry, the ref of the local request that is waiting for it, or null. */
  readonly refs: readonly (Ref | null)[];
}

/**
 * Replaces the state machine's state with a durable snapshot. Queued work at or below `index` is dropped, and its
 * requests resolve with `unknown`.
 */
export interface Install {
  readonly type: 'install';
  /**
   * The last index in the snapshot. It must not be below the last entry passed to the state machine, or entries would
   * be lost.
   */
  readonly index: number;
  /** The snapshot's name. */
  readonly name: string;
}

/**
 * Takes a snapshot when exactly the entries up to `index` have been applied. The core receives `snapshotted` afterward.
 */
export interface TakeSnapshot {
  readonly type: 'snapshot';
  /** The last index in the snapshot. */
  readonly index: number;
  /** A name that is new on this disk, and that no received snapshot will use. */
  readonly name: string;
}

/**
 * Reads a chunk of a snapshot. The core receives `snapshotRead` afterward. Only one read per name and offset may be in
 * flight.
 */
export interface ReadSnapshot {
  readonly type: 'readSnapshot';
  /** The snapshot's name. */
  readonly name: string;
  /** The start of the chunk, in bytes. */
  readonly offset: number;
  /** Maximum size of the chunk, in bytes. */
  readonly maxBytes: number;
}

/** Writes a chunk of a snapshot that a peer is sending. Wait for `snapshotWritten` before writing the next chunk. */
export interface WriteSnapshot {
  readonly type: 'writeSnapshot';
  /** The snapshot's name. Never use a name that a durable record refers to. */
  readonly name: string;
  /** The start of the chunk, in bytes. Offset 0 starts the snapshot, and replaces any snapshot of the same name. */
  readonly offset: number;
  /** The chunk. */
  readonly bytes: Uint8Array;
  /** Whether this chunk ends the snapshot. */
  readonly isLast: boolean;
}

/**
 * Removes a snapshot, once it is no longer being read or installed. The removal does not wait for pending writes, so
 * emit it only after the record that names the snapshot's successor is durable.
 */
export interface RemoveSnapshot {
  readonly type: 'removeSnapshot';
  /** The snapshot's name. */
  readonly name: string;
}

/** Responds to a request. Each ref gets exactly one response, from this output or from an `apply` that includes it. */
export interface Answered<A> {
  readonly type: 'answer';
  /** The request's ID. */
  readonly ref: Ref;
  /** The response. */
  readonly answer: A;
}

/** Sets the nodes that the transport must be able to reach. */
export interface SetPeers {
  readonly type: 'peers';
  /** The complete list of peers. */
  readonly peers: readonly Peer[];
}

/** Emits an event to the application. It has no effect on the node. */
export interface Emit<Event> {
  readonly type: 'event';
  /** The event. */
  readonly event: Event;
}

/** The command was committed and applied. */
export interface Applied {
  readonly outcome: 'applied';
  /** The command's log index. */
  readonly index: number;
  /** The state machine's result. */
  readonly result: Uint8Array;
}

/**
 * The request may have taken effect, or may take effect later. If it is retried under a new ref, it may take effect
 * twice.
 */
export interface Unknown {
  readonly outcome: 'unknown';
}

/** All responses of a protocol with the types `V`. */
export type Answer<V extends ProtocolTypes> = Applied | Unknown | V['answer'];

/** All outputs of a protocol with the types `V`. */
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
