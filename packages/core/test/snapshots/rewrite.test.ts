import { expect, test } from 'vitest';
import { ApplyQueue } from '../../src/executor/apply-queue.ts';
import { isFailedRead, requestRewrite, supersedesSnapshot } from '../../src/snapshots/index.ts';

const newKeeper = () => ({ snapshot: { name: 'a', index: 5, term: 1, bytes: 2 }, outdated: [], taking: null });

/** Fails a read in every second, and returns the seconds in which a new snapshot was requested. */
function rewrites(keeper, from: number, to: number): number[] {
  const seconds = Array.from({ length: to - from + 1 }, (_, i) => from + i);
  return seconds.filter((second) => requestRewrite(keeper, 'a', second * 1_000));
}

test.each([
  ['an error', {}, true],
  ['a file that is too short', { bytes: new Uint8Array(1) }, true],
  ['a complete file', { bytes: new Uint8Array(2) }, false],
  ['a refusal', { isRefused: true }, false],
  ['an error in a superseded snapshot', { name: 'old' }, false],
])('isFailedRead classifies %s', (_, changes, isFailed) => {
  expect(isFailedRead(newKeeper(), { name: 'a', offset: 0, bytes: null, isLast: true, ...changes })).toBe(isFailed);
});

test('only a failed read of the newest snapshot allows another one at its index', () => {
  const keeper = newKeeper();
  const allowed = () => [4, 5, 6].filter((index) => supersedesSnapshot(keeper, index));
  expect([requestRewrite(keeper, 'old', 0), allowed()]).toEqual([false, [6]]);
  expect([requestRewrite(keeper, 'a', 0), allowed()]).toEqual([true, [5, 6]]);
  keeper.snapshot.name = 'b';
  expect(allowed()).toEqual([6]);
});

test('the backoff doubles up to a minute, and ends two minutes after the latest attempt', () => {
  const keeper = newKeeper();
  expect(rewrites(keeper, 0, 200)).toEqual([0, 1, 3, 7, 15, 31, 63, 123, 183]);
  expect(rewrites(keeper, 303, 307)).toEqual([303, 304, 306]);
});

test('the backoff starts after a slow snapshot has been written', () => {
  const keeper = newKeeper();
  rewrites(keeper, 0, 3);
  keeper.taking = { name: 'b' };
  expect(rewrites(keeper, 4, 300)).toEqual([]);
  keeper.taking = null;
  expect(rewrites(keeper, 301, 305)).toEqual([304]);
});

test('no snapshot is requested while one is being written', () => {
  expect(rewrites({ ...newKeeper(), taking: { name: 'b' } }, 0, 5)).toEqual([]);
});

test('an installation overtakes a snapshot at its index only if that was requested earlier', () => {
  const queue = new ApplyQueue({ maxEntries: 1, maxBytes: 1 }, 5);
  queue.push({ type: 'snapshot', index: 5, name: 'before' });
  queue.install(5, 'received');
  expect([queue.isSuperseded(5, 'before'), queue.isSuperseded(6, 'later')]).toEqual([true, false]);
  queue.push({ type: 'snapshot', index: 5, name: 'after' });
  expect(queue.clone().isSuperseded(5, 'after')).toBe(false);
});
