import { FORMAT_LEVEL } from '@dsys/core/service/internal';
import { describe, expect, test } from 'vitest';
import { PROTOCOL_NAMES, RequestFailed, refusal, type Scenario, scenario } from './scenario.ts';

const tokenFrom = async (s: Scenario, id = 'n1') => (await s.run(s.member(id).call.context()))[0]!;

describe.each(PROTOCOL_NAMES)('this.index after a restore on %s', (protocol) => {
  test('it exceeds all earlier values', async () => {
    const s = await scenario(protocol, { ids: ['n1', 'n2'] });
    const backup = await s.backUp('n1');
    const tokens: number[] = [];
    for (let i = 0; i < 20; i++) tokens.push(await tokenFrom(s));
    expect(tokens.at(-1)).toBe(s.member('n1').node.status().appliedIndex);
    for (const name of ['second', 'third']) {
      await s.run(s.start('n1', await s.restore(backup, name)));
      for (let i = 0; i < 3; i++) tokens.push(await tokenFrom(s));
      await s.advance(20);
    }
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
  });

  test('it is the same in a replay, in a snapshot, on a new member and in the applied event', async () => {
    const s = await scenario(protocol, { ids: ['n1'] });
    const options = await s.restore(await s.backUp('n1'), 'second');
    const applied: number[] = [];
    (await s.run(s.start('n1', options))).on('applied', ({ index }) => applied.push(index));
    const first = await tokenFrom(s);
    expect(applied).toEqual([first]);
    await s.run(s.start('n1', options));
    s.member('n1').node.takeSnapshot();
    await s.advance(100);
    await s.run(s.start('n1', options));
    await s.run(s.member('n1').members.add('n2', 'n2'));
    await s.run(s.start('n2', { name: options.name }));
    const [second, third] = [await tokenFrom(s, 'n1'), await tokenFrom(s, 'n2')];
    expect([second > first, third - second]).toEqual([true, 1]);
    expect(s.logs.filter((line) => line.startsWith('raised this.index'))).toHaveLength(1);
  });

  test('it rises even if the clock is behind the index in the backup', async () => {
    const s = await scenario(protocol, { ids: ['n1'] });
    await s.run(s.start('n1', await s.restore(await s.backUp('n1'), 'second')));
    const backup = await s.backUp('n1');
    for (let i = 0; i < 10; i++) await tokenFrom(s);
    const last = await tokenFrom(s);
    s.faults.wallOffsetMs.n1 = -86_400_000;
    await s.run(s.start('n1', await s.restore(backup, 'third')));
    expect(await tokenFrom(s)).toBeGreaterThan(last);
  });

  test('a restore keeps the format level and the clock epoch', async () => {
    const s = await scenario(protocol, { ids: ['n1'] });
    await s.run(s.member('n1').resetClock());
    const options = await s.restore(await s.backUp('n1'), 'second');
    const db = await s.run(s.start('n1', options));
    expect(db.status()).toMatchObject({ formatLevel: { active: FORMAT_LEVEL }, clockEpoch: 1 });
    expect(await tokenFrom(s)).toBeGreaterThan(1e14);
  });
});

test.each(PROTOCOL_NAMES)(
  'a cluster grows after a restore onto a member that once replaced its disk, on %s',
  async (protocol) => {
    const s = await scenario(protocol);
    await s.wipe('n1');
    await s.run(s.start('n1'));
    await s.run(s.member('n1').call.add(1));
    const options = await s.restore(await s.backUp('n1'), 'second');
    await s.run(s.start('n1', options));
    await s.run(s.member('n1').members.add('n2', 'n2'));
    await s.run(s.start('n2', { name: options.name }));
    expect(await s.run(s.member('n2').call.add(1))).toBe(2);
  },
);

describe.each(PROTOCOL_NAMES)('a backup that was restored on two members of %s', (protocol) => {
  async function restoredTwice() {
    const s = await scenario(protocol, { ids: ['n1'] });
    return { s, options: await s.restore(await s.backUp('n1'), 'second', ['n1', 'n2']) };
  }

  test('the second is refused, also while the first is down, and joins once it is emptied', async () => {
    const { s, options } = await restoredTwice();
    await s.run(s.start('n1', options));
    await expect(s.run(s.start('n2', options))).rejects.toThrow(/found on n1\. Restore only one member/);
    await s.run(s.crash('n1'));
    await expect(s.run(s.start('n2', options))).rejects.toMatchObject({ code: 'wrong-cluster' });
    await s.wipe('n2');
    await s.run(s.start('n1', options));
    await s.run(s.member('n1').members.add('n2', 'n2'));
    await s.run(s.start('n2', options));
    expect(await tokenFrom(s, 'n1')).toBeLessThan(await tokenFrom(s, 'n2'));
  });

  test('at most one serves if they start together', async () => {
    const { s, options } = await restoredTwice();
    const starts = await s.run(Promise.allSettled([s.start('n1', options), s.start('n2', options)]));
    expect(starts).toContainEqual({ status: 'rejected', reason: expect.objectContaining({ code: 'wrong-cluster' }) });
  });

  async function startedApart() {
    const { s, options } = await restoredTwice();
    let isApart = true;
    s.faults.intercept = ({ from, to }, deliver) =>
      isApart && [from, to].includes('n1') ? Promise.reject(new RequestFailed('unreachable', 'no route')) : deliver();
    for (const id of ['n1', 'n2']) await s.run(s.start(id, options));
    async function liveAfterMeeting() {
      isApart = false;
      await s.advance(3_000);
      return ['n1', 'n2'].filter((id) => s.health(id).ready);
    }
    return { s, options, liveAfterMeeting };
  }

  test('if they meet later, the higher ID stops, and its data can still be read', async () => {
    const { s, options, liveAfterMeeting } = await startedApart();
    await s.run(s.member('n2').call.add(7));
    expect(await liveAfterMeeting()).toEqual(['n1']);
    expect(s.logs.join()).toContain('"n1" serves a separate cluster');
    await expect(s.run(s.start('n2', options))).rejects.toMatchObject({ code: 'wrong-cluster' });
    await s.run(s.start('n2', { ...options, members: { n2: 'n2' } }));
    expect(await s.run(s.member('n2').query.count())).toBe(7);
    await expect(s.run(s.start('n1', options))).rejects.toMatchObject({ code: 'wrong-cluster' });
  });

  test('if they meet later, a cluster that has added a member continues', async () => {
    const { s, options, liveAfterMeeting } = await startedApart();
    await s.run(s.member('n2').members.add('n3', 'n3'));
    await s.run(s.start('n3', { ...options, members: { n2: 'n2', n3: 'n3' } }));
    expect(await liveAfterMeeting()).toEqual(['n2']);
  });

  test.each([
    ['a member that has not learned of its removal', {}],
    ['a restored member that is about to be refused', { clusterId: 'other', isReady: false }],
  ])('%s is no second cluster', async (_, differences) => {
    const { s, options } = await restoredTwice();
    await s.run(s.start('n1', options));
    const members = ['n1', 'n2'].map((id) => ({ id, address: id }));
    const view = { type: 'view', clusterId: s.replica('n1').clusterId, lastIndex: 1, members, isReady: true } as const;
    s.faults.intercept = () => ({ ...view, ...differences });
    await s.advance(3_000);
    expect(s.health('n1').ready).toBe(true);
  });

  test('an empty disk that waits to be added is no second cluster', async () => {
    const { s, options } = await restoredTwice();
    await s.wipe('n2');
    const joined = s.start('n2', options);
    await s.advance(200);
    await s.run(s.start('n1', options));
    await s.run(s.member('n1').members.add('n2', 'n2'));
    expect((await s.run(joined)).leader).toBe('n1');
  });
});

test.each(PROTOCOL_NAMES)(
  'a restore on %s dials no old member, and advises no recovery while members join',
  async (protocol) => {
    const s = await scenario(protocol, { ids: ['n1', 'n2'] });
    const { name } = await s.restore(await s.backUp('n1'), 'second');
    const options = { name, members: { n1: 'n1', m2: 'm2' } };
    const restored = await s.run(s.start('n1', options));
    expect([...s.replica('n1').unlistedPeers.transport.peerAddresses().keys()]).not.toContain('n2');

    s.faults.intercept = (request, deliver) => (request.type === 'membership' ? refusal('not-leader') : deliver());
    const joining = s.startInBackground('m2', options);
    await s.advance(300);
    expect(s.health('m2').reasons[0].detail).toMatch(/a leader to admit this empty disk[^.]*$/);

    s.faults.intercept = (_, deliver) => deliver();
    await s.run(Promise.all([restored.members.add('m2', 'm2'), joining.started]));
  },
);
