import { mutationTests } from '@dsys/mutation-kit';
import { mutants } from './mutants.ts';

mutationTests(import.meta.url, mutants);
