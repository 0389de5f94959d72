/** Each fault has its regression test in the suite. `mutants.long.ts` runs them all; *tidy* sees that each finds its place. */
import { checkRows } from '@dsys/mutation-kit';
import { rows } from './mutants.js';

checkRows(import.meta.url, rows);
