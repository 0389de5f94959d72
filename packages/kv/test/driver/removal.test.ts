/** The removal of a healthy member just after another has crashed. */
import { expect, test } from 'vitest';
import { Status } from '../../src/etcd/grpc/index.ts';
import { clusterHandlers } from '../../src/etcd/server/cluster.ts';
import { virtualCluster } from '../virtual-cluster.ts';

test('MemberRemove names the crashed member before its deadline, writes continue, and MemberAdd cancels the removal', async () => {
  const { clock, cluster, leader, a: healthy, b: crashed, finish } = await virtualCluster();
  const { MemberAdd, MemberRemove } = clusterHandlers({ member: leader, header: () => ({}), clientUrls: [] } as never);
  const remove = ({ memberId }) => finish(MemberRemove({ ID: memberId }, { timeoutMs: 3_000 }).catch((error) => error));
  await finish(leader.members.update(healthy.id, 'healthy:2380'));
  const add = (isLearner = false) => finish(MemberAdd({ peerURLs: ['http://healthy:2380'], isLearner }, {}));
  const dead = { memberId: crashed.memberId };
  await finish(cluster.crash(crashed.id));

  const startMs = clock.now();
  const error = await remove(healthy);
  expect(clock.now() - startMs).toBeLessThan(3_000);
  expect(error.status).toBe(Status.UNAVAILABLE);
  expect(error.message).toContain(`etcdserver: request timed out. The removal of "${healthy.id}" is still pending`);
  expect(error.message).toContain(`It is waiting for ${crashed.id}`);
  expect(error.message).toMatch(/"Membership changes"\)$/);
  await finish(leader.put('key', 'after'));

  expect(await remove(dead)).toMatchObject({
    status: Status.FAILED_PRECONDITION,
    message: expect.stringContaining('would leave only 1 voter'),
  });

  await expect(add(true)).rejects.toThrow('Peer URLs already exists');
  expect((await add()).member).toMatchObject({ ID: healthy.memberId, name: healthy.id });
  await expect(add()).rejects.toThrow('Peer URLs already exists');
  expect((await remove(dead)).members.map(({ name }) => name)).toEqual([leader.id, healthy.id].sort());
});
