/**
 * Bounds the memory that waits for clients: incomplete requests and unread responses.
 *
 * Above half of the maximum, large reads wait, and calls that have stalled are reset. Above the maximum, calls are reset
 * at once, starting with the one that has made no progress for the longest time.
 */

/** A call that can be reset to free its memory. */
export interface Holder {
  reset(): void;
}

const STALL_MS = 2000;

export class BufferBudget {
  private readonly maxBytes: number;
  /** In the order of their last progress. */
  private readonly holders = new Map<Holder, { readonly bytes: number; readonly sinceMs: number }>();
  private readonly waiters: (() => void)[] = [];
  private total = 0;

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes;
  }

  get usedBytes(): number {
    return this.total;
  }

  get isUnderPressure(): boolean {
    return this.total > this.maxBytes / 2;
  }

  /** Records that a call has made progress, and how much it now holds. */
  update(holder: Holder, bytes: number): void {
    this.release(holder);
    if (bytes > 0) {
      this.holders.set(holder, { bytes, sinceMs: performance.now() });
      this.total += bytes;
    }
    // One call alone may exceed the maximum, so that a response of any size is possible.
    while (this.total > this.maxBytes && this.holders.size > 1) this.evict(this.holders.keys().next().value!);
    if (this.waiters.length > 0 && !this.isUnderPressure) for (const wake of this.waiters.splice(0)) wake();
  }

  /** Resolves when `isUnderPressure` is no longer set. */
  untilPressureEnds(): Promise<void> {
    return new Promise((resolve) => (this.isUnderPressure ? this.waiters.push(resolve) : resolve()));
  }

  /** Call it periodically. */
  resetStalled(): void {
    for (const [holder, { sinceMs }] of this.holders) {
      if (this.isUnderPressure && performance.now() - sinceMs >= STALL_MS) this.evict(holder);
    }
  }

  private evict(holder: Holder): void {
    this.release(holder);
    holder.reset();
  }

  private release(holder: Holder): void {
    this.total -= this.holders.get(holder)?.bytes ?? 0;
    this.holders.delete(holder);
  }
}
