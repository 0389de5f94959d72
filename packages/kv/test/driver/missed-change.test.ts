import { expect, test } from 'vitest';
import { virtualCluster } from '../virtual-cluster.ts';

test('K60: a member that was down during a replacement forms a majority with the new member', async () => {
  const { cluster, leader, a, b, finish } = await virtualCluster();
  await finish(cluster.crash(a.id));
  await finish(leader.members.add('n4', 'n4'));
  await finish(cluster.restart('n4'));
  await finish(leader.members.remove(b.id));
  await finish(leader.put('k', 'v'));
  await finish(cluster.crash(leader.id));
  const restarted = await finish(cluster.restart(a.id));
  expect(await finish(restarted.getText('k'))).toBe('v');
});
