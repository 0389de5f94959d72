/** Exponential backoff: the ceiling of the reconnect delay doubles with each failure (50, 100, 200 … 1000 ms). */
const FIRST_CEILING_MS = 50;
/** Maximum reconnect delay. The backoff ends once a connection has lasted for `STABLE_CONNECTION_MS`. */
export const LAST_CEILING_MS = 1000;

/**
 * Returns the delay in milliseconds for a `random` in `[0, 1)`. Full jitter keeps nodes that lost a server at the same
 * time from reconnecting at the same time (Brooker, "Exponential Backoff And Jitter", AWS Architecture Blog, 2015).
 */
export function backoffMs(failures: number, random: number): number {
  return random * Math.min(LAST_CEILING_MS, FIRST_CEILING_MS * 2 ** Math.min(failures, 10));
}

/**
 * A connection that closes sooner than this counts as a failure, because a peer may accept a node and disconnect it
 * immediately.
 */
const STABLE_CONNECTION_MS = 1000;

/** Reconnect delays for one peer. Consecutive failures increase the delay, and a stable connection resets it. */
export class Backoff {
  private failures = 0;
  private connectedAt: number | null = null;

  /** Records that a connection was established. */
  connected(now: number): void {
    this.connectedAt = now;
  }

  /** Records a disconnect or failed dial, and returns the milliseconds until the next dial. */
  next(now: number, random: number): number {
    if (this.connectedAt !== null && now - this.connectedAt >= STABLE_CONNECTION_MS) this.failures = 0;
    this.connectedAt = null;
    return backoffMs(this.failures++, random);
  }

  /** Resets the failure count. */
  reset(): void {
    this.failures = 0;
  }
}
