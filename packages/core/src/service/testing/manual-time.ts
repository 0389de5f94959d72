/**
 * Lets a test cluster work on a `ManualClock`. Turns take no time, so they run automatically, and a test can await a call.
 * A start does take time, so the cluster advances the clock for it. All other time passes only when the test advances it.
 *
 * Both wait for a turn of the real event loop. A test that drives the clock itself never yields to that loop, and so keeps
 * full control.
 */

import { type Clock, systemClock } from '../../driver/time/clock.ts';
import { ManualClock } from '../../driver/time/manual-clock.ts';

const STEP_MS = 5;
/** A start that takes longer is waiting for the test, for example to restart a majority. */
const MAX_START_MS = 30_000;

const pendingStarts = new WeakMap<ManualClock, Set<Promise<unknown>>>();

function realTurn(): Promise<void> {
  const clock = systemClock();
  return new Promise<void>((resolve) => clock.nextTurn(resolve)).then(() => clock.close?.());
}

/** Makes a `ManualClock` run its turns from now on. */
export function runTurnsOf(clock: Clock): void {
  if (!(clock instanceof ManualClock)) return;

  let isScheduled = false;
  clock.onPendingTurn ??= async () => {
    if (isScheduled) return;
    isScheduled = true;
    await realTurn();
    isScheduled = false;
    clock.turn();
  };
  clock.onPendingTurn();
}

/** Advances a `ManualClock` until this start has ended, and so have the earlier ones that it may unblock. */
export function advancingTime<T>(clock: Clock, start: Promise<T>): Promise<T> {
  if (!(clock instanceof ManualClock)) return start;

  const pending = pendingStarts.get(clock) ?? new Set();
  pendingStarts.set(clock, pending.add(start));
  const forget = (): boolean => pending.delete(start);
  start.then(forget, forget);
  void advanceWhile(clock, () => pending.size > 0);
  return start;
}

async function advanceWhile(clock: ManualClock, isStarting: () => boolean): Promise<void> {
  const endMs = clock.now() + MAX_START_MS;
  await realTurn();
  while (isStarting() && clock.now() < endMs) {
    await clock.advanceAsync(STEP_MS);
    await realTurn();
  }
}
