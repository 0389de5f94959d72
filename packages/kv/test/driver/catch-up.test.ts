/** Watches and reads on a member that has fallen behind. */
import { ManualClock } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { Scheduler } from '../../src/driver/scheduler.ts';
import { WatchHub } from '../../src/driver/watches/watch-hub.ts';
import { bytes, Machine, put, snapshotOf, text } from '../store/harness.ts';
import { track, virtualCluster } from '../virtual-cluster.ts';

test('a watch that is already waiting receives the changes in an installed snapshot', async () => {
  const [follower, leader, clock] = [new Machine(), new Machine(), new ManualClock()];
  const limits = { maxQueueBytes: 1_000, stallTimeoutMs: 1_000 };
  const hub = new WatchHub(follower.store, clock, new Scheduler(clock), limits);
  follower.onChanged = () => hub.update(follower.store);
  const batch = track(hub.open({ key: bytes('a') }).next());
  leader.run(put('a', 'missed'));
  await follower.restore(snapshotOf(leader.store));
  await clock.settle();
  expect(batch.value?.changes.map(({ entry }) => text(entry.value))).toEqual(['missed']);
});

test("a follower's list of a lease's keys includes every completed write", async () => {
  const { cluster, leader, a, finish } = await virtualCluster();
  const { id } = await finish(a.backend.grantLease(60, 0n));
  cluster.partition(a.id);
  await finish(leader.put('k', '', { lease: id }));
  cluster.heal();
  expect((await finish(a.backend.leaseStatus(id, true)))?.keys.map(text)).toEqual(['k']);
});
