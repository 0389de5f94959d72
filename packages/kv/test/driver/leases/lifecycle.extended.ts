/** Long leases and many leases on a three-member cluster, in virtual time. */
import { expect, test } from 'vitest';
import { virtualCluster } from '../../virtual-cluster.ts';

const [MINUTE_MS, DAY_MS] = [60_000, 86_400_000];

/** A cluster whose timeouts let time advance in large steps. */
async function slowCluster(stepMs: number) {
  const nodeOptions = { electionTimeoutMs: { min: 3 * stepMs, max: 4 * stepMs }, heartbeatMs: 100 };
  const world = await virtualCluster();
  const { clock, cluster, finish } = world;
  async function skip(ms: number) {
    for (const endMs = clock.now() + ms; clock.now() < endMs; await clock.settle()) {
      clock.stall(Math.min(stepMs, endMs - clock.now()));
      clock.fire();
    }
  }
  async function deploy() {
    for (const id of ['n1', 'n2', 'n3']) {
      await finish(cluster.member(id).close());
      await finish(cluster.restart(id, { nodeOptions }));
    }
    await world.elapse(200);
  }
  await deploy();
  const leader = cluster.member(cluster.member('n1').leader!);
  return { ...world, leader, skip, deploy, status: () => cluster.member('n1').status() };
}

test('a key with a time to live of seven days expires on time despite daily deployments', async () => {
  const { leader, clock, finish, elapse, skip, deploy, status } = await slowCluster(15 * MINUTE_MS);
  const endMs = clock.now() + 7 * DAY_MS;
  const lease = await finish(leader.lease({ ttlSeconds: 7 * 86_400, keepAlive: false }));
  await finish(leader.put('token', '', { lease }));
  await elapse(200);
  for (let day = 0; day < 7; day++) {
    await skip(DAY_MS - 10.5 * MINUTE_MS);
    await deploy();
  }
  await skip(endMs - clock.now());
  expect(status()).toMatchObject({ leases: 1, keys: 2 });
  expect(status().term).toBeGreaterThan(7);
  await elapse(5_000);
  expect(status()).toMatchObject({ leases: 0, keys: 1 });
}, 600_000);

test('100,000 idle leases cost one entry per minute, and expire on time after a deployment', async () => {
  const { leader, clock, finish, elapse, skip, deploy, status } = await slowCluster(MINUTE_MS);
  const firstEndMs = clock.now() + 10 * MINUTE_MS;
  for (let i = 0; i < 100; i++)
    await finish(Promise.all(Array.from({ length: 1_000 }, () => leader.backend.grantLease(600, 0n))));
  const lastEndMs = clock.now() + 10 * MINUTE_MS;
  await elapse(200);
  await skip(2 * MINUTE_MS);
  const before = leader.status().appliedIndex;
  await skip(MINUTE_MS);
  // A hash check adds four entries.
  expect(leader.status().appliedIndex - before).toBeOneOf([1, 2, 3, 4, 5]);
  await skip(20_000);
  await deploy();
  await skip(firstEndMs - clock.now());
  expect(status().leases).toBe(100_000);
  await elapse(lastEndMs - firstEndMs + 5_000);
  expect(status().leases).toBe(0);
}, 600_000);
