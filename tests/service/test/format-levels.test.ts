/** The negotiation of a level above the floor. The members' floor is lowered, so that there is such a level. */
import { FormatRange, FORMAT_LEVEL as NEXT } from '@dsys/core/service/internal';
import { describe, expect, test } from 'vitest';
import { holdLevel } from './old-level.ts';
import { gate, PROTOCOL_NAMES, RequestFailed, type Scenario, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

const FLOOR = NEXT - 1;
const HELD = { maxFormatLevel: new FormatRange(FLOOR) };
const UNHELD = { maxFormatLevel: new FormatRange(FLOOR, NEXT) };
const AT_FLOOR = IDS.map(() => FLOOR);
/** Longer than the pause between two rounds. */
const ROUND_MS = 2_500;

const levels = (s: Scenario, ids = IDS) => ids.map((id) => s.member(id).status().formatLevel.active);
const waitingFor = (s: Scenario) => s.member(s.leader()).status().formatLevel.waitingFor;
const raised = (s: Scenario, ids = IDS) => s.until(() => levels(s, ids).every((level) => level === NEXT));
const warnings = (s: Scenario, id: string) => s.health(id).warnings.filter(({ code }) => code.startsWith('format'));

/** Makes these members answer the leader's question as a release that supports only the floor. */
const actAsOlderRelease = (s: Scenario, ...ids: string[]): void => holdLevel(s, ids, FLOOR, FLOOR);

describe.each(PROTOCOL_NAMES)('format levels on %s', (protocol) => {
  /** Starts a cluster at the floor, in which the follower `old` acts as an older release. */
  async function mixedCluster() {
    const s = await scenario(protocol, { ...UNHELD, isStarted: false });
    actAsOlderRelease(s, ...IDS);
    await s.run(Promise.all(IDS.map((id) => s.start(id))));
    const [old, other] = s.followers() as [string, string];
    actAsOlderRelease(s, old);
    return { s, old, other };
  }

  test('a new cluster rises to the newest level, which survives a snapshot and reaches an emptied disk', async () => {
    const s = await scenario(protocol, { ...UNHELD, nodeOptions: { keepBytes: 0 } });
    await raised(s);
    for (const id of IDS) s.member(id).node.takeSnapshot();
    await s.advance(200);
    expect(s.logs.filter((line) => line.includes(`"formatLevel":${NEXT}`))).toHaveLength(1);
    await s.run(s.start('n1', HELD));
    await s.wipe('n2');
    await s.run(s.start('n2', HELD));
    expect(levels(s)).toEqual(IDS.map(() => NEXT));
    expect(s.member('n3').status().formatLevel).toEqual({
      active: NEXT,
      supported: NEXT,
      max: NEXT,
      waitingFor: [],
    });
    expect(warnings(s, 'n3')).toEqual([]);
    expect(warnings(s, 'n1')).toMatchObject([{ code: 'format-level-exceeded' }]);
  });

  test('maxFormatLevel on any one member holds the level back, until the option is removed', async () => {
    const s = await scenario(protocol, HELD);
    await s.advance(500);
    const asked: string[] = [];
    s.faults.intercept = ({ type, from }, deliver) => {
      if (type === 'level') asked.push(from);
      return deliver();
    };
    const holder = s.leader();
    for (const id of s.followers()) await s.run(s.start(id, UNHELD));
    await s.advance(500);
    expect([levels(s), asked]).toEqual([AT_FLOOR, []]);
    await s.run(s.member(holder).node.transferLeadership(s.followers()[0]!));
    await s.advance(500);
    expect(levels(s)).toEqual(AT_FLOOR);
    expect(waitingFor(s)).toEqual([{ id: holder, reason: 'is starting, or sets maxFormatLevel' }]);
    expect(warnings(s, holder)).toEqual([]);
    await s.run(s.start(holder, UNHELD));
    await raised(s);
  });

  test.each(['leader', 'follower'])(
    'the level rises only to the lowest limit, which is that of the %s',
    async (role) => {
      const s = await scenario(protocol, { maxFormatLevel: new FormatRange(FLOOR - 1) });
      const [limited, other, last] = IDS as [string, string, string];
      await s.run(s.start(limited, { maxFormatLevel: new FormatRange(FLOOR - 1, FLOOR) }));
      const unlimited = { maxFormatLevel: new FormatRange(FLOOR - 1, NEXT) };
      await s.run(s.start(other, unlimited));
      const leader = role === 'leader' ? limited : other;
      if (s.leader() !== leader) await s.run(s.member(s.leader()).node.transferLeadership(leader));

      await s.run(s.start(last, unlimited));
      await s.advance(2 * ROUND_MS);
      expect([s.leader(), levels(s)]).toEqual([leader, AT_FLOOR]);
    },
  );

  test('a member of an older release holds the level back, and the leader warns after ten minutes', async () => {
    const { s, old } = await mixedCluster();
    const leader = s.leader();
    const { lastIndex } = s.member(leader).node.status();
    await s.advance(ROUND_MS);
    expect(s.member(leader).node.status().lastIndex).toBe(lastIndex);
    expect(waitingFor(s)).toEqual([{ id: old, reason: 'runs an older release' }]);
    expect(warnings(s, leader)).toEqual([]);
    s.clock.stall(600_000);
    expect(warnings(s, leader)).toEqual([
      { code: 'format-level-pending', detail: expect.stringContaining(`${old} runs an older release`) },
    ]);
    expect(warnings(s, old)).toEqual([]);
  });

  test('a member that has announced the newest level and then stops can return with an older release', async () => {
    const { s, other } = await mixedCluster();
    await s.advance(500);
    await s.run(s.crash(other));
    actAsOlderRelease(s);
    await s.advance(ROUND_MS);
    expect(waitingFor(s)).toEqual([{ id: other, reason: 'does not respond' }]);
    actAsOlderRelease(s, other);
    await s.run(s.start(other));
    await s.advance(ROUND_MS);
    expect(levels(s)).toEqual(AT_FLOOR);
  });

  test('a member that has not finished its start announces only the floor', async () => {
    const { s, old } = await mixedCluster();
    s.isolate(old);
    s.startInBackground(old);
    await s.advance(100);
    actAsOlderRelease(s);
    await s.advance(ROUND_MS);
    expect(waitingFor(s)).toMatchObject([{ id: old, reason: expect.stringContaining('is starting') }]);
  });

  test('an announcement from another disk does not count', async () => {
    const { s, old } = await mixedCluster();
    s.faults.intercept = async ({ type, to }, deliver) => ({
      ...(await deliver()),
      ...(type === 'level' && to === old && { diskId: 'another' }),
    });
    await s.advance(ROUND_MS);
    expect(waitingFor(s)).toEqual([{ id: old, reason: 'has not joined with its present disk' }]);
  });

  test('at the floor, an older release can replace a disk, and holds the level back', async () => {
    const { s, old } = await mixedCluster();
    await s.wipe(old);
    await s.run(s.start(old));
    await s.advance(ROUND_MS);
    expect(levels(s)).toEqual(AT_FLOOR);
  });

  test('an invitation during a round cancels the raise, and holds the level back until it is withdrawn', async () => {
    const { s, old } = await mixedCluster();
    const reply = gate();
    let isAsked = false;
    s.faults.intercept = async ({ type, to }, deliver) => {
      if (type !== 'level' || to !== old) return deliver();
      isAsked = true;
      await reply.opened;
      return deliver();
    };
    await s.until(() => isAsked);
    const db = s.member(s.leader());
    await s.run(db.members.add('n4', 'n4'));
    const { lastIndex } = db.node.status();
    reply.open();
    await s.advance(ROUND_MS);
    // Even a raise without effect would stop a member of an older release that joins later.
    expect(db.node.status().lastIndex).toBe(lastIndex);
    expect(waitingFor(s)).toEqual([{ id: 'n4', reason: 'is invited, but has not joined' }]);
    await s.run(db.members.remove('n4'));
    await raised(s);
  });

  test('a leader without a majority appends no raise', async () => {
    const { s } = await mixedCluster();
    const db = s.member(s.leader());
    const { lastIndex } = db.node.status();
    s.isolate(...IDS);
    actAsOlderRelease(s);
    await s.advance(ROUND_MS);
    expect(db.node.status().lastIndex).toBe(lastIndex);
  });

  test('a leader that is cut off while the members announce their level appends no raise', async () => {
    const { s } = await mixedCluster();
    const { node } = s.member(s.leader());
    let lastIndex = 0;
    s.faults.intercept = ({ type }, deliver) => {
      if (type !== 'level') return deliver();
      s.isolate(...IDS);
      lastIndex ||= node.status().lastIndex;
      return deliver();
    };
    await s.until(() => lastIndex > 0);
    await s.advance(100);
    expect(node.status().lastIndex).toBe(lastIndex);
  });

  test.each(['n4', 'n3'])('after a raise, the empty disk of %s is admitted only after an upgrade', async (id) => {
    const s = await scenario(protocol, UNHELD);
    await raised(s);
    if (id === 'n4') await s.run(s.member('n1').members.add(id, id));
    else await s.wipe(id);
    actAsOlderRelease(s, id);
    const node = s.startInBackground(id);
    const problem = `the cluster uses format level ${NEXT}, but "${id}" runs an older release. Upgrade "${id}"`;
    await s.until(() => s.logs.some((line) => line.startsWith('waiting for') && line.includes(problem)));
    await s.advance(500);
    expect(node.isReady).toBe(false);
    expect(s.logs.filter((line) => line.startsWith(`refused a node: ${problem}`))).toHaveLength(1);
    actAsOlderRelease(s);
    expect((await s.run(node.started)).status().formatLevel.active).toBe(NEXT);
  });

  test.each([
    ['does not answer', null, 'the leader cannot reach "n2" at n2'],
    ['is not the process that answers', { diskId: 'another' }, 'the leader cannot reach "n2" at n2'],
    ['supports only an earlier level', { supported: FLOOR }, '"n2" runs an older release'],
  ])('after a raise, a new node is not admitted if it %s', async (_, change, problem) => {
    const s = await scenario(protocol, { ...UNHELD, ids: ['n1'] });
    await raised(s, ['n1']);
    await s.run(s.member('n1').members.add('n2', 'n2'));
    s.faults.intercept = async ({ type }, deliver) => {
      if (type !== 'level') return deliver();
      if (change === null) throw new RequestFailed('unreachable', 'connection refused');
      return { ...(await deliver()), ...change };
    };
    s.startInBackground('n2');
    await s.advance(300);
    expect(s.health('n2').reasons[0]!.detail).toContain(problem);
  });
});
