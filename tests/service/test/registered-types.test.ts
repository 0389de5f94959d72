import { BloomFilter } from '@dsys/bloom';
import { CountMinTopK, SpaceSaving } from '@dsys/cms';
import { DataSketchesCountMin } from '@dsys/cms/datasketches';
import { ManualClock } from '@dsys/core/driver';
import { defineService } from '@dsys/core/service';
import { Ring } from '@dsys/hashring';
import { HyperLogLog } from '@dsys/hll';
import { DataSketchesHyperLogLog } from '@dsys/hll/datasketches';
import { rehearseUpgrade, testCluster } from '@dsys/raft/service-testing';
import { defineSharded } from '@dsys/raft/shards';
import { describe, expect, test } from 'vitest';
import { handlersOf } from '../../../packages/core/src/replicated/definition.ts';
import { replayStored } from '../../../packages/core/src/service/testing/replay.ts';
import { bytesOf, pageViews, visitorsOf } from '../page-views.ts';
import { refusal } from './deployment.ts';
import { clusterAtLevel } from './old-level.ts';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';
import { counter, virtualTime } from './virtual-cluster.ts';

const types = { hll: pageViews.types.hll };
const rejected = (text: string) => ({ name: 'NotApplied', code: 'rejected', message: expect.stringContaining(text) });

const exact = defineService({
  state: { users: new Set<string>() },
  commands: { visit: ({ users }, user: string) => void users.add(user) },
});
const approximate = defineService({
  types,
  stateVersion: 2,
  previous: exact,
  migrate: ({ users }) => ({ users: visitorsOf(...users) }),
  discards: { 2: ['state.users[*]'] },
  state: { users: visitorsOf() },
  commands: { visit: ({ users }, user: string) => void users.add(user) },
  queries: { users: ({ users }) => users },
});

test.each(PROTOCOL_NAMES)('on %s, sketches survive a snapshot, a replay, an empty disk and a backup', async (name) => {
  const s = await scenario(name, { ...pageViews, checkIntervalMs: 200 });
  const stateOf = async (id: string) => bytesOf(await s.run(s.member(id).as(pageViews).query.all()));
  const client = (await s.connect()).as(pageViews);
  await s.run(client.call.view('/', 'ann'));
  await s.run(s.member('n2').snapshot());
  const merged = await s.run(client.call.merge('/', visitorsOf('bob')));
  expect(merged!.toBytes()).toEqual(visitorsOf('ann', 'bob').toBytes());
  const expected = await stateOf('n1');
  await s.run(s.start('n2'));
  await s.wipe('n3');
  await s.run(s.start('n3'));
  expect([await stateOf('n2'), await stateOf('n3')]).toEqual([expected, expected]);
  const options = await s.restore(await s.backUp('n3'), 'second');
  await s.run(s.start('n1', options));
  expect(await stateOf('n1')).toEqual(expected);
  expect(s.logs.filter((line) => line.includes('states differ'))).toEqual([]);
});

test('both top-k lists are registered by their class, and continue from a snapshot', async () => {
  const ranking = defineService({
    types: { spaceSaving: SpaceSaving, countMin: CountMinTopK },
    state: { lists: [SpaceSaving.create({ capacity: 2 }), CountMinTopK.create({ k: 2, width: 16, depth: 2 })] },
    commands: {
      view({ lists }, pages: string[]) {
        for (const list of lists) list.addMany(pages);
      },
    },
    queries: { lists: ({ lists }) => lists },
  });
  const s = await scenario('Raft', { ...ranking, ids: ['n1'] });
  await s.run(s.member('n1').as(ranking).call.view(['/a', '/a', '/a', '/a', '/b']));
  await s.run(s.member('n1').snapshot());
  await s.run(s.start('n1'));
  const client = (await s.connect()).as(ranking);
  await s.run(client.call.view(['/c', '/c']));
  const lists = await s.run(client.query.lists());
  expect(lists).toEqual([expect.any(SpaceSaving), expect.any(CountMinTopK)]);
  for (const list of lists) expect(list.top().map(({ key }) => key)).toEqual(['/a', '/c']);
});

describe.each(['member', 'client'])('the calls of a %s', (caller) => {
  async function started() {
    const s = await scenario('Raft', { ...pageViews, ids: ['n1'] });
    const db = (caller === 'member' ? s.member('n1') : await s.connect()).as(pageViews);
    await s.run(db.call.view('/', 'ann'));
    return { s, db };
  }

  test('pass sketches to queries, live queries and the applied event', async () => {
    const { s, db } = await started();
    const events: unknown[] = [];
    s.member('n1').on('applied', ({ args }) => events.push(...args));
    await s.run(db.call.merge('/', visitorsOf('bob')));
    expect(events).toEqual(['/', expect.any(HyperLogLog)]);
    expect(await s.run(db.query.precisionOf(visitorsOf()))).toBe(10);
    const live = db.subscribe.visitors('/');
    expect((await s.run(live.next())).value).toBeInstanceOf(HyperLogLog);
    live.close();
  });

  test('are refused before the log if an argument is not allowed, too large or corrupt', async () => {
    const { s, db } = await started();
    const corrupt = Object.assign(visitorsOf(), { toBytes: () => Uint8Array.of(1) });
    const many = Array.from({ length: 200 }, () => visitorsOf());
    const mistakes: [unknown, string][] = [
      [BloomFilter.forItems({ expected: 9, falsePositiveRate: 0.1 }), '"bloom" is not allowed in arguments'],
      [many, 'maxArgumentBytes is 2048'],
      [corrupt, ''],
    ];
    for (const [value, text] of mistakes) {
      const calls = [db.call.merge('/', value as never), db.query.precisionOf(value as never), db.call.view('/', 'cy')];
      const failure = { reason: rejected(text) };
      expect(await s.run(Promise.allSettled(calls))).toMatchObject([failure, failure, { status: 'fulfilled' }]);
    }
  });

  test('name the remedy if the caller lacks the type of a result', async () => {
    const { s, db } = await started();
    const untyped = db.as({ ...pageViews, state: {}, types: undefined });
    await expect(s.run(untyped.query.visitors('/'))).rejects.toMatchObject({
      name: 'CommandFailed',
      message: expect.stringContaining('pass the definition to connect()'),
    });
  });
});

describe('deploying a type', () => {
  test('makes it usable once every member has it, and then refuses a member without it', async () => {
    const commands = { ...counter.commands, sketch: () => visitorsOf() };
    const s = await scenario('Raft', { commands });
    for (const id of ['n1', 'n2']) await s.run(s.start(id, { types }));
    const typed = { ...counter, commands, types };
    const callers = [s.member('n1').as(typed), (await s.connect()).as(typed)];
    for (const { call } of callers) {
      await expect(s.run(call.keep(visitorsOf()))).rejects.toMatchObject(rejected('The type "hll" is not'));
      // The bundler of the generated mutants renames the class.
      await expect(s.run(call.sketch())).rejects.toThrow(/an instance of _?HyperLogLog/);
    }
    expect(s.member('n1').status().release!.waitingFor).toEqual([{ id: 'n3', reason: 'lacks the type "hll"' }]);

    await s.run(s.start('n3', { types }));
    for (const { call } of callers) expect((await s.run(call.keep(visitorsOf())))[0]).toBeInstanceOf(HyperLogLog);
    expect(s.member('n1').status().release!.active.types).toEqual(['hll']);
    await expect(s.run(s.start('n3'))).rejects.toMatchObject({ cause: refusal('uses the type "hll"') });
    await s.run((await s.run(s.start('n3', { types }))).snapshot());
    await expect(s.run(s.start('n3'))).rejects.toMatchObject({ cause: refusal('uses the type "hll"') });
  });

  test.each([2, 4])('works in a migration, on a log of format level %i', async (level) => {
    const s = await clusterAtLevel('Raft', level, exact);
    await s.call('visit', 'ann');
    await s.upgrade(approximate);
    await s.until(() => s.member('n1').status().release!.active.stateVersion === 2);
    expect((await s.run(s.member('n1').as(approximate).query.users())).toBytes()).toEqual(visitorsOf('ann').toBytes());
  });

  test('passes a rehearsal with a rollback, and so does the next migration', async () => {
    const clock = new ManualClock(1_000_000);
    const { run } = virtualTime(clock, []);
    const { types: _, ...inheriting } = approximate;
    const third = { ...inheriting, stateVersion: 3, previous: approximate, migrate: (state: object) => state };
    for (const [from, to] of [
      [exact, approximate],
      [approximate, third],
    ] as const) {
      const { state } = await run(rehearseUpgrade({ from, to, clock, oldCalls: (db) => db.call.visit('ann') }));
      expect(state.users.toBytes()).toEqual(visitorsOf('ann').toBytes());
    }
  });
});

test('a replay of stored data compares sketches by their bytes', async () => {
  const s = await scenario('Raft', { ...pageViews, ids: ['n1'], checkIntervalMs: 0 });
  const { call } = s.member('n1').as(pageViews);
  await s.run(Promise.all([call.view('/', 'ann'), call.merge('/', visitorsOf('bob'))]));
  const { log } = s.member('n1').node.logView();
  const entries = Array.from({ length: log.lastIndex }, (_, i) => log.at(i + 1));
  const data = { openSnapshot: null, entries: entries.filter(({ kind }) => kind === 'command') };
  const deployed = handlersOf(pageViews);
  const edited = handlersOf({ ...pageViews, commands: { ...pageViews.commands, merge: () => null } });
  expect(await replayStored(data, deployed, deployed)).toMatchObject({ commands: 2 });
  await expect(replayStored(data, edited, deployed)).rejects.toThrow('differ in state.visitors.get(/)');
});

test('strict checks see into a sketch, and detect a type that does not round-trip', async () => {
  const clock = new ManualClock(1_000_000);
  const { run } = virtualTime(clock, []);
  const definition = defineService({
    types: {
      ...types,
      lossy: {
        is: (value) => value instanceof Int8Array,
        toBytes: (value: Int8Array) => new Uint8Array(value),
        fromBytes: (bytes) => new Int8Array(bytes).reverse(),
      },
    },
    state: { users: visitorsOf(), other: {} },
    commands: {
      merge: ({ users }, more: HyperLogLog) => void users.merge(more),
      addRandom: ({ users }) => void users.add(crypto.randomUUID()),
      addThenThrow({ users }) {
        users.add('eve');
        throw new Error('refused');
      },
      storeLossy: (state) => void Object.assign(state, { other: Int8Array.of(1, 2) }),
    },
  });
  const cluster = await run(testCluster({ ...definition, strict: true, members: ['n1'], clock }));
  const db = cluster.member('n1');
  await run((await run(cluster.connect())).call.merge(visitorsOf('ann')));
  await run(db.read(({ users }) => users.add('bob')));
  await expect(run(db.call.addRandom())).rejects.toThrow('differ in state.users');
  await expect(run(db.call.addThenThrow())).rejects.toThrow('addThenThrow failed: refused');
  expect(await run(db.read(({ users }) => users.toBytes()))).toEqual(visitorsOf('ann').toBytes());
  await expect(run(db.call.storeLossy())).rejects.toThrow('"lossy" has other bytes after a round trip');
  await expect(run(cluster.close())).rejects.toMatchObject({ code: 'strict-check-failed' });
});

describe('types are refused', () => {
  test.each([Ring, DataSketchesHyperLogLog, DataSketchesCountMin])('for the class $name', (type) => {
    expect(() => handlersOf({ ...counter, types: { type } })).toThrow(`${type.name} changes when it is restored`);
  });

  test('for a Ring with an encoding of its own', () => {
    const ring = { is: () => true, toBytes: (value: Ring) => value.toBytes(), fromBytes: Ring.from };
    expect(() => handlersOf({ commands: {}, state: [Ring.of(['a'])], types: { ring } })).toThrow('would diverge');
  });

  test('by shards, and with a custom state machine', async () => {
    expect(() => defineSharded({ initial: () => ({}), commands: {}, types } as never)).toThrow('no registered types');
    const s = await scenario('Raft', { isStarted: false, types });
    const custom = { state: undefined, commands: undefined, stateMachine: {} };
    await expect(s.start('n1', custom)).rejects.toThrow('types must be omitted');
  });
});
