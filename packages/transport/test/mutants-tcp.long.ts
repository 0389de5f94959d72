import { mutationTests } from '@dsys/mutation-kit';
import { mutantsOfTcp } from './mutants-tcp.js';

mutationTests(import.meta.url, mutantsOfTcp);
