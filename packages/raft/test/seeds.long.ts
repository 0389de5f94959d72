/** Randomized simulation with many seeds per cluster, including each cluster's coverage assertions. */
import { summaryLines } from '@dsys/sim';
import { simMatchers } from '@dsys/sim/vitest';
import { describe, expect, test } from 'vitest';
import { CLUSTERS, seedsOf } from './seeds.js';

expect.extend(simMatchers);
const SCALE = Number(process.env['DSYS_SCALE'] ?? 1);
const SEEDS = 250 * SCALE;

describe('simulation with faults', () => {
  test.each(CLUSTERS)('%s hold all invariants over many seeds', { timeout: SEEDS * 20_000 }, (name, system, run) => {
    const began = performance.now();
    const result = seedsOf(system, run, 1_000, SEEDS);
    console.log([name, ...summaryLines(result.totals, performance.now() - began)].join('\n'));
    expect(result).toHoldUp();
  });
});
