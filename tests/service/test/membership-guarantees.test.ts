/** Changes of the members are complete or absent, and unknown nodes stay outside. */
import { FORMAT_LEVEL } from '@dsys/core/service/internal';
import { describe, expect, test } from 'vitest';
import { decodeReply, encodeRequest } from '../../../packages/core/src/replicated/wire-format.ts';
import { PROTOCOL_NAMES, type Scenario, scenario } from './scenario.ts';

test.each(PROTOCOL_NAMES)('on %s, the next leader completes a change whose caller and leader crashed', async (name) => {
  const s = await scenario(name);
  const [leader, moved] = [s.leader(), s.followers()[0]!];
  const db = s.member(moved);
  const addressOf = () => db.node.status().members!.voters.find(({ id }) => id === moved)!.address;
  const before = addressOf();
  s.member(leader)
    .members.update(moved, 'elsewhere')
    .catch(() => undefined);
  await s.clock.settle();
  await s.run(s.crash(leader));
  expect(addressOf()).toBe(before);
  await s.until(() => addressOf() === 'elsewhere');
});

test('members.remove resolves only once the configuration has changed', async () => {
  const s = await scenario('Raft');
  const db = s.member(s.leader());
  const voters = await s.run(db.members.remove(s.followers()[0]!).then(() => db.node.status().members!.voters));
  expect(voters).toHaveLength(2);
});

describe.each([
  ['only members have', true],
  ['a client could have', false],
])('an unknown node with credentials that %s', (_, isMember) => {
  async function send(s: Scenario, body: object) {
    const request = encodeRequest({ cluster: 'test', to: 'n1', id: 'n7', ...body } as never);
    return decodeReply(await s.run(s.listener('n1')(request, { isClient: false, isMember, names: ['n7'] })));
  }

  test(`is ${isMember ? '' : 'not '}admitted as a peer by a member without a leader`, async () => {
    const s = await scenario('Raft');
    s.isolate('n1');
    await s.until(() => s.member('n1').leader === null);
    const { clusterId, unlistedPeers } = s.replica('n1');
    const members = ['n1', 'n7'].map((id) => ({ id, address: id }));
    await send(s, { type: 'introduce', clusterId, lastIndex: 2 ** 40, members });
    expect(unlistedPeers.list().map(({ id }) => id)).toEqual(isMember ? ['n7'] : []);
  });

  test(`${isMember ? 'can' : 'cannot'} claim the invitation of an address`, async () => {
    const s = await scenario('Raft', { ids: ['n1'] });
    await s.run(s.member('n1').members.invite('n7'));
    const diskId = 'ab'.repeat(12);
    s.faults.intercept = () => ({ type: 'level', diskId, supported: FORMAT_LEVEL, announced: FORMAT_LEVEL });
    const claim = { type: 'membership', address: 'n7', diskId, isEmpty: true, mayReplace: true, waitedMs: 0 };
    expect(await send(s, claim)).toMatchObject(isMember ? { type: 'member' } : { reason: 'not-a-member' });
  });
});

test('a second cluster with the same name and member ID does not disturb the first', async () => {
  const s = await scenario('Raft');
  const id = s.followers()[0]!;
  const second = await s.run(s.start('elsewhere', { id, members: { [id]: 'elsewhere' } }));
  expect(await s.run(Promise.all([s.member(id).call.add(1), second.call.add(10)]))).toEqual([1, 10]);
});
