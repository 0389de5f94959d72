/** A few simulation runs of every system, and controls that check that the simulation detects broken stores. */
import { expect, test } from 'vitest';
import { CONTROLS, SYSTEMS, seedsOf } from './seeds.js';

test.each(SYSTEMS)('%s: all guarantees hold under faults', (_name, system, options) => {
  expect(seedsOf(system, options, { operations: 300, from: 10, seeds: 4 }).failure).toBeNull();
});

test.each(CONTROLS)('%s', (_name, system, options, found) => {
  const { failure } = seedsOf(system, options, { operations: 300, from: 1, seeds: 60 });
  expect(failure?.violation.detail).toContain(found);
});
