import { mutationTests } from '@dsys/mutation-kit';
import { rows } from './mutants.ts';

mutationTests(import.meta.url, rows);
