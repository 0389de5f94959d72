import { testFaultsAt } from './faults.js';

// `changes.test.ts` covers the step moving.
testFaultsAt(['known', 'both', 'moved', 'new', 'cleaning']);
