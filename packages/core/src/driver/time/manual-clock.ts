import { assert, outOfRange, wrongType } from '@dsys/codec';
import type { Clock } from './clock.ts';

interface Waker {
  readonly atMs: number;
  readonly wake: () => void;
}

/** The longest chain of microtasks that `settle` waits for. */
const LINKS = 40;

/**
 * A fake clock for deterministic tests. Time passes only when the test advances it.
 *
 * @example
 * ```ts
 * import { ManualClock } from '@dsys/core/driver';
 *
 * const clock = new ManualClock();
 * clock.wakeAfter(100, () => console.log('fired'));
 * clock.advance(150); // Fires due timers, and runs turns between them.
 * await clock.settle(); // Runs pending promises and the turns that they schedule.
 * await clock.advanceAsync(150); // Does both, as a test cluster needs.
 * ```
 */
export class ManualClock implements Clock {
  /**
   * Called when a turn is scheduled while none is pending.
   *
   * @internal
   */
  onPendingTurn: (() => void) | undefined;
  private time: number;
  /** Total time for which the machine has been suspended. */
  private suspendedMs = 0;
  private readonly wakers = new Set<Waker>();
  private turns: (() => void)[] = [];

  /** @param startMs - The initial value of `now()`. */
  constructor(startMs = 0) {
    checkMs('startMs', startMs);
    this.time = startMs;
  }

  now(): number {
    return this.time;
  }

  wallNow(): number {
    return this.time + this.suspendedMs;
  }

  wakeAfter(delayMs: number, wake: () => void): () => void {
    checkMs('delayMs', delayMs);
    checkFunction('wake', wake);
    const waker = { atMs: this.time + delayMs, wake };
    this.wakers.add(waker);
    return () => {
      this.wakers.delete(waker);
    };
  }

  nextTurn(turn: () => void): () => void {
    checkFunction('turn', turn);
    if (this.turns.push(turn) === 1) this.onPendingTurn?.();
    return () => {
      this.turns = this.turns.filter((other) => other !== turn);
    };
  }

  /** Numbers of pending timers and turns. Both are 0 after everything has been closed. */
  get pending(): { readonly wakers: number; readonly turns: number } {
    return { wakers: this.wakers.size, turns: this.turns.length };
  }

  /** Advances time without running anything, like a process pause or a blocked event loop. */
  stall(ms: number): void {
    checkMs('ms', ms);
    this.time += ms;
  }

  /** Simulates a system suspend on Linux: the wall clock advances, `now` does not, and nothing runs. */
  suspend(ms: number): void {
    checkMs('ms', ms);
    this.suspendedMs += ms;
  }

  /** Fires the timers that are due, without running turns. Returns their number. */
  fire(): number {
    const due = [...this.wakers].filter(({ atMs }) => atMs <= this.time).sort((a, b) => a.atMs - b.atMs);
    for (const waker of due) this.wakers.delete(waker);
    for (const { wake } of due) wake();
    return due.length;
  }

  /** Runs the pending turns, but not the turns that they schedule. Returns their number. */
  turn(): number {
    const turns = this.turns;
    this.turns = [];
    for (const run of turns) run();
    return turns.length;
  }

  /** Advances time. Each timer fires at its due time, followed by the pending turns. */
  advance(ms: number): void {
    checkMs('ms', ms);
    assert(ms >= 0, 'ms must not be negative');
    const end = this.time + ms;
    for (;;) {
      const nextMs = this.nextWakeMs();
      if (nextMs > end) break;
      this.time = Math.max(this.time, nextMs);
      this.fire();
      this.turn();
    }

    this.time = end;
    this.turn();
  }

  /**
   * Advances time, and runs promises and turns after each timer. Use it for code that awaits, such as a test cluster:
   * under `advance`, its members would miss each other's heartbeats.
   */
  async advanceAsync(ms: number): Promise<void> {
    checkMs('ms', ms);
    if (!(ms >= 0 && Number.isFinite(ms))) throw outOfRange('ms', 'a finite number that is not negative', ms);

    const end = this.time + ms;
    await this.settle();
    for (let nextMs = this.nextWakeMs(); nextMs <= end; nextMs = this.nextWakeMs()) {
      this.time = Math.max(this.time, nextMs);
      this.fire();
      await this.settle();
    }
    this.time = Math.max(this.time, end);
  }

  /** Runs promises and turns until none is pending, without advancing time. */
  async settle(): Promise<void> {
    do {
      for (let i = 0; i < LINKS; i++) await null;
    } while (this.turn() > 0);
  }

  private nextWakeMs(): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { atMs } of this.wakers) nextMs = Math.min(nextMs, atMs);
    return nextMs;
  }
}

/** A string would be appended to the time, not added to it. */
function checkMs(argument: string, value: number): void {
  if (typeof value !== 'number') throw wrongType(argument, 'a number of milliseconds', value);
}

function checkFunction(argument: string, value: () => void): void {
  if (typeof value !== 'function') throw wrongType(argument, 'a function', value);
}
