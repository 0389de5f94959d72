import { expect, test } from 'vitest';
import { WindowedCountMin } from '../src/index.js';

test('when the clock steps back, advanceToAtLeast keeps counting in the newest pane', () => {
  const window = WindowedCountMin.forError({ epsilon: 0.01, delta: 0.01, panes: 3 });
  for (const pane of [10, 11, 10, 2, 11]) {
    window.advanceToAtLeast(pane);
    window.add('a');
  }
  expect([window.newest, window.count('a').estimate, window.count('a', { last: 1 }).estimate]).toEqual([11, 5, 4]);
  expect(() => window.advanceToAtLeast(Number.NaN)).toThrow('pane');
});
