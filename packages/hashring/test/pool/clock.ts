import type { PoolClock } from '../../src/pool/index.js';

/** Lets the pool's promise chains run to their end. */
async function settle(): Promise<void> {
  for (let i = 0; i < 40; i++) await undefined;
}

export class TestClock implements PoolClock {
  readonly timers = new Set<{ atMs: number; wake(): void }>();
  nowMs = 0;

  wakeAfter(delayMs: number, wake: () => void): () => void {
    const timer = { atMs: this.nowMs + delayMs, wake };
    this.timers.add(timer);
    return () => void this.timers.delete(timer);
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.wakeAfter(delayMs, resolve));
  }

  /** Passes time without firing timers, as a blocked event loop does. */
  stall(ms: number): void {
    this.nowMs += ms;
  }

  async advance(ms = 0): Promise<void> {
    const endMs = this.nowMs + ms;
    for (;;) {
      await settle();
      const [next] = [...this.timers].sort((a, b) => a.atMs - b.atMs);
      if (next === undefined || next.atMs > endMs) break;
      this.timers.delete(next);
      this.nowMs = Math.max(this.nowMs, next.atMs);
      next.wake();
    }
    this.nowMs = endMs;
  }
}

export const errorWith = (code: string): Error => Object.assign(new Error(code), { code });
export const never = (): Promise<never> => new Promise(() => {});
