import { testCores, testDrivers } from '@dsys/scenario-kit/log-suite';
import { Harness } from './harness.ts';
import { Cluster } from './running.ts';

testCores({
  start: (options) => new Harness(undefined, options),
  elect(harness) {
    harness.elect('n1', ['n2', 'n3']);
    harness.settle();
  },
  electWithoutN3: (harness) => harness.elect('n1', ['n2']),
  leaderDownHint: (harness) => ({ type: 'leaderDown', leaseFreeBallot: harness.state('n1').promised }),
});

testDrivers(() => new Cluster());
