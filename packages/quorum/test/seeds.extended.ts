/** A few simulation runs of every system, and controls that check that the simulation detects broken stores. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { expect, test } from 'vitest';
import { CONTROLS, SYSTEMS } from './seeds.js';

test.each(SYSTEMS)('%s: all guarantees hold under faults', (_name, system, options) => {
  expect(runSeeds(system, { ...options, operations: 300 }, 10, 4).failure).toBeNull();
});

test.each(CONTROLS)('%s', (_name, system, options, found) => {
  const { failure } = runSeeds(system, { ...options, operations: 300 }, 1, 60);
  expect(failure?.violation.detail).toContain(found);
});
