/** Checks that every mutant has a regression test. `mutants.long.ts` runs the mutants. */
import { checkRows } from '@dsys/mutation-kit';
import { rows } from './mutants.js';

checkRows(import.meta.url, rows);
