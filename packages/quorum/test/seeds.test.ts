/** One simulation run each of two systems. For more, see `seeds.extended.ts` or run `npm run sim -- quorum`. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { expect, test } from 'vitest';
import { SYSTEMS } from './seeds.ts';

const FIRST = SYSTEMS.filter(([name]) => name === 'a store with siblings' || name === 'linearizable keys');

test.each(FIRST)('%s: all guarantees hold under faults', (_name, system, options) => {
  expect(runSeeds(system, { ...options, operations: 60, recoveryUs: 800_000 }, 1, 1).failure).toBeNull();
});
