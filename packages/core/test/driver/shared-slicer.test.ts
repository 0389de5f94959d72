/** The length of the time slices between which calls run. */
import { expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/time/manual-clock.ts';
import { sharedSlicerOf } from '../../src/driver/time/yield.ts';

test.each([
  [0, false, 1],
  [20, false, 5],
  [1_000, false, 10],
  [0, true, 10],
])('after %i ms of other work, with isAwaited %s, a slice takes %i ms', async (otherMs, isAwaited, sliceMs) => {
  const clock = new ManualClock();
  const slicer = sharedSlicerOf(clock, { isAwaited });
  const turn = slicer.turn();
  clock.stall(otherMs);
  await clock.settle();
  await turn;

  clock.stall(sliceMs - 0.5);
  expect(slicer.isDue).toBe(false);
  clock.stall(0.5);
  expect(slicer.isDue).toBe(true);
});

test('a simulated clock chooses each pause, and 0 is none', async () => {
  const pausesMs = [0, 30];
  const clock = Object.assign(new ManualClock(), { readerPacing: { pauseMs: () => pausesMs.shift() } });
  const slicer = sharedSlicerOf(clock, { isAwaited: false });
  expect([slicer.isDue, slicer.isDue]).toEqual([false, true]);

  const endMs = slicer.turn().then(() => clock.now());
  await clock.advanceAsync(100);
  expect(await endMs).toBe(30);
});
