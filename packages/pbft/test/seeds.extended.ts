/** A short randomized simulation. For more seeds, use `seeds.long.ts` or `npm run sim -- pbft-liar`. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { expect, test } from 'vitest';
import { SETTINGS, SYSTEMS } from './seeds.ts';

const SHORT = { operations: 30, maxUs: 5_000_000, recoveryUs: 500_000 };

test('with one Byzantine replica of four, the others agree on one order and make progress', () => {
  const { failure, totals } = runSeeds(SYSTEMS.liar, { ...SETTINGS, ...SHORT }, 3, 2);
  expect(failure).toBeNull();
  expect(totals.sometimes['a slot is executed']).toBeGreaterThan(40);
  expect(totals.sometimes['a view begins']).toBeGreaterThan(0);
});

test('with one Byzantine replica of four, bundles are executed, and no request twice', () => {
  const { failure, totals } = runSeeds(SYSTEMS.bundles, { ...SETTINGS, ...SHORT }, 3, 2);
  expect(failure).toBeNull();
  expect(totals.sometimes['all requests of a bundle are executed']).toBeGreaterThan(0);
});
