/**
 * Gives a core slow-link hints (`algorithms/slow-links.ts`). It has two kinds of evidence:
 *
 * - The transport reports that a frame has been arriving for a while. This prevents even the first election.
 * - Large frames have been arriving late (`link-backoff.ts`). Until that backoff ends, the monitor gives hints for all
 *   peers. This works on every transport.
 *
 * `docs/decisions/0114-slow-links.md` has the reasons.
 */
import type { NodeId, Transport } from '@dsys/transport';
import { maxTransferMs, type SlowLinkHint } from '../../algorithms/slow-links.ts';
import type { SlowLinkHooks } from '../../protocol/core.ts';
import type { Clock } from '../time/clock.ts';
import { type Arrival, LinkBackoff } from './link-backoff.ts';

/** Heartbeats are less than half a timeout apart, so a hint arrives in time at this rate. */
const HINTS_PER_TIMEOUT = 4;
/**
 * Time for which a heartbeat may wait behind earlier frames. It is limited because those may belong to other channels,
 * and go on after the peer's node has stopped.
 */
const MAX_QUEUED_MS = 10_000;

export interface LinkMonitorOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly hooks: SlowLinkHooks;
  readonly isPeer: (id: NodeId) => boolean;
  /** Whether this process has just resumed from a pause. */
  readonly wasPaused: () => boolean;
  readonly onHint: (hint: SlowLinkHint) => void;
}

interface Link {
  /** When bytes last arrived, or null if the core did not expect more at that time. */
  silentSince: number | null;
  /** The earliest time of the next hint for an unfinished frame. */
  nextHintAt: number;
}

export class LinkMonitor {
  private readonly options: LinkMonitorOptions;
  private readonly intervalMs: number;
  private readonly links = new Map<NodeId, Link>();
  private readonly backoff: LinkBackoff;
  private readonly stopReports: (() => void) | undefined;
  private stopLossReports: (() => void) | undefined;
  private cancelTick: (() => void) | null = null;

  constructor(options: LinkMonitorOptions) {
    const { transport, hooks } = options;
    this.options = options;
    this.intervalMs = Math.ceil(hooks.timeoutMs / HINTS_PER_TIMEOUT);
    this.backoff = new LinkBackoff(hooks.timeoutMs, transport.reportsEveryRead === true);
    this.stopReports = transport.onLinkActivity?.((...report) => this.arrived(...report));
  }

  /** Records a frame, or a report of `Transport.onLinkActivity`. */
  arrived(peer: NodeId, bytes: number, unfinishedMs = 0): void {
    const { clock, hooks, isPeer, onHint } = this.options;
    let link = this.links.get(peer);
    if (link === undefined) {
      if (!isPeer(peer)) return;
      link = { silentSince: null, nextHintAt: 0 };
      this.links.set(peer, link);
    }

    const now = clock.now();
    const { silentSince } = link;
    if (silentSince !== null && maxTransferMs(bytes) > 0) this.measure({ peer, bytes, silentSince, at: now });
    link.silentSince = hooks.expectsFrames(peer) ? now : null;
    if (unfinishedMs < this.intervalMs / 2 || now < link.nextHintAt) return;

    link.nextHintAt = now + this.intervalMs;
    onHint({ type: 'slowLink', peer, maxSilenceMs: Math.ceil(unfinishedMs) + MAX_QUEUED_MS });
  }

  stop(): void {
    this.stopTicks();
    this.stopReports?.();
  }

  private measure(arrival: Arrival): void {
    const { transport, wasPaused } = this.options;
    if (wasPaused()) return;

    this.backoff.record(arrival);
    if (this.cancelTick !== null || this.backoff.currentMs(arrival.at) === 0) return;

    // A peer whose process has stopped gets no hints. TCP redials sooner with a subscriber, so subscribe only now.
    this.stopLossReports = transport.onPeerLost?.((peer) => this.links.delete(peer));
    this.tick();
  }

  private tick(): void {
    const { clock, hooks, onHint } = this.options;
    const maxSilenceMs = this.backoff.currentMs(clock.now());
    if (maxSilenceMs === 0) return this.stopTicks();

    for (const peer of this.links.keys()) {
      if (hooks.expectsFrames(peer)) onHint({ type: 'slowLink', peer, maxSilenceMs });
    }
    this.cancelTick = clock.wakeAfter(this.intervalMs, () => this.tick());
  }

  private stopTicks(): void {
    this.cancelTick?.();
    this.cancelTick = null;
    this.stopLossReports?.();
    this.stopLossReports = undefined;
  }
}
