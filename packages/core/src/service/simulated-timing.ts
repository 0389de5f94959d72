/**
 * A saved run of `@dsys/sim` lists every timer that fired, so it replays only while a simulated member sets the same
 * timers. The timing of such a member is therefore frozen, and tuning applies to all other clocks.
 */
import type { Clock } from '../driver/clock.js';

/** Whether this is a `ServiceClock` from `@dsys/sim`, which core cannot import. */
export const isSimulatedClock = (clock: Clock): boolean => 'setTimer' in clock;

/** The first pauses between the attempts of a start. Later pauses are longer. */
interface StartPauses {
  /** Between the rounds that establish a disk's identity. */
  readonly identityMs: number;
  /** Between the attempts to catch up and to publish. */
  readonly publishMs: number;
  /** Between the rounds of the format level's negotiation. */
  readonly levelMs: number;
}

/** Members often start together, so an early retry usually succeeds. */
const TUNED: StartPauses = { identityMs: 5, publishMs: 5, levelMs: 10 };
const FROZEN: StartPauses = { identityMs: 100, publishMs: 20, levelMs: 50 };

export const startPausesOn = (clock: Clock): StartPauses => (isSimulatedClock(clock) ? FROZEN : TUNED);
