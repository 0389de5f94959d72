import { mutationTests } from '@dsys/mutation-kit';
import { mutants } from './mutants.js';

mutationTests(import.meta.url, mutants);
