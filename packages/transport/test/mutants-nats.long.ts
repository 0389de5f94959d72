import { mutationTests } from '@dsys/mutation-kit';
import { mutantsOfNats } from './mutants-nats.ts';

mutationTests(import.meta.url, mutantsOfNats);
