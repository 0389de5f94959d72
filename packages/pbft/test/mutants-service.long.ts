import { mutationTests } from '@dsys/mutation-kit';
import { serviceMutants } from './mutants-service.js';

mutationTests(import.meta.url, serviceMutants);
