/** A few simulation runs. For more, use `seeds.long.ts` or `npm run sim -- paxos`. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { expect, test } from 'vitest';
import { RUN } from '../sim/cluster.ts';
import { variants } from '../sim/system.ts';
import { SINGLE } from './seeds.ts';

test.each(SINGLE)('%s: each instance decides one value under fault injection', (_name, system, run) => {
  const { failure, totals } = runSeeds(system, { ...run, operations: 150, recoveryUs: 900_000 }, 1, 1);
  expect(failure).toBeNull();
  expect(totals.sometimes['a value is chosen']).toBeGreaterThan(20);
  // With fast rounds, the coordinator can settle every collision before two ballots meet.
  expect(totals.sometimes['a fast round collides'] ?? totals.sometimes['two ballots conflict']).toBeGreaterThan(0);
});

test.each(Object.entries(variants))(
  'the first seed detects the injected bug: %s',
  { tags: 'extended' },
  (_name, system) => {
    expect(runSeeds(system, RUN, 1, 1).failure).not.toBeNull();
  },
);
