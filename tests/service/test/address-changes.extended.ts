/** Address changes over TCP on loopback, while a voter is down. */
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { expect, test } from 'vitest';
import { setup } from './tcp-cluster.ts';

test.each([
  ['Raft', raft.replicate],
  ['Multi-Paxos', paxos.replicate],
])('on %s, a wrong address stops no calls and can be corrected, and a member can move', async (_name, replicate) => {
  const { members, spare, start, startAll } = await setup(undefined, replicate);
  const [n1, n2, n3] = await startAll();
  await n3.close();

  for (const id of ['n1', 'n2']) {
    await n1.members.update(id, spare[0]);
    for (const db of [n1, n2]) await db.call.add(1);
    await n1.members.update(id, members[id]);
  }

  await n1.members.update('n2', spare[1]);
  await n2.close();
  const moved = await start('n2', { members: { ...members, n2: spare[1] } });
  expect([await n1.call.add(1), await moved.call.add(1)]).toEqual([5, 6]);
});

test.each([
  ['Raft', raft.replicate],
  ['Multi-Paxos', paxos.replicate],
])(
  'on %s, moved members that restart with outdated lists use the addresses in their logs',
  async (_name, replicate) => {
    const { members, spare, start, startAll } = await setup(undefined, replicate);
    const moved = { n2: spare[0], n3: spare[1] };
    const restart = (id: string) => start(id, { members: { ...members, [id]: moved[id] } });
    const dbs = await startAll();
    for (const [i, id] of [
      [1, 'n2'],
      [2, 'n3'],
    ] as const) {
      await dbs[0].members.update(id, moved[id]);
      await dbs[i].close();
      dbs[i] = await restart(id);
    }
    for (const db of dbs) await db.call.add(1);
    await Promise.all(dbs.map((db) => db.close()));

    const [n2] = await Promise.all(['n2', 'n3'].map(restart));
    expect(await n2.call.add(1)).toBe(4);
  },
  120_000,
);

test('a removed member whose list has only outdated addresses learns of its removal', async () => {
  const { members, spare, start, startAll } = await setup();
  const current = { ...members };
  const dbs = await startAll();
  for (const [i, id] of ['n1', 'n2'].entries()) {
    current[id] = spare[i];
    await dbs[2].members.update(id, current[id]);
    await dbs[i].close();
    dbs[i] = await start(id, { members: { ...current } });
  }
  await dbs[2].call.add(1);
  await dbs[2].close();
  await dbs[0].members.remove('n3');

  await expect(start('n3')).rejects.toMatchObject({ code: 'removed' });
}, 120_000);
