/** How long the cache of signatures keeps a value. */
import { expect, test } from 'vitest';
import { Recent } from '../../src/driver/recent.ts';

/** With its overhead, an entry counts as 64 KiB. */
const TEXT = new Uint8Array(2 ** 16 - 300);

/** Adds one entry per slot, and returns the first slot that is still cached. */
function oldestAfter(slots: number, checkpointSlots: number): number {
  let slot = 0;
  const recent = new Recent<true>(() => slot - (slot % checkpointSlots));
  for (; slot < slots; slot++) recent.set(`${slot}`, TEXT, true);
  return Array.from({ length: slots }).findIndex((_, each) => recent.get(`${each}`, TEXT));
}

test('a stable checkpoint drops the values from before the previous one', () => {
  expect([40, 41, 60, 61].map((slots) => oldestAfter(slots, 20))).toEqual([0, 20, 20, 40]);
});

test('frequent checkpoints leave at least 1 MiB', () => {
  expect([32, 33].map((slots) => oldestAfter(slots, 2))).toEqual([0, 16]);
});

test('without checkpoints, a generation ends at 32 MiB', () => {
  expect([1_024, 1_025].map((slots) => oldestAfter(slots, 2_000))).toEqual([0, 512]);
});
