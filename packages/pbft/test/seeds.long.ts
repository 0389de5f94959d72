/** Randomized simulation of each system, with coverage assertions. */
import { summaryLines } from '@dsys/sim';
import { simMatchers } from '@dsys/sim/vitest';
import { expect, test } from 'vitest';
import { variants } from '../sim/pbft-liar.system.js';
import { SYSTEMS, seedsOf } from './seeds.js';

expect.extend(simMatchers);
const SCALE = Number(process.env['DSYS_SCALE'] ?? 1);

test.each([
  ['four replicas that crash', SYSTEMS.plain, 20],
  ['four replicas, one of them Byzantine', SYSTEMS.liar, 40],
  ['seven replicas, two of them Byzantine', SYSTEMS.seven, 5],
])('%s: all invariants hold for many seeds', { timeout: SCALE * 3_600_000 }, (name, system, seeds) => {
  const began = performance.now();
  const result = seedsOf(system, { from: 1_000, seeds: SCALE * seeds });
  console.log([name, ...summaryLines(result.totals, performance.now() - began)].join('\n'));
  expect(result).toHoldUp();
});

test('f + 1 Byzantine replicas fork the ledger for nearly every seed', { timeout: 600_000 }, () => {
  const found = Array.from({ length: 20 }, (_, i) =>
    seedsOf(variants['two-liars']!, { from: 1 + i, seeds: 1, operations: 100, recoveryUs: 500_000 }),
  ).filter(({ failure }) => failure !== null);
  expect(found.length).toBeGreaterThanOrEqual(18);
});
