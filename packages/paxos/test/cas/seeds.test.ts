/** A few simulation runs. For more, use `seeds.long.ts` or `npm run sim -- cas`. */
import { expect, test } from 'vitest';
import { SYSTEMS, seedsOf } from './seeds.js';

test('registers on three nodes are linearizable under fault injection', () => {
  const [[, system]] = SYSTEMS as [(typeof SYSTEMS)[number]];
  const { failure, totals } = seedsOf(system, { operations: 200, tailUs: 500_000, from: 1, seeds: 2 });
  expect(failure).toBeNull();
  for (const [what, count] of Object.entries(totals.sometimes)) expect(count, what).toBeGreaterThan(0);
});
