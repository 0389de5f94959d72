/** An idle member sets few timers, and its sleeping tasks still do their work. */
import { expect, test, vi } from 'vitest';
import { virtualCluster } from '../virtual-cluster.ts';

test('an idle member sets at most 600 timers per minute, also with a lease', async () => {
  const { clock, leader, finish, elapse } = await virtualCluster();
  await finish(leader.put('key', 'value', { ttlSeconds: 3_600 }));
  await elapse(7_000);

  // On average, 200 are for the leader's heartbeats, and 240 for stall detection.
  const wakeAfter = vi.spyOn(clock, 'wakeAfter');
  await elapse(20_000);
  const [members, minutes] = [3, 1 / 3];
  expect(wakeAfter.mock.calls.length / members / minutes).toBeLessThanOrEqual(600);
});

test.each([
  ['the same leader', false],
  ['a new leader', true],
])('without further calls, %s expires a key and compacts the history', async (_, crashes) => {
  const { cluster, leader, a, finish, elapse } = await virtualCluster({ history: { maxAgeMs: 1_000 } });
  await finish(a.put('key', 'value', { ttlSeconds: 8 }));
  await elapse(7_000); // The last state check has ended by then.
  if (crashes) await finish(cluster.crash(leader.id));
  await elapse(crashes ? 11_000 : 2_500);

  const { leases, revision, compactRevision } = a.backend.status();
  expect({ leases, compactRevision }).toEqual({ leases: 0, compactRevision: revision });
});
