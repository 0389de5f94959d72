/** The shared suite on two members. Virtual time advances whenever a test is waiting. */
import { ManualClock } from '@dsys/core/driver';
import { beforeEach, onTestFinished } from 'vitest';
import { Kv } from '../../src/api/index.ts';
import { type TestKvCluster, testKvCluster } from '../../src/testing/index.ts';
import { borrow } from '../backends.ts';
import { kvSuite } from '../suite/suite.ts';
import { virtualTime } from '../virtual-cluster.ts';

/** The clock then stops, so a test that still waits fails. */
const MAX_TEST_MS = 3_000;

let clock: ManualClock;
let cluster: TestKvCluster;
beforeEach(async () => {
  clock = new ManualClock(Date.parse('2027-01-01'));
  const { finish, until } = virtualTime(clock);
  cluster = await finish(testKvCluster({ clock, members: ['n1', 'n2'] }));
  let endMs = clock.now() + MAX_TEST_MS;
  const advancing = until(() => clock.now() >= endMs);
  onTestFinished(async () => {
    endMs = 0;
    await advancing;
    await finish(cluster.close());
  });
});

kvSuite({
  open: async () => new Kv(borrow(cluster.member('n1').backend), clock),
  openSecond: async () => new Kv(borrow(cluster.member('n2').backend), clock),
  // timing.test.ts covers expiry.
  withExpiry: false,
});
