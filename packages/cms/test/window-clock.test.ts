import { expect, test } from 'vitest';
import { WindowedCountMin } from '../src/index.ts';

test('when the clock steps back, advanceToAtLeast keeps counting in the newest pane', () => {
  const window = WindowedCountMin.forError({ epsilon: 0.01, delta: 0.01, panes: 3 });
  for (const pane of [10, 11, 10, 2, 11]) {
    window.advanceToAtLeast(pane);
    window.add('a');
  }
  expect([window.newest, window.count('a').estimate, window.count('a', { last: 1 }).estimate]).toEqual([11, 5, 4]);
  expect(() => window.advanceToAtLeast(Number.NaN)).toThrow('pane');
});

/** A window of three panes that has counted a key once in the first of these panes, twice in the second, and so on. */
function following(...panes: number[]): WindowedCountMin {
  const window = WindowedCountMin.create({ width: 8, depth: 2, panes: 3 });
  for (const [i, pane] of panes.entries()) {
    window.followClock(pane);
    window.add('a', i + 1);
  }
  return window;
}

test('followClock ignores a step back by one pane', () => {
  expect(following(40, 39).toBytes()).toEqual(following(40, 40).toBytes());
});

test.each([42, 43, 30_000_002])('followClock returns from pane %i with its counts, which expire on time', (wrong) => {
  expect(following(wrong - 2, wrong - 1, wrong, 40).toBytes()).toEqual(following(38, 39, 40, 40).toBytes());
  expect(following(wrong, 40, 43).total).toBe(3);
});

test('followClock drops the panes that would get a negative number', () => {
  expect(WindowedCountMin.fromBytes(following(39, 40, 0).toBytes()).total).toBe(2 + 3);
});
