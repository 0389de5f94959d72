/** Checks that each mutant names a regression test in the suite. `mutants.long.ts` runs the mutants. */
import { checkRows } from '@dsys/mutation-kit';
import { rows } from './mutants.js';

checkRows(import.meta.url, rows);
