/**
 * Detects a system suspend. Linux stops the clock behind `performance.now()` while the machine is suspended, so a lease
 * would outlast its real duration. The wall clock keeps running:
 *
 *     clock        1000 ──── 1040 │ suspended for 3 s │ 1040 ────►
 *     wall clock   5000 ──── 5040 │                   │ 8040 ────►     3000 ms ahead
 *
 * A step of the wall clock is indistinguishable from a suspend, so a step in either direction also counts. That costs a
 * leader one round of heartbeats. Gradual slewing stays within the tolerance.
 */
import type { Clock } from './clock.ts';

/** The clocks are not read at the same instant, and the wall clock has a resolution of 1 ms. */
const TOLERANCE_MS = 2;

/** Compares the monotonic clock with the wall clock. */
export class SuspendDetector {
  private readonly clock: Clock;
  /** The wall clock's offset at the last reading. */
  private aheadMs: number;

  constructor(clock: Clock) {
    this.clock = clock;
    this.aheadMs = this.read();
  }

  /** Whether the clocks have diverged since the last call. */
  hasHappened(): boolean {
    const before = this.aheadMs;
    this.aheadMs = this.read();
    return Math.abs(this.aheadMs - before) > TOLERANCE_MS;
  }

  private read(): number {
    const { clock } = this;
    // Read the wall clock second, so that a suspend between the two readings is detected by this call.
    const now = clock.now();
    return (clock.wallNow?.() ?? Date.now()) - now;
  }
}
