import { testCores, testDrivers } from '@dsys/scenario-kit/log-suite';
import { Harness } from './harness.ts';
import { Cluster } from './running.ts';

testCores({
  start: (options) => new Harness(3, options),
  elect(harness) {
    harness.elect('n1');
    harness.heartbeat('n1');
  },
  electWithoutN3(harness) {
    harness.wake('n1');
    harness.settle(['n1', 'n2']);
    harness.wake('n1');
  },
  leaderDownHint: (harness) => ({ type: 'leaderDown', leader: 'n1', leaseFreeTerm: harness.state('n1').term }),
});

testDrivers(() => new Cluster());
