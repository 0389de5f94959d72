/** The removal of a healthy member just after another has crashed. */
import { expect, test } from 'vitest';
import { Status } from '../src/etcd/grpc/index.js';
import { clusterHandlers } from '../src/etcd/server/cluster.js';
import { virtualCluster } from './virtual-cluster.js';

test('MemberRemove names the crashed member before its deadline, and writes continue', async () => {
  const { clock, cluster, leader, a: healthy, b: crashed, finish } = await virtualCluster();
  const { MemberRemove } = clusterHandlers({ member: leader, header: () => ({}) } as never);
  const remove = ({ memberId }) => finish(MemberRemove({ ID: memberId }, { timeoutMs: 3_000 }).catch((error) => error));
  const dead = { memberId: crashed.memberId };
  await finish(cluster.crash(crashed.id));

  const startMs = clock.now();
  const error = await remove(healthy);
  expect(clock.now() - startMs).toBeLessThan(3_000);
  expect(error.status).toBe(Status.UNAVAILABLE);
  expect(error.message).toContain(`etcdserver: request timed out. The removal of "${healthy.id}" is still pending`);
  expect(error.message).toContain(`It is waiting for ${crashed.id}`);
  await finish(leader.put('key', 'after'));

  expect(await remove(dead)).toMatchObject({
    status: Status.FAILED_PRECONDITION,
    message: expect.stringContaining('would leave only 1 voter'),
  });
});
