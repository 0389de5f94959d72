import { expect, test } from 'vitest';
import { BatchSizer } from '../../src/driver/state-machine/batch-sizer.ts';
import { ManualClock } from '../../src/driver/time/manual-clock.ts';
import { CallSlicer } from '../../src/driver/time/yield.ts';
import { ApplyQueue } from '../../src/executor/apply-queue.ts';

/** Returns the sizes of the next batches of an endless backlog. */
function sizes(sizer: BatchSizer, batches: number, entryMs: number, fixedMs = 0): number[] {
  return Array.from({ length: batches }, () => {
    sizer.startTurn();
    const entries = Math.min(sizer.maxEntries, 1_024);
    sizer.record(entries, fixedMs + entries * entryMs);
    return entries;
  });
}

test('batches start small, and shrink after one overrun', () => {
  const sizer = new BatchSizer();
  expect(sizes(sizer, 12, 0.001)).toEqual([8, 32, 128, 512, ...Array(8).fill(1_024)]);
  expect(sizes(sizer, 3, 2)).toEqual([1_024, 5, 5]);
});

test('five fast batches undo a pause of the process', () => {
  const sizer = new BatchSizer();
  sizer.record(8, 60_000);
  expect(sizes(sizer, 6, 0)).toEqual([2, 8, 32, 128, 512, 1_024]);
});

test('light traffic does not change the size', () => {
  const sizer = new BatchSizer();
  for (const entries of [0, 1, 1, 2, 2]) sizer.record(entries, 0);
  expect(sizer.maxEntries).toBe(8);
});

test.each([8, 15, 200])(
  'a fixed cost of %i ms does not keep batches small, and is forgotten when it ends',
  (fixedMs) => {
    const sizer = new BatchSizer();
    expect(sizes(sizer, 26, 0.005, fixedMs).at(-1)).toBe(1_024);
    expect(sizes(sizer, 26, 2).at(-1)).toBeLessThanOrEqual(7);
  },
);

test('after eight batches of half a slice, one has a single entry', () => {
  expect(sizes(new BatchSizer(), 10, 0, 5).slice(7)).toEqual([1_024, 1, 1_024]);
});

test('one slow entry is not taken for a fixed cost', () => {
  const sizer = new BatchSizer();
  sizer.record(1, 1_000);
  expect(sizes(sizer, 3, 2)).toEqual([8, 5, 5]);
});

test('a turn gets no further batch after 10 ms', () => {
  const sizer = new BatchSizer();
  sizer.record(1, 9);
  expect(sizer.maxEntries).toBe(8);
  sizer.record(1, 1);
  expect(sizer.maxEntries).toBe(0);
});

test('the apply queue observes the lower of its own limit and that of the batch', () => {
  const queue = new ApplyQueue({ maxEntries: 3, maxBytes: 100 }, 0);
  const entries = [1, 2, 3, 4, 5, 6].map((index) => ({ index, bytes: Uint8Array.of(index) }));
  queue.push({ type: 'entries', index: 7, entries, refs: entries.map(() => null) });
  expect([0, 9, 2, 9].map((limit) => queue.next(limit) && queue.done().index)).toEqual([null, 3, 5, 7]);
});

test('typed commands notice the end of a slice after any call, and continue in the next turn', async () => {
  const clock = new ManualClock();
  let yields = 0;
  const slicer = new CallSlicer(clock, () => yields++);
  slicer.start();
  clock.stall(9);
  expect(slicer.afterCall()).toBeUndefined();
  clock.stall(1);

  const turn = slicer.afterCall();
  expect([yields, clock.turn()]).toEqual([1, 1]);
  await turn;
});

test.each([
  [19, 1],
  [20, 4],
])('after a slice of %i ms, typed commands leave %i turns to the protocol', async (tookMs, expected) => {
  const clock = new ManualClock();
  const slicer = new CallSlicer(clock);
  slicer.start();
  clock.stall(tookMs);
  void slicer.afterCall();

  let turns = 0;
  for (; clock.turn() > 0; turns++) await null;
  expect(turns).toBe(expected);
});
