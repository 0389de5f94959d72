const DEFAULT_MS = 500;
/** Maximum delay that a slow request can cause. Fast requests shorten it again. */
const MAX_MS = 2_000;
/** The factor by which the peak latency shrinks with each faster request. */
const DECAY = 0.9;
/** Time after which a peak is forgotten, because a client may make too few requests for it to decay. */
const EXPIRY_MS = 15_000;

/**
 * The time after which a client sends a request to all replicas. If a busy cluster is slower than a fixed delay, every
 * request is broadcast and verified again, which slows the cluster further. The default therefore follows the latency.
 *
 * The latency is that of the first result, not of the agreement. While one of the first f + 1 replicas is down, the
 * agreement waits for the broadcast, so the delay would feed on itself.
 */
export class BroadcastDelay {
  private readonly fixedMs: number | undefined;
  private readonly now: () => number;
  private latencyMs = 0;
  private peakAt = 0;

  /** @param fixedMs - A delay that the user has chosen, which never adapts. */
  constructor(fixedMs: number | undefined, now: () => number) {
    this.now = now;
    this.fixedMs = fixedMs;
  }

  get ms(): number {
    return this.fixedMs ?? Math.max(DEFAULT_MS, 2 * this.recentLatencyMs());
  }

  /** Records how soon one of the first f + 1 replicas had a result for a finished request, or null if none did. */
  observe(latencyMs: number | null): void {
    const decayedMs = DECAY * this.recentLatencyMs();
    if (latencyMs !== null && latencyMs >= decayedMs) this.peakAt = this.now();
    this.latencyMs = latencyMs === null ? 0 : Math.min(Math.max(latencyMs, decayedMs), MAX_MS / 2);
  }

  private recentLatencyMs(): number {
    return this.now() - this.peakAt < EXPIRY_MS ? this.latencyMs : 0;
  }
}
