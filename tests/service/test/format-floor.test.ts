/** A member serves no call below format level 8, and raises a cluster to that level with a majority. */
import { describe, expect, test } from 'vitest';
import { FORMAT_LEVEL, FormatRange, MIN_FORMAT_LEVEL } from '../../../packages/core/src/replicated/format-level.ts';
import { decodeReply, encodeRequest } from '../../../packages/core/src/replicated/wire-format.ts';
import { first, withFee } from './ledger.ts';
import { clusterAtLevel, holdLevel } from './old-level.ts';
import { PAYMENTS } from './payments.ts';
import { PROTOCOL_NAMES, type Scenario, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

const levelAtStart = (s: Scenario, id: string) => s.start(id).then((db) => db.status().formatLevel.active);
const waitOf = (s: Scenario, id: string) => s.health(id).reasons[0]!.detail;

async function send(s: Scenario, to: string, body: object) {
  const request = encodeRequest({ cluster: 'test', to, ...body } as never);
  return decodeReply(await s.run(s.listener(to)(request, { isClient: false, isMember: true, names: null })));
}

describe.each(PROTOCOL_NAMES)('the format floor on %s', (protocol) => {
  test.each([[IDS], [['n1']]])(
    'a new cluster of %j starts at the newest level, without waiting for a timeout',
    async (ids) => {
      const s = await scenario(protocol, { ids, isStarted: false });
      const startMs = s.clock.now();
      expect(await s.run(Promise.all(ids.map((id) => levelAtStart(s, id))))).toEqual(ids.map(() => FORMAT_LEVEL));
      expect(s.clock.now() - startMs).toBeLessThan(s.replica('n1').silenceMs / 2);
      expect(s.logs.filter((line) => line.includes('raised the format level'))).toHaveLength(1);
      // A field with this name would replace the severity in a logger that spreads the fields.
      expect(s.logs.join()).not.toContain('"level":');
    },
  );

  test.each([1, 2, 3, 4, 5, 6, 7])(
    'a log at level %i rises while a member is down, which catches up later',
    async (level) => {
      const s = await clusterAtLevel(protocol, level);
      await s.call('add', 5);
      const startMs = s.clock.now();
      const [db] = await s.upgrade({}, ['n1', 'n2']);
      expect(s.clock.now() - startMs).toBeLessThan(s.replica('n1').silenceMs);
      expect([db!.status().formatLevel.active, await s.run(db!.call.add(1))]).toEqual([MIN_FORMAT_LEVEL, 6]);
      expect(await s.run((await s.run(s.start('n3'))).query.count())).toBe(6);
    },
  );

  /** Starts a cluster at level 7, whose failed command keeps its change to an instance. */
  async function clusterWithKeptChange() {
    const s = await scenario(protocol, { ...PAYMENTS, maxFormatLevel: new FormatRange(7) });
    await expect(s.run(s.member('n1').call.pay('old', 30))).rejects.toThrow('overdrawn');
    return s;
  }

  async function expectOnlyOldChange(s: Scenario, id: string, options: object): Promise<void> {
    const firstCall = s.start(id, { ...options, maxFormatLevel: undefined }).then((db) => db.call.pay('new', 30));
    await expect(s.run(firstCall)).rejects.toThrow('overdrawn');
    expect(await s.run(s.member(id).read((state) => state.paid.ids))).toEqual(['old']);
  }

  test('directories of level 7 replay by its rules, and rise before the first call, with a member down', async () => {
    const s = await clusterWithKeptChange();
    await s.run(Promise.all(IDS.map(s.crash)));
    s.startInBackground('n2', { maxFormatLevel: undefined });
    await expectOnlyOldChange(s, 'n1', {});
  });

  test('a backup of level 7 rises before the first call', async () => {
    const s = await clusterWithKeptChange();
    await expectOnlyOldChange(s, 'n1', await s.restore(await s.backUp('n1'), 'second'));
  });

  test('a member that holds level 7 keeps serving, while an upgraded one waits until it drops the option', async () => {
    const s = await scenario(protocol, { maxFormatLevel: new FormatRange(7) });
    const upgraded = s.startInBackground('n1', { maxFormatLevel: undefined });
    await s.advance(5_000);
    expect([upgraded.isReady, await s.run(s.member('n2').call.add(1))]).toEqual([false, 1]);

    for (const id of ['n2', 'n3']) await s.run(s.start(id, { maxFormatLevel: new FormatRange(7, 8) }));
    expect((await s.run(upgraded.started)).status().formatLevel.active).toBe(8);
  });

  test.each(IDS)('a new cluster starts at level 8 if only its founder %s has that floor', async (founder) => {
    const s = await scenario(protocol, { isStarted: false, maxFormatLevel: new FormatRange(7, 8) });
    const starts = IDS.map((id) => s.start(id, id === founder ? { maxFormatLevel: undefined } : {}));
    const levels = starts.map(async (start) => (await start).status().formatLevel.active);
    expect(await s.run(Promise.all(levels))).toEqual([8, 8, 8]);
  });

  test('a follower raises the level if the leader does not', async () => {
    const s = await clusterAtLevel(protocol, 4);
    const leader = s.leader();
    s.faults.intercept = async ({ type, from }, deliver) => ({
      ...(await deliver()),
      ...(type === 'level' && from === leader && { announced: 4 }),
    });
    s.replica(leader).node.transferLeadership = async () => ({ outcome: 'timeout' }) as never;
    await s.until(() => s.registry().formatLevel === MIN_FORMAT_LEVEL);
    expect(s.logs).not.toContainEqual(expect.stringContaining(`raised the format level {"node":"${leader}"`));
    expect(s.leader()).toBe(leader);
  });

  test('a leader that is held back passes its leadership to the member that still serves', async () => {
    const s = await clusterAtLevel(protocol, 4);
    const holder = IDS.findLast((id) => id !== s.leader())!;
    holdLevel(s, [holder], 4);
    s.replica(holder).trySystem = async () => false; // It would raise the level itself.
    await s.until(() => s.leader() === holder);
    expect(s.registry().formatLevel).toBe(4);
  });
});

test('a member that is held back refuses clients, but announces the floor', async () => {
  const s = await clusterAtLevel('Raft', 5);
  await s.advance(5_000);
  expect(IDS.map((id) => s.starting[id]!.isReady || s.health(id).ready)).toEqual([false, false, false]);
  expect(await send(s, 'n1', { type: 'ping', clusterId: '' })).toMatchObject({ reason: 'unavailable' });
  expect(await send(s, 'n1', { type: 'level' })).toMatchObject({ announced: MIN_FORMAT_LEVEL });
});

test.each([
  [7, 8, 'is starting, or sets maxFormatLevel to 7'],
  [7, 7, 'runs a release that supports only level 7'],
])('if peers announce %i of %i, every member names them and the remedy', async (announced, supported, reason) => {
  const s = await clusterAtLevel('Raft', 1);
  holdLevel(s, IDS, announced, supported);
  await s.advance(6_000);
  const expected = `waiting for format level 8, below which this release serves no calls (n2 ${reason}; n3 ${reason}). Restart n2, n3 on release 0.13.0 or later, without the maxFormatLevel option`;
  expect(s.logs).toContain(`${expected} {"node":"n1","cluster":"test"} warn`);
  for (let i = 0; i < 12; i++) {
    await s.advance(100);
    for (const id of IDS) expect(waitOf(s, id)).toContain('waiting for format level 8');
  }

  holdLevel(s, []);
  await s.run(Promise.all(IDS.map((id) => s.starting[id]!.started)));
  expect(s.health('n1')).toMatchObject({ ready: true, warnings: [] });
});

test("a new cluster's first release has the versions that all its members have", async () => {
  const s = await scenario('Raft', { isStarted: false });
  // The third member catches up later than the others.
  s.isolate('n3');
  const started = Promise.all(IDS.map((id) => s.start(id, id === 'n3' ? first : withFee)));
  await s.advance(20);
  await s.until(() => s.replica('n1')?.registry().members.length === 2);
  await s.advance(200);
  s.heal();
  await s.run(started);
  expect(s.member('n3').status().release!.active.commands).toEqual({ deposit: 1 });
});

test('a new cluster starts although one of its members never publishes its code', async () => {
  const s = await scenario('Raft', { isStarted: false });
  s.isolate('n3');
  s.startInBackground('n3');
  expect(await s.run(Promise.all(['n1', 'n2'].map((id) => levelAtStart(s, id))))).toEqual([FORMAT_LEVEL, FORMAT_LEVEL]);
});

test.each([0, 1, MIN_FORMAT_LEVEL - 1])('maxFormatLevel: %i is rejected with the remedy', async (maxFormatLevel) => {
  const s = await scenario('Raft', { isStarted: false });
  await expect(s.start('n1', { maxFormatLevel })).rejects.toMatchObject({
    code: 'bad-option',
    message: expect.stringMatching(/^maxFormatLevel must be at least 8.*on 0.13.0, remove the option from all members/),
  });
});

test.each([FORMAT_LEVEL + 1, 1.5, '8', { min: 7, max: 7 }])(
  'maxFormatLevel: %j is rejected',
  async (maxFormatLevel) => {
    const s = await scenario('Raft', { isStarted: false });
    await expect(s.start('n1', { maxFormatLevel })).rejects.toThrow(
      new RegExp(`maxFormatLevel.*from ${MIN_FORMAT_LEVEL} to ${FORMAT_LEVEL}`),
    );
  },
);
