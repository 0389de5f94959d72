/** One timer for all the deadlines of a computation that is repeated whenever one of them passes. */
import type { Clock } from '@dsys/core/driver';
import { wakeAt } from '../api/scope.ts';

/** Deadlines that are closer together share a wake-up, because each one costs a pass over all items. */
const MIN_DELAY_MS = 50;

export class Alarm {
  private readonly clock: Clock;
  private readonly wake: () => void;
  private pending: { readonly atMs: number; cancel(): void } | undefined;
  /** The time at which the current pass started. */
  nowMs = 0;

  constructor(clock: Clock, wake: () => void) {
    this.clock = clock;
    this.wake = wake;
  }

  /** Cancels the timer, and starts a pass. If the pass meets no future deadline, no timer runs afterwards. */
  reset(): void {
    this.pending?.cancel();
    this.pending = undefined;
    this.nowMs = this.clock.now();
  }

  /** Returns whether a deadline has passed. If not, the timer fires by then. */
  hasPassed(deadlineMs: number): boolean {
    if (deadlineMs <= this.nowMs) return true;
    this.wakeBy(deadlineMs);
    return false;
  }

  wakeBy(deadlineMs: number): void {
    const atMs = Math.max(deadlineMs, this.nowMs + MIN_DELAY_MS);
    if (this.pending !== undefined && this.pending.atMs <= atMs) return;
    this.pending?.cancel();
    this.pending = { atMs, cancel: wakeAt(this.clock, atMs, this.wake) };
  }
}
