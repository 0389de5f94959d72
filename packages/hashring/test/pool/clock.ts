import { setImmediate as nextTurn } from 'node:timers/promises';
import type { PoolClock } from '../../src/pool/index.ts';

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

export const TICK_MS = 10;

/** Rounds timers up to ticks, because `TestClock` is too slow for thousands of them. */
export class TickClock implements PoolClock {
  nowMs = 0;
  private readonly due = new Map<number, Set<{ wake(): void }>>();

  wakeAfter(delayMs: number, wake: () => void): () => void {
    const atMs = this.nowMs + Math.max(1, Math.ceil(delayMs / TICK_MS)) * TICK_MS;
    const timer = { wake };
    const timers = this.due.get(atMs) ?? new Set();
    this.due.set(atMs, timers.add(timer));
    return () => void timers.delete(timer);
  }

  async tick(): Promise<void> {
    await nextTurn();
    this.nowMs += TICK_MS;
    for (const { wake } of this.due.get(this.nowMs) ?? []) wake();
    this.due.delete(this.nowMs);
  }
}

export const errorWith = (code: string): Error => Object.assign(new Error(code), { code });
export const never = (): Promise<never> => new Promise(() => {});
