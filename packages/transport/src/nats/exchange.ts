/**
 * Virtual connections between nodes over one broker connection. Each is a `Pipe`: messages arrive intact and in order,
 * or the connection closes.
 *
 *     n1 ── dial: message 0 of a new connection ──► n2      the dialer chooses the connection ID
 *     n1 ◄── message 0, 1, … ────────────────────── n2      a gap or an unknown connection ID closes both ends
 */
import type { Hub } from '../piped/hub.ts';
import type { Link, LinkOptions, Pipe } from '../piped/link.ts';
import { encodeGoodbye, isGoodbye } from '../piped/wire.ts';
import type { NodeId } from '../transport.ts';
import { CongestionWindow } from './congestion-window.ts';
import { HEAD_BYTES, RESET_SEQUENCE, readHead, wrap } from './envelope.ts';
import type { Subjects } from './subject.ts';

interface VirtualConnection {
  readonly peer: NodeId;
  readonly number: number;
  readonly isDialled: boolean;
  /** Number of messages sent and received on the connection. */
  sent: number;
  received: number;
  link(): Link;
}

export interface ExchangeParts {
  readonly hub: Hub;
  readonly subjects: Subjects;
  readonly handshakeTimeoutMs: number;
  readonly idleTimeoutMs: number;
  random(): number;
  /** Throws when the connection is closed, or the message is larger than the server accepts. */
  publish(subject: string, bytes: Uint8Array): void;
}

/** Maximum number of abandoned dials to remember. */
const MAX_ABANDONED = 256;
const MAX_DIAL_TIMEOUT_MS = 60_000;

export class Exchange {
  private readonly parts: ExchangeParts;
  private readonly connections = new Map<string, VirtualConnection>();
  /** Dials that were abandoned without a response, oldest first. */
  private readonly abandoned = new Set<string>();
  /** Peers that have responded to a dial that this process never made. */
  private readonly unexpectedResponders = new Set<NodeId>();
  /** Increased handshake timeouts for peers whose earlier response arrived too late. */
  private readonly dialTimeoutsMs = new Map<NodeId, number>();

  constructor(parts: ExchangeParts) {
    this.parts = parts;
  }

  /** Opens a connection and sends the hello. It closes if the peer does not respond within the handshake timeout. */
  dial(peer: NodeId): Link {
    const number = Math.floor(this.parts.random() * 2 ** 48);
    return this.open(peer, number, {
      isDialled: true,
      expected: peer,
      address: '',
      token: null,
      handshakeTimeoutMs: this.dialTimeoutsMs.get(peer) ?? this.parts.handshakeTimeoutMs,
      isQuiet: true,
    });
  }

  /** Handles a message from the broker. */
  onMessage(subject: string, bytes: Uint8Array): void {
    const { hub, subjects, handshakeTimeoutMs } = this.parts;
    const peer = subjects.sender(subject);
    const head = readHead(bytes);
    if (hub.isClosed) return;
    if (peer === null || head === null) {
      return hub.stats.rejected({
        peer,
        address: subject,
        reason: 'not-dsys',
        detail: 'the message does not start with the @dsys/transport header',
      });
    }

    const message = bytes.subarray(HEAD_BYTES);
    let connection = this.connections.get(keyOf(peer, head.connectionId, !head.isByDialler));
    if (connection === undefined) {
      if (!head.isByDialler && head.sequence === 0) this.onUnmatchedResponse(peer, head.connectionId);
      if (!head.isByDialler || head.sequence !== 0) {
        return this.reset(peer, head.connectionId, head.isByDialler, message);
      }

      this.open(peer, head.connectionId, {
        isDialled: false,
        expected: peer,
        address: subject,
        token: null,
        handshakeTimeoutMs,
      });
      connection = this.connections.get(keyOf(peer, head.connectionId, false))!;
    }

    const missing = (head.sequence - connection.received) >>> 0;
    // Two processes subscribe as this peer, and both have responded.
    if (missing > 0 && head.sequence === 0 && connection.isDialled) hub.reportDuplicateId(peer);
    if (missing > 0) return connection.link().end('broken', `message ${connection.received} was lost in transit`);

    connection.received = (connection.received + 1) >>> 0;
    connection.link().onMessage(message);
  }

  /** Closes all virtual connections. Called when the broker connection is lost. */
  endAll(detail: string): void {
    for (const connection of [...this.connections.values()]) connection.link().onEnd(detail);
  }

  private open(peer: NodeId, number: number, options: LinkOptions): Link {
    const { hub, subjects } = this.parts;
    const { isDialled } = options;
    const key = keyOf(peer, number, isDialled);
    const subject = subjects.to(peer);

    // Several links can fill their windows at the same time, so each gets a small part of the timeout.
    const sendWindow = new CongestionWindow(this.parts.idleTimeoutMs / 10);
    return hub.connect({ ...options, sendWindow }, (link): Pipe => {
      const connection: VirtualConnection = { peer, number, isDialled, sent: 0, received: 0, link };
      this.connections.set(key, connection);
      return {
        send: (message) => {
          const head = { isByDialler: isDialled, connectionId: number, sequence: connection.sent };
          connection.sent = (connection.sent + 1) >>> 0;
          try {
            this.parts.publish(subject, wrap(head, message));
          } catch (error) {
            // Deferred, because the link may not exist yet.
            queueMicrotask(() => link().onEnd(String(error)));
          }
        },
        close: () => {
          this.connections.delete(key);
          if (isDialled && connection.received === 0) this.abandon(key);
        },
      };
    });
  }

  private abandon(key: string): void {
    this.abandoned.add(key);
    const [oldest] = this.abandoned;
    if (this.abandoned.size > MAX_ABANDONED) this.abandoned.delete(oldest!);
  }

  /**
   * Handles a handshake response on a connection that is not open. If this process dialed it, the response came too
   * late, so the timeout is doubled; otherwise every dial would time out in the same way. If not, another process with
   * the same ID dialed it. One such response is tolerated, because it may be meant for this node's previous process.
   */
  private onUnmatchedResponse(peer: NodeId, connectionId: number): void {
    if (!this.abandoned.delete(keyOf(peer, connectionId, true))) {
      if (this.unexpectedResponders.has(peer)) {
        this.parts.hub.reportDuplicateId(this.parts.hub.self);
      } else if (this.unexpectedResponders.size < MAX_ABANDONED) {
        this.unexpectedResponders.add(peer);
      }
      return;
    }
    const before = this.dialTimeoutsMs.get(peer) ?? this.parts.handshakeTimeoutMs;
    this.dialTimeoutsMs.set(peer, Math.min(before * 2, Math.max(MAX_DIAL_TIMEOUT_MS, before)));
  }

  /**
   * Resets a connection that is closed at this end. The reply has an out-of-order sequence number, so the peer closes
   * its end too.
   */
  private reset(peer: NodeId, connectionId: number, isByDialler: boolean, message: Uint8Array): void {
    if (isGoodbye(message)) return;

    // The connection may belong to another process with this ID. If each process reset the other's connections,
    // none would stay open.
    if (this.parts.hub.hasDuplicateId) return;

    const goodbye = encodeGoodbye('broken', 'the receiver does not know this connection');
    try {
      this.parts.publish(
        this.parts.subjects.to(peer),
        wrap({ isByDialler: !isByDialler, connectionId, sequence: RESET_SEQUENCE }, goodbye),
      );
    } catch {
      // The peer will close the connection on its idle timeout.
    }
  }
}

const keyOf = (peer: NodeId, connectionId: number, isDialled: boolean): string =>
  `${isDialled ? 'to' : 'from'} ${connectionId} ${peer}`;
