import { mutationTests } from '@dsys/mutation-kit';
import { driverMutants } from './mutants-driver.ts';

mutationTests(import.meta.url, driverMutants);
