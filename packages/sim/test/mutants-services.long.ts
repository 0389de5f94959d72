import { mutationTests } from '@dsys/mutation-kit';
import { mutants } from './mutants-services.js';

mutationTests(import.meta.url, mutants);
