/** One simulation run per cluster. `npm run sim -- raft` runs any number of seeds. */
import { existsSync } from 'node:fs';
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { describe, expect, test } from 'vitest';
import { systems as lasting } from '../../sim/lasting.systems.ts';
import { rows } from '../mutants.ts';
import { BRIEF, CLUSTERS, SYSTEMS } from './seeds.ts';

describe('simulation with faults', () => {
  test.each(CLUSTERS)('%s hold all invariants', { tags: 'extended' }, (_name, system, run) => {
    const { failure, totals } = runSeeds(system, { ...run, ...BRIEF }, 1, 1);
    expect(failure).toBeNull();
    expect(totals.acknowledged).toBeGreaterThan(100);
    expect(totals.sometimes['a leader is elected']).toBeGreaterThan(0);
  });
});

test('every simulation that a mutant names exists', () => {
  const names = new Set(rows.flatMap(({ systems = [] }) => systems));
  const hasFile = (name: string) => existsSync(new URL(`../../sim/${name}.system.ts`, import.meta.url));
  expect([...names].filter((name) => !(name in SYSTEMS || name in lasting) && !hasFile(name))).toEqual([]);
});
