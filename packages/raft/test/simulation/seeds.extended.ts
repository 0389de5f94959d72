/** Short runs of the seeds that follow the one in `seeds.test.ts`. `seeds.long.ts` has long runs. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { simulate } from '@dsys/sim';
import { describe, expect, test } from 'vitest';
import { BRIEF, CLUSTERS, SYSTEMS } from './seeds.ts';

describe('simulation with faults', () => {
  test.each(CLUSTERS)('%s hold all invariants, with three more seeds', (_name, system, run) => {
    const { failure, totals } = runSeeds(system, { ...run, ...BRIEF }, 2, 3);
    expect(failure).toBeNull();
    expect(totals.acknowledged).toBeGreaterThan(300);
    expect(totals.sometimes['a leader is elected']).toBeGreaterThan(3);
  });
});

test('the recovery bound of raft-growing-chunks rejects the endless series of snapshots that results if chunks never grow', () => {
  const { system, options } = SYSTEMS['raft-growing-chunks'];
  const run = { ...options, seed: 31000034 };
  const broken = { ...system, options: (...args) => ({ ...system.options(...args), maxChunkBytes: 4 }) };

  expect(simulate(system, run).violation).toBeNull();
  expect(simulate(broken, run).violation?.detail).toMatch(/is behind/);
});
