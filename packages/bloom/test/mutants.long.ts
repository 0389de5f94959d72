/** The mutation tests take about a minute, so they belong to the long run. Each uses the short tests' scale. */
import { mutationTests } from '@dsys/mutation-kit';
import { mutants } from './mutants.ts';

delete process.env['DSYS_SCALE'];
mutationTests(import.meta.url, mutants);
