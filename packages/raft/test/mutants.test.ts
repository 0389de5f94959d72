/**
 * Checks the mutant definitions. `mutants.long.ts` runs the mutants, and the conventions check verifies that each
 * applies.
 */
import { checkRows } from '@dsys/mutation-kit';
import { expect, test } from 'vitest';
import { rows } from './mutants.js';
import { SYSTEMS } from './seeds.js';

checkRows(import.meta.url, rows);

test('every simulation that a mutant names exists', () => {
  const names = new Set(rows.flatMap(({ systems = [] }) => systems));
  expect([...names].filter((name) => SYSTEMS[name] === undefined)).toEqual([]);
});
