/** Explains why a test cluster does not start under fake timers. It only warns, because the test may advance them later. */

import { logOf } from '../../driver/telemetry/logger.ts';
import { type Clock, isSystemClock } from '../../driver/time/clock.ts';
import { onAbort } from '../deadline.ts';

const WARN_AFTER_MS = 1_000;
/** See https://vitest.dev/config/faketimers. */
const MESSAGE =
  'The test cluster cannot start, because fake timers have stopped its clock. Use vi.useFakeTimers({ shouldAdvanceTime: true }) or jest.useFakeTimers({ advanceTimers: true }), or start the cluster before you install them.';

interface Globals {
  readonly setTimeout: object;
  readonly AbortSignal: { timeout(delayMs: number): AbortSignal };
}

/** Warns on the console if the clock stands still in real time. Returns a function that cancels the warning. */
export function warnOfFakeTimers(clock: Clock): () => void {
  const globals = globalThis as unknown as Globals;
  // Vitest and Jest use @sinonjs/fake-timers, which gives its functions a `clock`, and leaves `AbortSignal.timeout` real.
  if (!isSystemClock(clock) || !('clock' in globals.setTimeout)) return () => undefined;

  const warn = (): void => logOf()('warn', MESSAGE, { code: 'fake-timers' });
  const cancelWarning = onAbort(globals.AbortSignal.timeout(WARN_AFTER_MS), warn);
  const cancelTimer = clock.wakeAfter(1, cancelWarning);
  return () => {
    cancelWarning();
    cancelTimer();
  };
}
