/** In the long run, since two dozen faults take a minute; each is tried at the scale of a short one. */
import { mutationTests } from '@dsys/mutation-kit';
import { mutants } from './mutants.js';

delete process.env['DSYS_SCALE'];
mutationTests(import.meta.url, mutants);
