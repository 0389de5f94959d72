import { expect, test } from 'vitest';
import { hasHeapRoom, heapLimitBytes, usedHeapBytes } from '../../src/driver/configuration/heap.ts';

test('the heap has room up to 80 % of its limit', () => {
  const hasRoomUpTo = (share: number) => hasHeapRoom(() => share * heapLimitBytes()! - usedHeapBytes());
  expect([hasRoomUpTo(0.79), hasRoomUpTo(0.81)]).toEqual([true, false]);
});

test('garbage is collected before a refusal', async () => {
  const garbage = new WeakRef({});
  await new Promise(setImmediate); // A new WeakRef keeps its target until the turn ends.

  const sizes = [Number.POSITIVE_INFINITY, 0];
  expect([hasHeapRoom(() => sizes.shift()!), garbage.deref()]).toEqual([true, undefined]);
});
