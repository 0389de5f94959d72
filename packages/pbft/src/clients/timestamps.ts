/**
 * Assigns timestamps to a client's requests. Replicas identify a request by its client and timestamp.
 *
 * A client has no disk, so it continues after whichever is higher: its clock (ms since 1970 × 2048, below 2^53 until
 * 2109), or the last timestamp that the replicas report for its key. It then skips a random distance. Without that
 * gap, two processes that share a key would pick the same timestamps, and their equal operations would count as one.
 *
 * Replicas cache the results of a client's most recent requests only. Timestamps in flight therefore stay close
 * together, so that the client's own requests do not evict a result that it is still waiting for.
 */
import type { RequestOutcome } from '../reply-cache/results.ts';

const PER_MS = 2_048;

/** Upper bound of the random gap. It equals about 8 s of clock time, which leaves room for 600 million gaps. */
const MAX_GAP = 2 ** 24;

/** Maximum range of timestamps in flight. The reply cache holds twice as many. */
export const SPAN = 64;

/**
 * Assigns timestamps to requests, and delays a request until its timestamp is within `SPAN` of the oldest in flight.
 */
export class Timestamps {
  private last: number;
  /** Timestamps in flight, in ascending order. */
  private readonly open = new Set<number>();
  private readonly waiting = new Set<() => void>();

  constructor(nowMs: number) {
    this.last = Math.floor(nowMs * PER_MS);
  }

  /** Resolves with the next timestamp once it is within `SPAN`, or with null if `over` aborts. */
  async next(over: AbortSignal): Promise<number | null> {
    while (!over.aborted) {
      const timestamp = this.tryNext();
      if (timestamp !== null) return timestamp;

      await new Promise<void>((resolve) => {
        const wake = () => {
          this.waiting.delete(wake);
          over.removeEventListener('abort', wake);
          resolve();
        };
        this.waiting.add(wake);
        over.addEventListener('abort', wake);
      });
    }

    this.wake();
    return null;
  }

  /** Returns the next timestamp, or null if it is not within `SPAN` yet. */
  tryNext(): number | null {
    const [oldest = this.last] = this.open;
    if (this.last + 1 - oldest >= SPAN) return null;
    this.open.add(++this.last);
    return this.last;
  }

  done(timestamp: number): void {
    this.open.delete(timestamp);
    this.wake();
  }

  /**
   * Skips the timestamps that an outcome shows another process to have used, and returns whether the operation must be
   * signed again with a new timestamp. That is safe only if a different operation holds its timestamp, which proves
   * that it never ran. After `passed-over`, it may have been executed and then evicted from the reply cache.
   */
  mustSignAgain(of: RequestOutcome, random: number): boolean {
    if (of.outcome === 'reused' || (of.outcome === 'passed-over' && of.last > this.last)) {
      this.skipPast(of.last, random);
    }
    return of.outcome === 'reused';
  }

  /** Continues after `timestamp` and after all assigned timestamps. `random`, in [0, 1), chooses the gap. */
  skipPast(timestamp: number, random: number): void {
    this.last = Math.max(this.last, timestamp) + Math.floor(random * MAX_GAP);
  }

  close(): void {
    for (const wake of [...this.waiting]) wake();
  }

  private wake(): void {
    const [oldest = this.last] = this.open;
    let remaining = SPAN - (this.last + 1 - oldest);
    for (const wake of this.waiting) {
      if (remaining-- <= 0) return;
      wake();
    }
  }
}
