import v8 from 'node:v8';
import { expect, onTestFinished, test, vi } from 'vitest';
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

test('the heap has room again once the runtime has raised its limit, as Bun does', () => {
  const statistics = vi.spyOn(v8, 'getHeapStatistics');
  onTestFinished(() => statistics.mockRestore());
  const hasRoomWith = (heap_size_limit: number) => {
    statistics.mockReturnValue({ used_heap_size: 900, heap_size_limit } as never);
    return hasHeapRoom(() => 0);
  };
  expect([hasRoomWith(1_000), hasRoomWith(2_000)]).toEqual([false, true]);
});

test('a heap with room is checked once, without a collection', () => {
  const neededBytes = vi.fn(() => 0);
  expect([hasHeapRoom(neededBytes), neededBytes.mock.calls.length]).toEqual([true, 1]);
});

test('a runtime that reports no limit always has room', () => {
  const statistics = vi.spyOn(v8, 'getHeapStatistics');
  onTestFinished(() => statistics.mockRestore());
  statistics.mockReturnValue({ used_heap_size: 900, heap_size_limit: 0 } as never);
  expect([heapLimitBytes(), hasHeapRoom(() => 1)]).toEqual([null, true]);
});

test('a change of NODE_OPTIONS for child processes does not lower the limit', () => {
  const limitBytes = heapLimitBytes();
  vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=16');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(heapLimitBytes()).toBe(limitBytes);
});
