/** Address changes over TCP on loopback, while a voter is down. */
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { expect, test } from 'vitest';
import { setup } from './tcp-cluster.js';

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
