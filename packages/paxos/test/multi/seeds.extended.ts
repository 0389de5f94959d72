/** A few simulation runs. For more, use `seeds.long.ts` or `npm run sim -- multi-paxos`. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { expect, test } from 'vitest';
import { MULTI } from '../seeds.ts';

test.each(MULTI)('%s: logs agree under fault injection', (_name, system, run) => {
  const brief = { ...run, operations: 150, maxUs: 20_000_000, recoveryUs: 2_000_000 };
  const { failure, totals } = runSeeds(system, brief, 1, 2);
  expect(failure).toBeNull();
  expect(totals.acknowledged).toBeGreaterThan(150);
  for (const what of ['a leader is elected', 'the value of an older leader is recovered', 'a promise has two pages'])
    expect(totals.sometimes[what], what).toBeGreaterThan(0);
});
