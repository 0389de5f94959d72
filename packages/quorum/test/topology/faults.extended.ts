import { testFaultsAt } from './faults.ts';

// `changes.test.ts` covers the step moving.
testFaultsAt(['known', 'both', 'moved', 'new', 'cleaning']);
