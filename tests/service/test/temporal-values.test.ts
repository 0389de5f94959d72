/** Temporal values in the arguments, results and states of every kind of service. */
import { ManualClock } from '@dsys/core/driver';
import { defineService } from '@dsys/core/service';
import { FormatRange } from '@dsys/core/service/internal';
import * as pbft from '@dsys/pbft/service-testing';
import { rehearseUpgrade, testCluster } from '@dsys/raft/service-testing';
import { defineSharded, testShardedCluster } from '@dsys/raft/shards-testing';
import { beforeEach, describe, expect, test } from 'vitest';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';
import { virtualTime } from './virtual-cluster.ts';

const day = (number: number) => new Temporal.PlainDate(2030, 1, number);
const temporalValues = (): object[] => [
  new Temporal.Instant(-1_000_000_001n),
  Temporal.ZonedDateTime.from('2030-10-27T02:30+01:00[Europe/Berlin]'),
  day(31),
  Temporal.PlainTime.from('01:02:03.004005006'),
  Temporal.PlainDateTime.from('2030-01-31T01:02:03[u-ca=hebrew]'),
  Temporal.PlainYearMonth.from('2030-02'),
  Temporal.PlainMonthDay.from('02-29'),
  Temporal.Duration.from({ months: 1, hours: 36 }),
];
const described = (value): string => `${value[Symbol.toStringTag]} ${value}`;

const OLD_TEXT = 'because it is an instance of PlainDate. Use JSON values, Map, Set, Date, bigint or Uint8Array.';
const RAISE = 'Temporal values need format level 8';

const initial = () => ({ list: [] as object[], byValue: new Map<object, number>(), set: new Set<object>() });
type State = ReturnType<typeof initial>;

function put(state: State, values: object[], fails = false) {
  for (const value of values) {
    state.byValue.set(value, state.list.push(value));
    state.set.add(value);
  }
  if (fails) throw new Error('refused');
  return state.list;
}
const create = (state: State) => void state.list.push(day(1));

const calendar = defineService({
  state: initial(),
  commands: { put, create, today: () => day(1) },
  queries: { all: (state) => state, echo: (_, value: object) => value },
});

function expectAllValues({ list, byValue, set }: State): void {
  expect(list.map(described)).toEqual(temporalValues().map(described));
  expect(list.map((value) => set.has(value) && byValue.get(value))).toEqual(list.map((_, i) => i + 1));
}

beforeEach(({ skip }) => skip(!globalThis.Temporal, 'this build of Node.js has no Temporal'));

test.each(PROTOCOL_NAMES)(
  'on %s, they survive a failed command, a snapshot, a replay and an empty disk',
  async (name) => {
    const s = await scenario(name, { ...calendar, checkIntervalMs: 200 });
    const [local, client] = [s.member('n1').as(calendar), (await s.connect()).as(calendar)];
    const values = temporalValues();
    await s.run(local.call.put(values.slice(0, 5)));
    await expect(s.run(client.call.put(values, true))).rejects.toThrow('refused');
    expect((await s.run(client.call.put(values.slice(5)))).map(described)).toEqual(values.map(described));
    for (const db of [local, client]) {
      expect((await s.run(db.query.echo(values))).map(described)).toEqual(values.map(described));
    }

    await s.run(s.member('n2').snapshot());
    await s.run(s.start('n2'));
    await s.run(s.start('n1'));
    await s.wipe('n3');
    await s.run(s.start('n3'));
    for (const id of ['n1', 'n2', 'n3']) expectAllValues(await s.run(s.member(id).as(calendar).query.all()));
  },
);

describe('a service', () => {
  const one = { members: ['n1'], log() {} };

  test('passes the strict checks, and delivers them to reads and live queries', async () => {
    await using cluster = await testCluster({ ...calendar, ...one, strict: true });
    const db = cluster.member('n1');
    await db.call.put(temporalValues());
    expectAllValues(await db.read((state) => state));
    for await (const state of db.subscribe.all()) return expectAllValues(state);
  });

  test('can start with them', async () => {
    const definition = { state: { due: day(1) }, commands: { next: (s) => (s.due = s.due.add({ days: 1 })) } };
    await using cluster = await testCluster({ ...definition, log() {} });
    expect(String(await cluster.member('n2').call.next())).toBe('2030-01-02');
  });

  test('refuses them at level 7, and logs no such argument', async () => {
    await using cluster = await testCluster({ ...calendar, ...one, maxFormatLevel: new FormatRange(7) });
    const [db, client] = [cluster.member('n1'), await cluster.connect()];
    const notApplied = (text: string) => ({ name: 'NotApplied', message: expect.stringContaining(text) });

    await expect(db.call.put([day(1)])).rejects.toMatchObject(notApplied(`${OLD_TEXT} ${RAISE}`));
    await expect(db.call.put([new URL('a:b')])).rejects.toThrow(/Uint8Array\.$/);
    await expect(client.call.put([day(1)])).rejects.toMatchObject(notApplied(RAISE));
    await expect(client.query.echo(day(1))).rejects.toMatchObject(notApplied(RAISE));
    await expect(db.call.create()).rejects.toThrow(`state.list[0] cannot be stored, ${OLD_TEXT}`);
    await expect(db.call.today()).rejects.toThrow(`result cannot be serialized, ${OLD_TEXT}`);
  });

  test.each([7, 8])('uses a registered type at level %i', async (level) => {
    const maxFormatLevel = new FormatRange(level);
    const date = {
      is: (value: object) => value instanceof Temporal.PlainDate,
      toBytes: (value) => Uint8Array.of(value.day),
      fromBytes: ([number]: Uint8Array) => day(number!),
      maxArgumentBytes: 10,
    };
    await using cluster = await testCluster({ ...calendar, ...one, types: { date }, maxFormatLevel });
    const stored = await cluster.member('n1').call.put([new Temporal.PlainDate(1999, 9, 9)]);
    expect(stored.map(String)).toEqual(['2030-01-09']);
  });

  test.each([
    ['an Instant', (instant) => instant],
    ['a ZonedDateTime', (instant) => instant.toZonedDateTimeISO('Asia/Tokyo')],
  ])('sets its alarm by %s, and rounds that up', async (_, convert) => {
    const clock = new ManualClock();
    await using cluster = await testCluster({
      ...one,
      clock,
      state: { due: null, lateNs: [] },
      commands: {
        set: (s) => void (s.due = convert(Temporal.Now.instant().add({ seconds: 1 }))),
        ring(s) {
          const now = Temporal.Now.instant();
          s.lateNs.push(Number(now.epochNanoseconds - s.due.epochNanoseconds));
          s.due = s.lateNs.length === 1 ? convert(now.add({ nanoseconds: 1 })) : null;
        },
      },
      alarm: { command: 'ring', at: (s) => s.due },
    });
    const db = cluster.member('n1');
    const { run } = virtualTime(clock, []);
    await run(db.call.set());
    await clock.advanceAsync(2_000);
    const isOnTime = expect.toSatisfy((lateNs) => lateNs >= 0 && lateNs <= 200e6);
    expect(await run(db.read((s) => s.lateNs))).toEqual([isOnTime, isOnTime]);
  });

  test('migrates them, and notices a migration that replaces them', async () => {
    const previous = defineService({
      state: { from: [] as object[] },
      commands: { add: (s) => void s.from.push(day(2), day(3)) },
    });
    const upgradeTo = (migrate) => {
      const clock = new ManualClock(1_000_000);
      const to = defineService({ stateVersion: 2, previous, migrate, state: { to: [] }, commands: { add: () => 0 } });
      return virtualTime(clock, []).run(
        rehearseUpgrade({ from: previous, to, clock, oldCalls: (db) => db.call.add() }),
      );
    };
    expect(String((await upgradeTo(({ from }) => ({ to: from }))).state.to[1])).toBe('2030-01-03');
    await expect(upgradeTo(({ from }) => ({ to: from.map(() => day(1)) }))).rejects.toThrow('state.from');
  });
});

describe('shards', () => {
  const commands = {
    put: (states: State[], values: object[]) => states.map((state) => put(state, values))[0]!,
    create: ([state]: State[]) => create(state!),
  };
  const sharded = defineSharded({ initial, commands, queries: { all: ([state]) => state } });
  const KEYS = ['a', 'b', 'c', 'd'];

  test('store them in one key and across shards, and export and import them', async () => {
    await using source = await testShardedCluster(sharded, { shards: 2, members: ['n1'], log() {} });
    const db = await source.connect();
    const results = [await db.at('single').put(temporalValues()), await db.at(...KEYS).put(temporalValues())];
    expect(results.flat().map(described)).toEqual([...temporalValues(), ...temporalValues()].map(described));

    await using target = await testShardedCluster(sharded, { shards: 1, members: ['n1'], log() {} });
    const copy = await target.connect();
    await db.freeze();
    await copy.import(db.export());
    for (const key of ['single', ...KEYS]) expectAllValues(await copy.at(key).all());
  });

  test('refuse them at level 7', async () => {
    await using cluster = await testShardedCluster(sharded, {
      shards: 1,
      members: ['n1'],
      maxFormatLevel: new FormatRange(7),
      log() {},
    });
    const db = await cluster.connect();
    await expect(db.at('a').put([day(1)])).rejects.toThrow(RAISE);
    await expect(db.at('a').create()).rejects.toThrow(`value.list[0] cannot be serialized, ${OLD_TEXT}`);
    await expect(db.import([[['a', { due: day(1) }]]])).rejects.toThrow(OLD_TEXT);
  });

  test('can have them in the initial value', async () => {
    const due = defineSharded({ initial: () => ({ due: day(1) }), commands: { get: ([value]) => value.due } });
    const options = { shards: 1, members: ['n1'], log() {} };
    await using cluster = await testShardedCluster(due, options);
    expect(String(await (await cluster.connect()).at('a').get())).toBe('2030-01-01');
  });
});

describe('PBFT', () => {
  const options = { ...calendar, accept: () => true, log() {} };

  test('stores them, and restores them at a restart', async () => {
    await using cluster = await pbft.testCluster({ ...options, strict: true });
    const db = await cluster.connect();
    await expect(db.call.put(temporalValues(), true)).rejects.toThrow('refused');
    expect((await db.call.put(temporalValues())).map(described)).toEqual(temporalValues().map(described));
    for (const id of ['n1', 'n2', 'n3', 'n4']) await cluster.restart(id);
    expectAllValues(await db.query.all());
  });

  test('refuses them at version 5', async () => {
    await using cluster = await pbft.testCluster({ ...options, maxFormatVersion: new FormatRange(5) });
    const db = await cluster.connect();
    await expect(db.call.put([day(1)])).rejects.toThrow('Below format version 6, they also refuse Temporal values.');
    await expect(db.call.create()).rejects.toThrow(`state.list[0] cannot be stored, ${OLD_TEXT}`);
    await expect(db.call.today()).rejects.toThrow(`result cannot be serialized, ${OLD_TEXT}`);
  });

  test('can start with them', async () => {
    const due = { ...options, state: { ...initial(), list: [day(1)] } };
    await using cluster = await pbft.testCluster(due);
    expect((await (await cluster.connect()).query.all()).list.map(String)).toEqual(['2030-01-01']);
  });
});
