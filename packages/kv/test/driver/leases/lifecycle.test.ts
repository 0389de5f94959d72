/** The remaining time of a lease through the life cycle of a cluster, in virtual time. */
import { seededRandom } from '@dsys/core';
import { openBackup, recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import type { KvMember } from '../../../src/index.ts';
import { openKvIn, type TestKvClusterOptions } from '../../../src/testing/index.ts';
import { virtualCluster } from '../../virtual-cluster.ts';

const IDS = ['n1', 'n2', 'n3'];

/** A cluster with a lease of 12 s that has gone without renewal for the given time. */
async function setUp(idleMs: number, options: TestKvClusterOptions = {}) {
  const world = await virtualCluster(options);
  const { id } = await world.finish(world.a.backend.grantLease(12, 0n));
  await world.elapse(idleMs);
  const remainingOn = async (member: KvMember) =>
    (await world.finish(member.backend.leaseStatus(id, false)))?.remainingSeconds;
  return { ...world, id, remainingOn };
}

test.each<[string, (leader: KvMember, other: KvMember) => Promise<unknown>]>([
  ['closes', (leader) => leader.close()],
  ['transfers leadership', (leader, other) => leader.transferLeadership(other.id)],
  ['is removed', (leader, other) => other.members.remove(leader.id)],
])('a lease keeps its remaining time when the leader %s', async (_, handOver) => {
  const { leader, a, finish, remainingOn } = await setUp(3_400);
  await finish(handOver(leader, a));
  expect(await remainingOn(a)).toBe(8);
  expect(a.leader).not.toBe(leader.id);
});

test.each(['log', 'snapshot'])('a checkpoint in the %s survives a power failure of all members', async (where) => {
  const { cluster, clock, finish, elapse, remainingOn } = await setUp(7_000);
  if (where === 'snapshot')
    for (const id of IDS) for await (const _ of await finish(cluster.member(id).backup())) break;
  await finish(Promise.all(IDS.map((id) => cluster.crash(id))));
  clock.stall(3_600_000);
  const [member] = await finish(Promise.all(IDS.map((id) => cluster.restart(id))));
  await elapse(500);
  expect(await remainingOn(member!)).toBe(5);
});

test('a renewal after a checkpoint holds when the leader crashes at once', async () => {
  const { cluster, leader, a, id, finish, remainingOn } = await setUp(7_000);
  await finish(a.backend.renewLease(id).then(() => cluster.crash(leader.id)));
  expect(await remainingOn(a)).toBeGreaterThanOrEqual(11);
});

test('a leader without a majority closes after one attempt at a checkpoint', async () => {
  const { cluster, clock, leader, finish } = await setUp(1_500);
  cluster.partition(leader.id);
  const startMs = clock.now();
  await finish(leader.close());
  expect(clock.now() - startMs).toBeLessThan(2_500);
});

test('a restored cluster discards the checkpoints in its backup, and agrees with its next member', async () => {
  const { a, clock, finish, elapse, remainingOn } = await setUp(7_000);
  const { records, bytes } = await openBackup(await finish(a.backup()));
  const member = { id: 'n1', incarnation: 1, address: 'n1' };
  const disk = new MemoryDisk();
  const storage = openMemory(disk);
  await finish(restoreCluster(storage, recoverFromSurvivor(records, { to: { cluster: 'new' }, member }), bytes));
  await storage.close();
  const network = memoryNetwork();
  const transport = network.join('n1');
  const environment = { id: 'n1', transport, storage: openMemory(disk), clock, random: seededRandom(2) };
  const restored = await finish(openKvIn(environment, { name: 'new', members: ['n1'] }));
  expect(await remainingOn(restored)).toBeGreaterThanOrEqual(11);
  await finish(restored.members.add('n4', 'n4'));
  const second = { ...environment, id: 'n4', transport: network.join('n4'), storage: openMemory() };
  const added = await finish(openKvIn(second, { name: 'new', members: ['n1', 'n4'] }));
  await elapse(6_000);
  const { checksums } = added.backend.parts.replica.registry();
  expect(checksums).toMatchObject([{}, { checksum: checksums[0].checksum }]);
  await finish(Promise.all([restored.close(), added.close()]));
});

test('a leader whose read barrier times out before it steps down does not renew', async () => {
  const nodeOptions = { electionTimeoutMs: { min: 4_000, max: 5_000 } };
  const { cluster, leader, id, finish } = await setUp(0, { nodeOptions });
  cluster.partition(leader.id);
  await expect(finish(leader.backend.renewLease(id, { timeoutMs: 2_500 }))).rejects.toMatchObject({ code: 'timeout' });
});

test('no timer runs while the store still belongs to the cluster of its backup', async () => {
  const { a, finish, elapse } = await virtualCluster();
  await finish(a.backend.setMetadata('cluster-id', 'old'));
  await finish(a.backend.grantLease(1, 0n));
  await elapse(1_500);
  expect(a.status().leases).toBe(1);
});

test('removing a follower causes no checkpoint, so a renewal still bypasses the log', async () => {
  const { leader, a, id, finish } = await setUp(500);
  await finish(leader.members.remove(a.id));
  const { appliedIndex } = leader.status();
  await finish(leader.backend.renewLease(id));
  expect(leader.status().appliedIndex).toBe(appliedIndex);
});

test('a deposed leader keeps running when its checkpoint is refused under its successor', async () => {
  const nodeOptions = { electionTimeoutMs: { min: 300, max: 600 } };
  const { cluster, leader, a, until, elapse, remainingOn } = await setUp(5_900, { nodeOptions });
  cluster.partition(leader.id);
  await until(() => a.leader !== null && a.leader !== leader.id);
  cluster.heal();
  await elapse(500);
  expect(await remainingOn(leader)).toBe(11);
});
