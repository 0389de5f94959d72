import { mutationTests } from '@dsys/mutation-kit';
import { driverMutants } from './mutants-driver.js';

mutationTests(import.meta.url, driverMutants);
