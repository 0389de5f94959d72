import type { Lane, NodeId, Transport } from './transport.js';
import type { TransportWarning } from './warning.js';

/** Why frames were dropped. New reasons may join; none changes its meaning. */
export type DropReason =
  /** The queue for this peer and lane had no room: `send` said `full`. */
  | 'full'
  /** The peer had no connection, or the connection broke while the frames waited. */
  | 'down'
  /** `setPeers` left the peer out while the frames waited. */
  | 'removed'
  /** The transport was closed while the frames waited. */
  | 'closed'
  /** The frames came while the transport had no receiver. */
  | 'no-receiver'
  /** The frames came for a channel that is not open here, or named no channel. */
  | 'unknown-channel'
  /** A test or a demo lost the frames on purpose. */
  | 'lost';

/** The events that a carrier tells its listeners. Reasons are stable strings that each carrier lists. */
export interface TransportEvents {
  /** Frames can go to this peer, and come from it. */
  readonly up: { readonly peer: NodeId };
  /** The connection to this peer has ended. Frames that waited are not sent later. */
  readonly down: { readonly peer: NodeId; readonly reason: string };
  /** Frames to this peer, or from it, were dropped here. */
  readonly dropped: {
    readonly peer: NodeId;
    readonly lane: Lane;
    readonly frames: number;
    readonly reason: DropReason;
  };
  /** A node was not let in, or was disconnected because it broke the protocol. */
  readonly rejected: {
    /** The id that the node claimed; `null` when it ended before that. */
    readonly peer: NodeId | null;
    /** The node's address; empty when the carrier doesn't know it. */
    readonly address: string;
    readonly reason: string;
    /** An explanation for people: the value that was found, and the one that was expected. */
    readonly detail: string;
  };
  /**
   * A warning that an operator should know of has begun, or has a new reason or address. The transport's `warnings`
   * lists those that last.
   */
  readonly warning: TransportWarning;
  /** @deprecated Use `warning`. */
  readonly trouble: TransportWarning;
}

/** Totals since a transport was opened, both lanes together. */
export interface TransportCounters {
  /** Frames that `send` took. */
  readonly framesSent: number;
  /** Bytes of those frames, without the carrier's own headers. */
  readonly bytesSent: number;
  /** Frames that the receiver was given. */
  readonly framesReceived: number;
  readonly bytesReceived: number;
  /** Frames that were dropped here, whatever the reason. */
  readonly framesDropped: number;
  /** How many `rejected` events there were. */
  readonly rejections: number;
}

/** A transport with events and counters. All carriers of this package have them; protocols need only a `Transport`. */
export interface WatchedTransport extends Transport {
  /**
   * Calls `listener` at each event of this name, and returns the way to stop. If a listener throws, the other listeners
   * are still called, and the error is thrown again in a microtask.
   */
  on<K extends keyof TransportEvents>(name: K, listener: (event: TransportEvents[K]) => void): () => void;
  /** The totals as of now. */
  counters(): TransportCounters;
  /** As `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
