/** Multi-Paxos allows shorter addresses than Raft, and a service refuses a longer one before it records it. */
import { describe, expect, test } from 'vitest';
import { RequestFailed, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

const [FITTING, LONG] = [85, 86].map((length) => ':7000'.padStart(length, 'a'));
const refusalOf = (option: string) => `${option} must be at most 85 characters, got 86`;

test.each([
  ['Multi-Paxos', FITTING],
  ['Raft', LONG],
])('a member joins on %s if its address fits', async (protocol, address) => {
  const s = await scenario(protocol);
  await s.run(s.member('n1').members.add('n4', address));
  await s.run(s.start(address, { id: 'n4' }));
  expect((await s.run(s.member('n1').members.list())).at(-1)).toMatchObject({ id: 'n4', address, state: 'voter' });
});

describe('on Multi-Paxos, an address of 86 characters', () => {
  test.each([
    ['add', ['n4', LONG]],
    ['invite', [LONG]],
    ['update', ['n3', LONG]],
  ])('is refused by members.%s, which changes nothing', async (method, args) => {
    const s = await scenario('Multi-Paxos');
    const { members } = s.member('n1');
    await expect(s.run(members[method](...args))).rejects.toThrow(refusalOf('address'));
    expect((await s.run(members.list())).map(({ address }) => address)).toEqual(IDS);
  });

  test('is refused for a new cluster, which starts on the same disks once it is corrected', async () => {
    const s = await scenario('Multi-Paxos', { isStarted: false });
    const members = { n1: 'n1', n2: 'n2', n3: LONG };
    s.startInBackground('n2', { members });
    s.startInBackground(LONG, { id: 'n3', members });
    await expect(s.run(s.start('n1', { members }))).rejects.toThrow(refusalOf('members.n3'));

    await s.run(s.crash(LONG));
    await s.run(Promise.all(IDS.map((id) => s.start(id))));
    expect(await s.run(s.member('n3').call.add(1))).toBe(1);
  });

  test('is refused for a member that replaces its disk, which joins with one character less', async () => {
    const s = await scenario('Multi-Paxos');
    await s.wipe('n3');
    await expect(s.run(s.start(LONG, { id: 'n3' }))).rejects.toThrow(refusalOf('members.n3'));
    await s.run(s.start(FITTING, { id: 'n3' }));
  });

  test('stays allowed as the alias of a new member, also if the reply to its admission is lost', async () => {
    const s = await scenario('Multi-Paxos');
    await s.run(s.member('n1').members.add('n4', 'n4', { learner: true }));
    const isConfigured = () => s.member('n1').node.status().members.learners.length > 0;
    s.faults.intercept = async (_, deliver) => {
      const reply = await deliver();
      if (reply.type === 'member' && !isConfigured()) throw new RequestFailed('lost', 'connection reset');
      return reply;
    };
    const db = await s.run(s.start(LONG, { id: 'n4' }));
    expect(await s.run(db.call.add(1))).toBe(1);
  });

  test('stays allowed in the members option if the cluster uses another address', async () => {
    const s = await scenario('Multi-Paxos');
    const members = { n1: 'n1', n2: 'n2', n3: LONG };
    await s.run(s.start('n3', { members }));
    await s.run(s.member('n1').members.add('n4', 'n4'));
    const db = await s.run(s.start('n4', { members: { ...members, n4: 'n4' } }));
    expect(await s.run(db.call.add(1))).toBe(1);
  });
});
