/**
 * Checks that every mutant names an existing regression test. `mutants.long.ts` runs the mutants, and the `tidy` check
 * verifies that their patches apply.
 */
import { checkRows } from '@dsys/mutation-kit';
import { rows } from './mutants.js';

checkRows(import.meta.url, rows);
