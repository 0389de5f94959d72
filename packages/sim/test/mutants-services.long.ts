import { mutationTests } from '@dsys/mutation-kit';
import { mutants } from './mutants-services.ts';

mutationTests(import.meta.url, mutants);
