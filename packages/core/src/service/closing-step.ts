/** Bounds a step of `close()` in time, even if the member's clock stands still. */
import { type Clock, isSystemClock, systemClock } from '../driver/time/clock.ts';
import { type Deadline, deadlineIn } from './deadline.ts';

const FROZEN_CLOCK_MS = 250;

/** The deadline's signal aborts only if the clock is frozen. */
export async function closingStep(
  clock: Clock,
  timeoutMs: number,
  step: (deadline: Deadline) => Promise<unknown>,
): Promise<void> {
  const frozenClock = new AbortController();
  const cancel = advancesAutomatically(clock) ? undefined : onFrozenClock(clock, () => frozenClock.abort());
  try {
    await step(deadlineIn(clock, timeoutMs, frozenClock.signal));
  } catch (error) {
    if (!frozenClock.signal.aborted) throw error;
  } finally {
    cancel?.();
  }
}

/** A clock with `setTimer` belongs to `@dsys/sim`, which forbids real timers. */
const advancesAutomatically = (clock: Clock): boolean => isSystemClock(clock) || 'setTimer' in clock;

/** Calls back if an injected clock stands still in real time, as when a test awaits `close()` without advancing it. */
function onFrozenClock(clock: Clock, callback: () => void): () => void {
  const runtime = systemClock();
  let cancel: () => void;

  const watch = (): void => {
    const before = clock.now();
    cancel = runtime.wakeAfter(FROZEN_CLOCK_MS, () => (clock.now() === before ? callback() : watch()));
  };

  watch();
  return () => {
    cancel();
    runtime.close?.();
  };
}
