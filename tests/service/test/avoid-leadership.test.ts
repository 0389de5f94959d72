/** The option reaches each kind of service. Its faults are tested in `tests/cluster/test/distance`. */
import * as paxos from '@dsys/paxos/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { expect, test } from 'vitest';
import { shardedBank } from './sharded-cluster.ts';

test.each([raft, paxos])('a value that is not a boolean is refused (%#)', async ({ testCluster }) => {
  const options = { state: {}, commands: {}, avoidLeadership: 'yes' };
  await expect(testCluster(options)).rejects.toThrow('avoidLeadership must be a boolean');
});

test.each(['Raft', 'Multi-Paxos'])('%s: leadership of a shard returns', { tags: 'extended' }, async (protocol) => {
  const { cluster, run, advance, balances } = await shardedBank({ shards: 1, members: ['n1', 'n2', 'n3'] }, protocol);
  const shard = cluster.shard(0);
  const distant = await run(shard.restart('n3', { avoidLeadership: true }));
  await advance(1_000);
  if (distant.leader !== 'n3') await run(shard.member(distant.leader!).node.transferLeadership('n3'));
  await advance(14_000);
  expect(distant.leader).toBe('n3');

  await advance(6_000);
  expect(['n1', 'n2']).toContain(distant.leader);
  expect(await balances()).toEqual([100, 0]);
});
