import { mutationTests } from '@dsys/mutation-kit';
import { serviceMutants } from './mutants-service.ts';

mutationTests(import.meta.url, serviceMutants);
