import { mutationTests } from '@dsys/mutation-kit';
import { mutantsOfNats } from './mutants-nats.js';

mutationTests(import.meta.url, mutantsOfNats);
