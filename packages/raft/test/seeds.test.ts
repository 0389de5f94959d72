/** One simulation run per cluster. `npm run sim -- raft` runs any number of seeds. */
import { describe, expect, test } from 'vitest';
import { BRIEF, CLUSTERS, seedsOf } from './seeds.js';

describe('simulation with faults', () => {
  test.each(CLUSTERS)('%s hold all invariants', (_name, system, run) => {
    const { failure, totals } = seedsOf(system, { ...run, ...BRIEF }, 1, 1);
    expect(failure).toBeNull();
    expect(totals.acknowledged).toBeGreaterThan(100);
    expect(totals.sometimes['a leader is elected']).toBeGreaterThan(0);
  });
});
