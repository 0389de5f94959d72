import { expect, test } from 'vitest';
import { failure, virtualCluster } from './cluster.ts';

test('a new node that lists itself waits for members.add, also after a restart', async () => {
  const { cluster, member, run, advance, logs, isPendingAfter, states } = await virtualCluster();
  const events: string[] = [];
  member('n2').on('members', (members) => events.push(members.at(-1)!.state));
  await run(member('n1').put('k', 1));
  expect(await isPendingAfter(2_500, cluster.restart('n4'))).toBe(true);
  expect(logs.join('\n')).toContain('waiting for a member to call members.add("n4", "n4")');
  const starting = cluster.restart('n4');
  expect(await isPendingAfter(500, starting)).toBe(true);
  await run(member('n1').members.add('n4', 'n4'));
  expect(await run((await run(starting)).get('k'))).toBe(1);
  await advance(2_000);
  expect(await states()).toBe('n1 active, n2 active, n3 active, n4 active');
  expect(events).toEqual(['joining', 'active']);
  for (const id of ['n4', 'n1']) {
    await run(cluster.restart(id));
    await run(cluster.wipe(id));
    await run(cluster.restart(id));
    await advance(1_100);
    expect(await run((await run(cluster.restart(id))).get('k'))).toBe(1);
  }
});

test('a single member grows when nodes are added before they start', async () => {
  const { cluster, member, run, states } = await virtualCluster({ members: ['n1'] });
  await run(member('n1').put('k', 1));
  await run(member('n1').members.add('n2', 'n2'));
  expect(await states()).toBe('n1 active, n2 joining');
  await expect(run(member('n1').members.add('n3', 'n3', { timeoutMs: 225 }))).rejects.toMatchObject(
    failure('NotApplied', 'timeout', 'A change is waiting for n2'),
  );
  await run(cluster.restart('n2'));
  await run(member('n2').members.add('n3', 'n3'));
  expect(await run((await run(cluster.restart('n3'))).get('k'))).toBe(1);
});

test('concurrent additions through two members both take effect', async () => {
  const { cluster, member, run, advance, states } = await virtualCluster();
  const adds = [member('n1').members.add('n4', 'n4'), member('n2').members.add('n5', 'n5')];
  await run(Promise.all([...adds, cluster.restart('n4'), cluster.restart('n5')]));
  await advance(2_000);
  expect(await states()).toBe('n1 active, n2 active, n3 active, n4 active, n5 active');
});
