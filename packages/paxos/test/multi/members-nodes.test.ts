/** Reconfiguration of running `MultiPaxosNode` clusters. */
import { afterEach, expect, test } from 'vitest';
import { bytesOf, Cluster } from './running.ts';

let cluster = new Cluster();
afterEach(async () => {
  await cluster.close();
  cluster = new Cluster();
});

test('a retrying client is always served while all three nodes are replaced one by one', async () => {
  await cluster.all({ snapshotAfterBytes: 500 });
  const said: string[] = [];
  let isOver = false;
  const client = (async () => {
    const opened = await (await cluster.leader()).openSession();
    if (opened.outcome !== 'opened') throw new Error(opened.outcome);
    const { session } = opened;
    while (!isOver) {
      const word = `${said.length}`;
      const { bytes } = session.command(bytesOf(word));
      for (let outcome = ''; outcome !== 'applied';) {
        await new Promise((resolve) => setImmediate(resolve));
        const leader = [...cluster.nodes.values()].find((node) => node.status().role === 'leader');
        if (leader !== undefined)
          ({ outcome } = await leader.propose(bytes, { session }).catch(() => ({ outcome: 'closed' })));
      }
      said.push(word);
    }
  })();
  let members = ['n1', 'n2', 'n3'];
  for (const [old, fresh] of [
    ['n1', 'n4'],
    ['n2', 'n5'],
    ['n3', 'n6'],
  ] as const) {
    await cluster.start('join', fresh, { snapshotAfterBytes: 500 });
    members = [...members.filter((id) => id !== old), fresh];
    await cluster.change(members);
    await cluster.stop(cluster.nodes.get(old)!);
  }
  const count = said.length;
  await cluster.until(() => said.length > count + 10, 'more answers');
  isOver = true;
  await cluster.during(client);
  const leader = await cluster.leader();
  expect(leader.status().members?.voters.map(({ id }) => id)).toEqual(['n4', 'n5', 'n6']);
  await cluster.until(
    () => members.every((id) => cluster.diaries.get(id)!.lines.length >= said.length),
    'the last word',
  );
  for (const id of members) expect(cluster.diaries.get(id)!.lines).toEqual(said);
});

test('P14: a replacement disk votes once the configuration lists its incarnation', async () => {
  await cluster.all();
  const lost = await cluster.follower();
  await cluster.stop(lost);
  cluster.disks.delete(lost.id);
  await cluster.start('join', lost.id, { incarnation: 2 });
  await cluster.change(cluster.ids, { [lost.id]: 2 });
  const leader = await cluster.leader();
  const other = cluster.ids.find((id) => id !== leader.id && id !== lost.id)!;
  await cluster.stop(cluster.nodes.get(other)!);
  expect(await cluster.during(leader.propose(bytesOf('a')))).toMatchObject({ outcome: 'applied' });
  await cluster.until(() => cluster.diaries.get(lost.id)!.lines.length === 1, 'the command');
});

test('the new members work without the old ones, even after all of them restart', async () => {
  await cluster.all({ reconfigurationDelaySlots: 50 });
  for (const id of ['n4', 'n5', 'n6']) await cluster.start('join', id);
  await cluster.change(['n4', 'n5', 'n6']);
  for (const node of [...cluster.nodes.values()]) await cluster.stop(node);
  for (const id of ['n4', 'n5', 'n6']) await cluster.start('restart', id);
  const leader = await cluster.leader();
  expect(await cluster.during(leader.propose(bytesOf('a')))).toMatchObject({ outcome: 'applied' });
});

test('a change reports an unreachable new member and leaves the membership unchanged', async () => {
  await cluster.all({ electionTimeoutMs: { min: 30, max: 40 } });
  const leader = await cluster.leader();
  const voters = ['n1', 'n2', 'n3', 'n9'].map((id) => ({ id, incarnation: 1, address: id }));
  expect(await cluster.during(leader.changeMembers({ voters, learners: [] }))).toMatchObject({
    outcome: 'not-caught-up',
    members: ['n9'],
  });
  expect(leader.status().members?.voters).toHaveLength(3);
});

test('invalid members are rejected with a reason', async () => {
  await cluster.all({ members: cluster.ids.map((id) => ({ id })) });
  const leader = await cluster.leader();
  const member = (id: string, address = id) => ({ id, incarnation: 1, address });
  const refusals: [target: unknown, reason: string, text: RegExp][] = [
    [null, 'bad-member', /voters must be an array/],
    [{ voters: [], learners: [] }, 'bad-member', /voters must be at least one node/],
    [
      { voters: [member('n1'), member('n1')], learners: [] },
      'bad-member',
      /voters must be a list that has each node once/,
    ],
    [{ voters: [member('n1')], learners: [member('n1')] }, 'bad-member', /learners must be disjoint from voters/],
    [{ voters: [{ id: 'n1', incarnation: 0, address: '' }], learners: [] }, 'bad-member', /incarnation must be/],
    [{ voters: [member('n1', 'x'.repeat(1_000))], learners: [] }, 'bad-member', /address must be/],
    [{ voters: [member('n1'), member('n2')], learners: [] }, 'no-address', /n3 has no address/],
  ];
  for (const [target, reason, text] of refusals)
    expect(await cluster.during(leader.changeMembers(target as never)), reason).toEqual({
      outcome: 'refused',
      reason,
      message: expect.stringMatching(text),
    });
  expect(await cluster.during(leader.cancelChange())).toMatchObject({ outcome: 'refused', reason: 'no-change' });
  const follower = await cluster.follower();
  expect(await cluster.during(follower.cancelChange())).toEqual({ outcome: 'not-leader', hint: leader.id });
});

test('P15: a node with a corrupted log catches up and votes again', async () => {
  await cluster.all();
  const hurt = await cluster.follower();
  await cluster.during((await cluster.leader()).propose(bytesOf('a')));
  await cluster.stop(hurt);
  cluster.disks.get(hurt.id)!.damage(1);
  const back = await cluster.start('restart', hurt.id);
  expect(back.health()).toMatchObject({ live: true, ready: false });
  await cluster.until(() => back.health().ready, 'readiness');
  const leader = await cluster.leader();
  const other = [...cluster.nodes.values()].find((node) => node !== leader && node !== back)!;
  await cluster.stop(other);
  expect(await cluster.during(leader.propose(bytesOf('b')))).toMatchObject({ outcome: 'applied' });
  await cluster.until(() => cluster.diaries.get(hurt.id)!.lines.length === 2, 'both words');
});
