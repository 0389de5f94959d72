/** Binary agreement with more message orders and more Byzantine nodes. */
import { expect, test } from 'vitest';
import { agreedValue } from './agreement-runner.ts';

test.each([
  [4, 1, 1000],
  [7, 2, 300],
  [10, 3, 100],
])('%i nodes with %i traitors agree in %i message orders', (count, traitors, seeds) => {
  const seen = new Set();
  for (let seed = 1; seed <= seeds; seed++) seen.add(agreedValue(count, traitors, seed));
  expect(seen).toEqual(new Set([0, 1]));
});
