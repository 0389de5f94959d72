import { wrongType } from '@dsys/codec';
import type { DropReason, TransportCounters, TransportEvents } from './events.js';
import type { Lane, NodeId } from './transport.js';
import { ActiveWarnings, type TransportWarning } from './warning.js';

type Listeners = { [K in keyof TransportEvents]: Set<{ readonly call: (event: TransportEvents[K]) => void }> };

/** Counts a carrier's frames and calls its listeners: `on` and `counters` of a `WatchedTransport` lead here. */
export class TransportStats {
  private readonly totals = {
    framesSent: 0,
    bytesSent: 0,
    framesReceived: 0,
    bytesReceived: 0,
    framesDropped: 0,
    rejections: 0,
  };
  private readonly listeners: Listeners = {
    up: new Set(),
    down: new Set(),
    dropped: new Set(),
    rejected: new Set(),
    warning: new Set(),
    trouble: new Set(),
  };
  private readonly lasting = new ActiveWarnings();

  /** As `WatchedTransport.on`. */
  on<K extends keyof TransportEvents>(name: K, listener: (event: TransportEvents[K]) => void): () => void {
    const those = this.listeners[name];
    if (those === undefined) throw wrongType('name', `one of ${Object.keys(this.listeners).join(', ')}`, name);
    const entry = { call: listener };
    those.add(entry);
    return () => {
      those.delete(entry);
    };
  }

  /** A copy of the totals. */
  counters(): TransportCounters {
    return { ...this.totals };
  }

  /** `send` took a frame. */
  sent(bytes: number): void {
    this.totals.framesSent++;
    this.totals.bytesSent += bytes;
  }

  /** The receiver is given a frame. */
  received(bytes: number): void {
    this.totals.framesReceived++;
    this.totals.bytesReceived += bytes;
  }

  /** This many frames were dropped. Zero frames make no event. */
  dropped(peer: NodeId, lane: Lane, frames: number, reason: DropReason): void {
    if (frames === 0) return;
    this.totals.framesDropped += frames;
    this.tell('dropped', { peer, lane, frames, reason });
  }

  /** A peer can be reached. */
  up(peer: NodeId): void {
    this.tell('up', { peer });
  }

  /** A peer can't be reached any more. */
  down(peer: NodeId, reason: string): void {
    this.tell('down', { peer, reason });
  }

  /** A node was not let in. */
  rejected(event: TransportEvents['rejected']): void {
    this.totals.rejections++;
    this.tell('rejected', event);
  }

  /** Tells of a warning when it begins, and when it has a new reason. */
  warning(warning: TransportWarning): void {
    if (!this.lasting.begin(warning)) return;
    this.tell('warning', warning);
    this.tell('trouble', warning);
  }

  /** The warning is over. */
  clearWarning(kind: TransportWarning['kind'], peer: NodeId): void {
    this.lasting.end(kind, peer);
  }

  /** The warnings that last. */
  warnings(): readonly TransportWarning[] {
    return this.lasting.list();
  }

  /** @deprecated Use `warning`. */
  trouble(warning: TransportWarning): void {
    this.warning(warning);
  }

  /** @deprecated Use `clearWarning`. */
  mended(kind: TransportWarning['kind'], peer: NodeId): void {
    this.clearWarning(kind, peer);
  }

  /** @deprecated Use `warnings`. */
  troubles(): readonly TransportWarning[] {
    return this.warnings();
  }

  private tell<K extends keyof TransportEvents>(name: K, event: TransportEvents[K]): void {
    const those: Listeners[K] = this.listeners[name];
    if (those.size === 0) return;
    for (const { call } of [...those]) {
      try {
        call(event);
      } catch (error) {
        // `send` never throws, and a listener may be called from it.
        queueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}
