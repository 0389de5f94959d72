/**
 * Detects that a peer's process has probably stopped: both lanes have closed, and a new dial has failed. A closed
 * connection alone is no evidence, because a firewall or a proxy can reset the connections of a healthy peer.
 */
import { wrongType } from '@dsys/codec';
import type { Machine } from '../piped/machine.ts';
import type { NodeId } from '../transport.ts';
import type { DialFailure } from './dialler.ts';
import type { Peer } from './peer.ts';
import type { Reason } from './reason.ts';

/** Delay of the first dial after a disconnect. A dying process may close its listening socket after its connections. */
const PROBE_DELAY_MS = 5;
/** Minimum time between two dials that skip the backoff. */
const PROBE_INTERVAL_MS = 50;
/**
 * A proxy in front of a stopped process accepts a connection and then closes it. One more reset has the same effect on
 * both lanes, so this many failed dials are tolerated unless the connection is refused.
 */
const TOLERATED_FAILURES = 2;

const isDisconnected = ({ links }: Peer): boolean => links.every(({ isUp }) => !isUp);

export class PeerLossDetector {
  private readonly machine: Machine;
  private readonly listeners = new Set<(peer: NodeId) => void>();
  /** The latest outage of each peer that has been connected. */
  private readonly outages = new WeakMap<Peer, { probeAt: number; failures: number }>();

  constructor(machine: Machine) {
    this.machine = machine;
  }

  subscribe(listener: (peer: NodeId) => void): () => void {
    if (typeof listener !== 'function') throw wrongType('listener', 'a function', listener);
    // In a microtask, a listener that throws cannot interrupt the dialer.
    const notify = (peer: NodeId): void => queueMicrotask(() => listener(peer));
    this.listeners.add(notify);
    return () => void this.listeners.delete(notify);
  }

  onLinkDown(peer: Peer, reason: Reason): void {
    if (this.listeners.size === 0 || !isDisconnected(peer)) return;
    const outage = { probeAt: this.outages.get(peer)?.probeAt ?? Number.NEGATIVE_INFINITY, failures: 0 };
    this.outages.set(peer, outage);
    const now = this.machine.now();
    // A peer that gave a reason for closing the connection is dialed with the usual backoff.
    if (reason !== 'broken' || outage.probeAt > now) return;
    outage.probeAt = Math.max(now + PROBE_DELAY_MS, outage.probeAt + PROBE_INTERVAL_MS);
    this.machine.after(outage.probeAt - now, () => {
      for (const link of peer.links) link.skipBackoff();
    });
  }

  onDialFailed(peer: Peer, { reason, detail, isByPeer }: DialFailure): void {
    const outage = this.outages.get(peer);
    if (outage === undefined || reason !== 'broken' || isByPeer || !isDisconnected(peer)) return;
    outage.failures++;
    if (detail.includes('ECONNREFUSED') || outage.failures > TOLERATED_FAILURES) {
      for (const notify of this.listeners) notify(peer.id);
    }
  }
}
