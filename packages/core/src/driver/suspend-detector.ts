/**
 * Tells whether the driver's clock has stood still. While a machine is suspended Linux stops the clock behind
 * `performance.now()`, and a belief that a core holds for so many milliseconds lasts too long. The wall clock goes on:
 *
 *     clock        1000 ──── 1040 │ suspended for 3 s │ 1040 ────►
 *     wall clock   5000 ──── 5040 │                   │ 8040 ────►     3000 ms ahead
 *
 * Nobody can tell a wall clock that was set from a machine that was suspended, so both count, in either direction. That costs a
 * leader one round of heartbeats. A wall clock that is corrected slowly stays within the tolerance.
 */
import type { Clock } from './clock.js';

/** Both clocks are read one after the other, and the wall clock gives whole milliseconds. */
const TOLERANCE_MS = 2;

/** See the top of `suspend-detector.ts`. */
export class Standstill {
  private readonly clock: Clock;
  /** By how much the wall clock was ahead when both were last read. */
  private aheadMs: number;

  constructor(clock: Clock) {
    this.clock = clock;
    this.aheadMs = this.read();
  }

  /** Whether the clocks have gone apart since the last call. */
  hasHappened(): boolean {
    const before = this.aheadMs;
    this.aheadMs = this.read();
    return Math.abs(this.aheadMs - before) > TOLERANCE_MS;
  }

  private read(): number {
    const { clock } = this;
    // The wall clock comes second: a standstill between the two readings is then found now, not at the next call.
    const now = clock.now();
    return (clock.wallNow?.() ?? Date.now()) - now;
  }
}
