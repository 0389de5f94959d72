/** Each fault has its regression test in the suite. `mutants.long.ts` runs them all; *tidy* sees that each finds its place. */
import { checkRows } from '@dsys/mutation-kit';
import { expect, test } from 'vitest';
import { rows } from './mutants.js';
import { SYSTEMS } from './seeds.js';

checkRows(import.meta.url, rows);

test('the clusters that rows name are there', () => {
  const names = new Set(rows.flatMap(({ systems = [] }) => systems));
  expect([...names].filter((name) => SYSTEMS[name] === undefined)).toEqual([]);
});
