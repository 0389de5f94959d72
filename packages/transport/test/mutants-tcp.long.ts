import { mutationTests } from '@dsys/mutation-kit';
import { mutantsOfTcp } from './mutants-tcp.ts';

mutationTests(import.meta.url, mutantsOfTcp);
