import type { TransportWarning } from './warning.js';

/** Names a node. Any text of 1 to 255 bytes in UTF-8. */
export type NodeId = string;

/**
 * Two ways to a peer that don't wait for each other: `control` for urgent frames (votes, heartbeats, appends), `bulk`
 * for large ones that may take their time (snapshots). In a carrier without lanes both are the same.
 */
export type Lane = 'control' | 'bulk';

/**
 * The sender's answer to `send`. It doesn't say whether the frame arrived: without a connection, a `queued` frame is
 * dropped and counted.
 */
export type SendResult = 'queued' | 'full' | 'unknown-peer' | 'too-large' | 'closed';

/**
 * Moves frames of bytes between nodes that know each other by id. A protocol may rely on these promises, and on no
 * more:
 *
 * - at most once: a frame arrives whole and unaltered, or not at all;
 * - in order per peer, lane and connection; nothing is promised between lanes or across a reconnect, and nothing is
 *   kept over one;
 * - a frame may be dropped; `full` is a drop that is counted; queues are bounded in bytes and in frames;
 * - control never waits behind bulk, where the carrier declares lanes.
 *
 * A node's peers are those that it was given addresses of, or those that it let in. Implementations can be tested with
 * `@dsys/transport/testing`.
 */
export interface Transport {
  /** This node's id. */
  readonly self: NodeId;
  /** Largest frame, in bytes. A larger one is `too-large`. */
  readonly maxFrameBytes: number;

  /**
   * Sends a frame. Returns at once and never throws. Neither the caller nor the transport may change the bytes
   * afterwards. The same frame may go to several peers, and the transport never detaches it. A node can't send to
   * itself: the result is `unknown-peer`. The lane is `control` by default.
   */
  send(to: NodeId, frame: Uint8Array, lane?: Lane): SendResult;

  /**
   * Sets the one receiver. Frames that arrive while there is none are dropped. The receiver is never called from inside
   * `send`. It may keep a frame, but not change it. The returned function takes the receiver away. Throws when there is
   * a receiver already.
   */
  receive(onFrame: (from: NodeId, frame: Uint8Array) => void): () => void;

  /**
   * Resolves when the queue of this peer and lane is at most half full, and has room for the frame that was last
   * `full`. Resolves at once for an unknown peer, and on close.
   */
  writable(to: NodeId, lane?: Lane): Promise<void>;

  /**
   * Replaces the peers and their addresses. A peer that is left out is forgotten, and so are the frames that waited for
   * it. May throw for an address that it can't use, and then changes nothing.
   */
  setPeers?(peers: ReadonlyMap<NodeId, string>): void;

  /**
   * The current peers and addresses, from the latest `setPeers` or from the options. Carriers without addresses leave
   * this method out.
   */
  peerAddresses?(): ReadonlyMap<NodeId, string>;

  /**
   * The faults that an operator should know of now: peers that can't be reached, ids that are claimed twice,
   * certificates that run out. Carriers that can't tell leave this method out.
   */
  warnings?(): readonly TransportWarning[];

  /** @deprecated Use `warnings`. */
  troubles?(): readonly TransportWarning[];

  /** Closes the transport. Frames that still wait may be lost. May be called again. */
  close(): Promise<void>;
}
