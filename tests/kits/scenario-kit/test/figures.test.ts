import { expect, test } from 'vitest';
import { regressions } from '../src/recovery/figures.ts';

const limits = { writeMs: 100, health: ['expected'] };

test('figures at their limits are accepted', () => {
  expect(regressions(limits, limits)).toEqual([]);
});

test.each([
  [{ writeMs: 101 }, 'writeMs is 101, above 100'],
  [{ writeMs: Number.NaN }, 'writeMs is NaN, above 100'],
  [{ writeMs: undefined }, 'writeMs was not measured'],
  [{ health: ['expected', 'n1 is down'] }, 'health: n1 is down'],
])('%o is a regression', (changes, description) => {
  expect(regressions({ ...limits, ...changes }, limits)).toEqual([description]);
});
