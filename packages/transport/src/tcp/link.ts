/**
 * One lane to one peer, across reconnects. It owns the send queue, the dialer and the current connection.
 *
 * Frames are dropped while there is no connection, and queued frames are dropped when it closes. A peer that returns
 * after an hour therefore does not receive an hour of stale messages.
 */
import type { DropReason } from '../events.ts';
import { FrameQueue } from '../frame-queue.ts';
import type { Limits } from '../limits.ts';
import type { Lane, NodeId, SendResult } from '../transport.ts';
import type { CloseReason, Connection, ConnectionParts } from './connection.ts';
import type { Dialler } from './dialler.ts';
import { breakTie, type ConnectionIdentity, type ProcessRun } from './tie-break.ts';

export interface LinkParts {
  readonly self: NodeId;
  readonly peer: NodeId;
  readonly lane: Lane;
  readonly limits: Limits;
  onUp(link: Link): void;
  onDown(link: Link, closeReason: CloseReason): void;
  onDropped(link: Link, frames: number, reason: DropReason): void;
}

export class Link {
  readonly peer: NodeId;
  readonly lane: Lane;
  readonly queue: FrameQueue;
  private readonly parts: LinkParts;
  private dialler: Dialler | null = null;
  private connection: Connection | null = null;
  private largest: number;
  /** Whether frames were dropped since the link last connected. */
  private hasDropped = false;

  constructor(parts: LinkParts) {
    this.parts = parts;
    this.peer = parts.peer;
    this.lane = parts.lane;
    this.queue = new FrameQueue(parts.limits);
    this.largest = parts.limits.maxFrameBytes;
  }

  /** Dials whenever there is no connection. */
  begin(dialler: Dialler): void {
    this.dialler = dialler;
    dialler.start({ immediately: true });
  }

  get isUp(): boolean {
    return this.connection !== null;
  }

  /** Identity, address and heartbeat interval of the current connection, or `null` if disconnected. */
  get established(): Pick<ConnectionParts, 'identity' | 'address' | 'heartbeatMs'> | null {
    return this.connection?.parts ?? null;
  }

  /** The negotiated protocol version, or `null` if disconnected. */
  get protocol(): number | null {
    return this.connection?.parts.protocol ?? null;
  }

  /** Sends a frame. Returns `down` when there is no connection, and the frame is dropped. */
  send(frame: Uint8Array): SendResult | 'down' {
    if (frame.length > this.largest) return 'too-large';

    const { connection } = this;
    if (connection === null) {
      this.hasDropped = true;
      this.parts.onDropped(this, 1, 'down');
      return 'down';
    }

    if (!this.queue.push(frame)) {
      this.parts.onDropped(this, 1, 'full');
      return 'full';
    }

    connection.flushSoon();
    return 'queued';
  }

  /** Decides whether a new connection may replace the current one. See `tie-break.ts`. */
  decide(candidate: ConnectionIdentity, latest: ProcessRun | null): 'take' | 'stale' | 'duplicate' {
    return breakTie({
      self: this.parts.self,
      peer: this.peer,
      latest,
      current: this.connection?.parts ?? null,
      candidate,
      isAwaitingWelcome: this.dialler?.isAwaitingWelcome ?? false,
    });
  }

  /** Takes a connection that `decide` accepted. */
  adopt(connection: Connection): void {
    const { dialler, connection: before } = this;
    connection.start((closeReason) => this.onDown(connection, closeReason));

    // A listener for the previous connection's `down` event may have removed this link.
    if (dialler === null) return connection.close('removed', 'the link was closed');

    dialler.stop();
    dialler.connected();
    this.connection = connection;
    this.largest = Math.min(this.parts.limits.maxFrameBytes, connection.parts.peerMaxFrameBytes);
    before?.close('superseded', 'replaced by a newer connection');
    this.hasDropped = false;
    if (this.connection === connection) this.parts.onUp(this);
  }

  /** Closes the connection because a newer process has taken over the peer's ID. */
  supersede(): void {
    this.connection?.close('superseded', 'the node has restarted');
  }

  /** Redials after a failed dial, following the backoff delay. */
  redial(): void {
    if (this.connection === null) this.dialler?.start({ immediately: false });
  }

  skipBackoff(): void {
    this.dialler?.skipBackoff();
  }

  /** Restarts dialing after an address change, because a pending dial still targets the old address. */
  restartDial(): void {
    if (this.connection !== null || this.dialler === null) return;
    this.dialler.stop();
    this.dialler.start({ immediately: true });
  }

  private drop(reason: DropReason): void {
    const frames = this.queue.clear();
    this.hasDropped ||= frames > 0;
    if (frames > 0) this.parts.onDropped(this, frames, reason);
  }

  /** Returns the earliest time at which the connection can time out. */
  tick(now: number, periodMs: number): number {
    this.connection?.tick(now, periodMs);
    return this.connection?.timeoutAt ?? Infinity;
  }

  /** Stops dialing, and resolves to whether the peer has received all frames. No frame may be sent afterwards. */
  async flush(): Promise<boolean> {
    this.dialler?.stop();
    this.dialler = null;
    const { connection } = this;
    if (connection === null) return !this.hasDropped;
    return (await this.queue.emptied()) && connection.confirmDelivery();
  }

  /** Closes the link permanently. */
  end(reason: 'closed' | 'removed'): void {
    this.dialler?.stop();
    this.dialler = null;
    this.drop(reason);
    this.connection?.close(
      reason,
      reason === 'closed' ? 'the transport was closed' : 'the node was removed by setPeers',
    );
  }

  private onDown(connection: Connection, closeReason: CloseReason): void {
    this.drop('down');
    if (this.connection === connection) {
      this.connection = null;
      this.largest = this.parts.limits.maxFrameBytes;
    }
    this.parts.onDown(this, closeReason);
    this.redial();
  }
}
