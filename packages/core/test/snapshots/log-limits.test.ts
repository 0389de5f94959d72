import v8 from 'node:v8';
import { expect, onTestFinished, test, vi } from 'vitest';
import { defaultSnapshotAfterEntries, ManualClock } from '../../src/driver/index.ts';
import { isSnapshotDue, retentionIndex, type SnapshotHead } from '../../src/snapshots/index.ts';

/** A log of empty commands, which reaches no limit in bytes. */
const log = { bytesBetween: () => 0, keepFrom: () => 0 };
const options = { keepBytes: 1, snapshotAfterBytes: 1, snapshotAfterEntries: 100, snapshotAfterPercent: 50 };
const snapshotOf = (bytes: number) => ({ index: 1_000, bytes }) as SnapshotHead;

test.each([
  [0, 100],
  [100_000, 250],
  [1e9, 400],
])('after a snapshot of %i bytes, the next one is due above %i entries', (bytes, entries) => {
  const isDueAfter = (count: number) => isSnapshotDue(log, snapshotOf(bytes), 1_000 + count, options);
  expect([entries, entries + 1].map(isDueAfter)).toEqual([false, true]);
});

test('a snapshotAfterBytes of null also disables the limit on entries', () => {
  expect(isSnapshotDue(log, null, 1_000, { ...options, snapshotAfterBytes: null })).toBe(false);
});

test.each([
  [0, 0, 50],
  [0, 70, 70],
  [0, 900, 100],
  [20_000, 900, 200],
  [1e9, 900, 500],
])('with a snapshot of %i bytes and a peer that lags by %i entries, %i are retained', (bytes, lag, retained) => {
  const peer = { matchIndex: 1_000 - lag, sending: null };
  expect(retentionIndex(log, snapshotOf(bytes), [peer], options)).toBe(1_000 - retained);
});

test('the default limit on entries follows the heap limit, except on an injected clock', () => {
  const heap = { ...v8.getHeapStatistics(), heap_size_limit: 128 * 2 ** 20 };
  const statistics = vi.spyOn(v8, 'getHeapStatistics').mockReturnValue(heap);
  onTestFinished(() => statistics.mockRestore());
  expect([undefined, new ManualClock()].map(defaultSnapshotAfterEntries)).toEqual([41_944, 250_000]);
});
