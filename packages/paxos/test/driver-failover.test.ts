/** The leader-down hint, as a service passes it between nodes. */
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from './multi/running.ts';

test('followers that get the hint elect a leader before their election timeout', async () => {
  const cluster = new Cluster();
  onTestFinished(() => cluster.close());
  await cluster.all({ electionTimeoutMs: { min: 400, max: 500 }, heartbeatMs: 50 });
  const leader = await cluster.leader();
  await cluster.during(leader.read());
  const epoch = leader.leaseFreeEpoch()!;
  await cluster.stop(leader);
  const stoppedMs = cluster.clock.now();
  for (const follower of cluster.nodes.values()) follower.hintLeaderDown(leader.id, epoch);
  await cluster.leader();
  expect(cluster.clock.now() - stoppedMs).toBeLessThan(200);
});
