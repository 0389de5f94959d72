/** A few simulation runs. For more, use `seeds.long.ts` or `npm run sim -- cas`. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { expect, test } from 'vitest';
import { CAS } from '../seeds.ts';

test('registers on three nodes are linearizable under fault injection', () => {
  const [[, system, run]] = CAS;
  const { failure, totals } = runSeeds(system, { ...run, operations: 200, recoveryUs: 500_000 }, 1, 2);
  expect(failure).toBeNull();
  for (const [what, count] of Object.entries(totals.sometimes)) expect(count, what).toBeGreaterThan(0);
});
