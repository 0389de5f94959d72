/** Randomized simulation of each system, with coverage assertions. */
import { summaryLines } from '@dsys/sim';
import { simMatchers } from '@dsys/sim/vitest';
import { expect, test } from 'vitest';
import { SYSTEMS, seedsOf } from './seeds.js';

expect.extend(simMatchers);
const SEEDS = 500 * Number(process.env['DSYS_SCALE'] ?? 1);

test.each(SYSTEMS)('%s: logs agree in many simulation runs', { timeout: SEEDS * 20_000 }, (name, system) => {
  const began = performance.now();
  const result = seedsOf(system, { from: 1_000, seeds: SEEDS });
  console.log([name, ...summaryLines(result.totals, performance.now() - began)].join('\n'));
  expect(result).toHoldUp();
});
