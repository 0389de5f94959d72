import type { Clock } from '@dsys/core/driver';

/** The simulator replaces the global while it runs. */
const realSetImmediate = setImmediate;
const nextTurn = (): Promise<void> => new Promise((resolve) => realSetImmediate(resolve));

/**
 * A clock that jumps to its next timer when the awaited work can do nothing else. Unlike `ManualClock`, it cancels a
 * timer in constant time, so that it adds no growth of its own.
 */
export class VirtualClock implements Clock {
  private nowMs = 0;
  private readonly timers = new Set<{ readonly atMs: number; readonly wake: () => void }>();
  private readonly turns = new Set<{ readonly run: () => void }>();

  now(): number {
    return this.nowMs;
  }

  wallNow(): number {
    return this.nowMs;
  }

  wakeAfter(delayMs: number, wake: () => void): () => void {
    const timer = { atMs: this.nowMs + Math.max(1, delayMs), wake };
    this.timers.add(timer);
    return () => void this.timers.delete(timer);
  }

  nextTurn(run: () => void): () => void {
    const turn = { run };
    this.turns.add(turn);
    return () => void this.turns.delete(turn);
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.wakeAfter(delayMs, resolve));
  }

  /** Runs turns and timers until the work has ended, and returns its result. */
  async during<T>(work: T): Promise<Awaited<T>> {
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
    };
    Promise.resolve(work).then(end, end);

    for (await nextTurn(); !hasEnded; await nextTurn()) {
      if (this.turns.size === 0) this.fireNextTimers();
      for (const turn of [...this.turns]) if (this.turns.delete(turn)) turn.run();
    }
    return await work;
  }

  private fireNextTimers(): void {
    if (this.timers.size === 0) return;
    this.nowMs = [...this.timers].reduce((earliest, { atMs }) => Math.min(earliest, atMs), Number.POSITIVE_INFINITY);
    for (const timer of this.timers) if (timer.atMs <= this.nowMs && this.timers.delete(timer)) timer.wake();
  }
}
