import { expect, test } from 'vitest';
import { measureRow } from '../src/measure.ts';
import type { Row, SetUp } from '../src/row.ts';

let nowUs = 0;

/** An operation that waits for a timer, and costs the given processor time. */
const costing =
  (us: (n: number) => number): SetUp =>
  (n, clock) => ({
    async run() {
      await clock.sleep(60_000);
      nowUs += 10_000 * us(n);
    },
  });

test.each<[string, Row['expected'], SetUp, number, number]>([
  ['a constant cost in a flat row', 'flat', costing(() => 1), 1, 3],
  ['a linear cost in a flat row', 'flat', costing((n) => n), 10, 3],
  ['a quadratic cost in a linear row', 'linear', costing((n) => n * n), 100, 30],
  ['a large constant', { atMost: 8, times: 'a simpler call', setUp: costing((n) => n) }, costing((n) => 45 * n), 45, 8],
])('%s gets its factor and its limit', async (_, expected, setUp, factor, maxFactor) => {
  const row = { operation: 'call', quantity: 'items', n: 2, expected, setUp };
  expect(await measureRow(row, () => nowUs)).toEqual({ factor, maxFactor });
});
