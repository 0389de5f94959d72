/** Everyday edits of a service that is already running. */

import { HyperLogLog } from '@dsys/hll';
import { expect } from 'vitest';
import { add, COUNTER, migrationIn, refuse, row, type Untyped, type Workbench, withCommands } from './workbench.ts';

const double = (state: Untyped, n: number) => add(state, 2 * n);
const migrating = (migrate: (state: Untyped) => unknown) => ({
  ...COUNTER,
  stateVersion: 2,
  previous: COUNTER,
  migrate,
});

/** Starts a service, and calls `add(5)`. */
async function running(bench: Workbench, definition: object = COUNTER): Promise<Untyped> {
  const db = await bench.start(definition);
  await db.call.add(5);
  await bench.sleep(200);
  return db;
}

async function finishMigration(bench: Workbench, db: Untyped): Promise<void> {
  await bench.deploy(migrating((state) => ({ ...state, count: 100 * state.count })));
  expect(await db.call.add(1)).toBe(501);
}

export const EDIT_ROWS = [
  row('a field is added', 'refused', async (bench) => {
    const db = await running(bench);
    const next = {
      ...withCommands({ invoice: (state: Untyped) => state.next++ }),
      state: { ...COUNTER.state, next: 1 },
    };
    const message = await bench.deployRefused(next, /lacks state.next/);
    await bench.deploy({ ...next, ...migrationIn(message, { ACTIVE_DEFINITION: COUNTER }) });
    expect([await db.call.invoice(), await db.call.add(1)]).toEqual([1, 6]);
  }),
  row('a nested limit is added for a new version', 'refused', async (bench) => {
    const first = { ...COUNTER, state: { count: 0, limits: {} } };
    const db = await bench.start(first);
    const limited = (state: Untyped, n: number) => (n > state.limits.daily ? refuse() : add(state, n));
    const next = { ...withCommands({ add: [add, limited] }), state: { count: 0, limits: { daily: 100 } } };
    const message = await bench.deployRefused(next, /lacks state.limits.daily/);
    expect(bench.cluster.member('n3').status().release.active.commands).toEqual({ add: 1 });
    await bench.deploy({ ...next, ...migrationIn(message, { ACTIVE_DEFINITION: first }) });
    await expect(db.call.add(900_000)).rejects.toMatchObject({ name: 'CommandFailed' });
  }),
  row('a field is added to new records only, in a strict test', 'warned', async (bench) => {
    const db = await bench.start({ ...COUNTER, state: { count: 0, items: [{}] }, strict: true });
    await bench.deploy({ commands: { add, reward: ({ items }: Untyped) => items[0].points++ } });
    await db.call.reward();
    await bench.reported('warned', /items\[0\].points is NaN.*existing records in a migration/);
  }),
  row('a field is added, and counted by a command that the log replays', 'refused', async (bench) => {
    const db = await running(bench, { ...COUNTER, checkIntervalMs: 0 });
    const counting = (state: Untyped, n: number) => [add(state, n), ++state.calls];
    const state = { ...COUNTER.state, calls: 0 };
    await bench.cluster.crash('n1');
    await bench.deployRefused({ ...withCommands({ add: counting }), state }, /A call of "add".*the previous code/);
    await bench.deploy(COUNTER, ['n1']);

    const next = { ...withCommands({ add: [add, counting] }), state };
    const message = await bench.deployRefused(next, /lacks state.calls/);
    await bench.deploy({ ...next, ...migrationIn(message, { ACTIVE_DEFINITION: COUNTER }) });
    const [count, calls] = await db.call.add(1);
    expect([count, calls > 0]).toEqual([6, true]);
  }),
  row('twelve fields are added', 'refused', async (bench) => {
    const db = await running(bench);
    const months = Object.fromEntries(Array.from({ length: 12 }, (_, i) => [`month${i}`, 0]));
    const next = { ...COUNTER, state: { ...COUNTER.state, ...months } };
    const message = await bench.deployRefused(next, /and 2 more/);
    await bench.deploy({ ...next, ...migrationIn(message, { ACTIVE_DEFINITION: COUNTER }) });
    expect(await db.query.all()).toMatchObject({ count: 5, ...months });
  }),
  row('a migration adds only one of two new fields', 'refused', async (bench) => {
    const db = await running(bench);
    const next = {
      ...migrating((state) => ({ ...state, notes: [] })),
      state: { ...COUNTER.state, notes: [], limit: 500 },
      commands: { add, take: (state: Untyped, n: number) => (n > state.limit ? 0 : n) },
    };
    await bench.deploy(next);
    await bench.refused(db.call.take(900_000), /is not active yet/);
    await bench.reported('refused', /migrate lacks state.limit.*Set every field/);
    await bench.deploy({ ...next, migrate: (state: Untyped) => ({ ...state, notes: [], limit: 500 }) });
    expect(await db.call.take(900_000)).toBe(0);
  }),
  row('a field is added to new records only, in a rehearsal', 'warned', async (bench) => {
    const open = ({ items }: Untyped) => items.push({ cents: 0 });
    const from = withCommands({ open });
    const to = withCommands({ open: [open, ({ items }: Untyped) => items.push({ cents: 0, fee: 1 })] });
    const oldCalls = (db: Untyped) => db.call.open();
    await bench.rehearse({ from, to, oldCalls });
    await bench.reported('warned', /records lack state.items\[\*\].fee.*in a migration/);
    const migrate = (state: Untyped) => ({ ...state, items: state.items.map((item: object) => ({ ...item, fee: 1 })) });
    expect(await bench.rehearse({ from, to: { ...to, stateVersion: 2, previous: from, migrate }, oldCalls })).toEqual(
      [],
    );
  }),
  row('a field is renamed', 'refused', async (bench) => {
    const db = await running(bench);
    const next = { state: { total: 0 }, commands: { add: [add, (state: Untyped, n: number) => (state.total += n)] } };
    const message = await bench.deployRefused(next, /lacks state.total.*renamed a field, copy its old value/);
    expect(await db.call.add(1)).toBe(6);
    await bench.deploy({
      ...next,
      ...migrationIn(message.replace('= 0', '= state.count'), { ACTIVE_DEFINITION: COUNTER }),
    });
    expect(await db.call.add(1)).toBe(7);
  }),
  row('an array becomes a Set', 'refused', async (bench) => {
    const db = await running(bench);
    const next = { ...withCommands({ tag: ({ items }: Untyped) => items.add('a').size }), state: { items: new Set() } };
    const message = await bench.deployRefused(next, /lacks the Set state.items/);
    const names = { ACTIVE_DEFINITION: COUNTER, CONVERT: (items: unknown[]) => new Set(items) };
    await bench.deploy({ ...next, ...migrationIn(message, names) });
    expect(await db.call.tag()).toBe(1);
  }),
  row('a field is removed', 'works', async (bench) => {
    const db = await running(bench);
    await bench.deploy({ state: { count: 0 } });
    expect(await db.call.add(1)).toBe(6);
  }),
  row('fields and commands are reordered', 'works', async (bench) => {
    const db = await running(bench, withCommands({ double }));
    await bench.deploy({ state: { items: [], count: 0 }, commands: { double, add } }, ['n3']);
    expect(await db.call.add(1)).toBe(6);
  }),
  row('the properties of a stored record are reordered', 'repaired', async (bench) => {
    const db = await running(bench, withCommands({ keep: ({ items }: Untyped) => items.push({ a: 1, b: 2 }) }));
    const next = withCommands({ keep: ({ items }: Untyped) => items.push({ b: 2, a: 1 }) });
    await bench.deploy(next, ['n3']);
    await db.call.keep();
    await bench.reported('repaired', /^repaired this member/);
    await bench.deploy(next, ['n1', 'n2']);
    expect(await db.call.keep()).toBe(2);
  }),
  row('a command gets an optional argument', 'works', async (bench) => {
    const db = await running(bench);
    const next = withCommands({ add: (state: Untyped, n: number, times = 1) => add(state, n * times) });
    for (const id of bench.ids) {
      await bench.cluster.restart(id, next);
      await db.call.add(1);
    }
    expect(await db.call.add(1, 2)).toBe(10);
  }),
  row('an optional argument is passed during its rollout', 'repaired', async (bench) => {
    const db = await running(bench);
    const next = withCommands({ add: (state: Untyped, n: number, times = 1) => add(state, n * times) });
    await bench.deploy(next, ['n1', 'n2']);
    await db.call.add(1, 2);
    await bench.reported('repaired', /^repaired this member/);
    await bench.deploy(next, ['n3']);
    expect(await db.call.add(1, 2)).toBe(9);
  }),
  row('a command is renamed', 'refused', async (bench) => {
    const db = await running(bench);
    await bench.refused(bench.cluster.restart('n1', { commands: { increase: add } }), /stop its calls and close/);
    await bench.keepCalling(() => db.call.increase(0));
    await bench.cluster.restart('n1', COUNTER);
    await bench.deploy({ commands: { increase: add } }, ['n1']);
    await bench.refused(db.call.add(1), /not implemented by n1/);
    await bench.refused(db.call.increase(1), /deploy it to every member/);
    await bench.deploy({ commands: { increase: add } }, ['n2', 'n3']);
    expect(await db.call.increase(1)).toBe(6);
  }),
  row('a command is removed while the log needs it', 'refused', async (bench) => {
    const db = await running(bench);
    await bench.refused(bench.cluster.restart('n3', { commands: {} }), /Start it with code that does.*close\(\)/);
    await bench.cluster.restart('n3', COUNTER);
    await bench.keepCalling(() => db.query.all());
    await bench.deploy({ commands: {} });
    expect(await db.query.all()).toMatchObject({ count: 5 });
  }),
  row('an old version is deleted from its list', 'refused', async (bench) => {
    const db = await running(bench, withCommands({ add: [add, double] }));
    await bench.refused(bench.deploy(withCommands({ add: double })), /write 'retired' in its place/);
    await bench.cluster.restart('n1', withCommands({ add: ['retired', double] }));
    expect(await db.call.add(1)).toBe(12);
  }),
  row('an active release is rolled back', 'refused', async (bench) => {
    const db = await running(bench, withCommands({ add: [add, double] }));
    await bench.refused(bench.deploy(COUNTER), /cannot be rolled back, so start it with the newer code/);
    const undone = withCommands({ add: [add, double, add] });
    await bench.cluster.restart('n1', undone);
    await bench.deploy(undone, ['n2', 'n3']);
    expect(await db.call.add(1)).toBe(11);
  }),
  row('an edited command replays the log', 'refused', async (bench) => {
    const db = await running(bench);
    await bench.sleep(1_000);
    await bench.refused(
      bench.cluster.restart('n3', withCommands({ add: double })),
      /new version.*with the previous code/,
    );
    await bench.cluster.restart('n3', COUNTER);
    await bench.deploy(withCommands({ add: [add, double] }));
    expect(await db.call.add(1)).toBe(7);
  }),
  row('an edited command runs on a canary', 'repaired', async (bench) => {
    const db = await running(bench);
    await bench.deploy(withCommands({ add: double }), ['n3']);
    await bench.cluster.member('n1').call.add(1);
    await bench.reported('repaired', /^repaired this member/);
    await bench.cluster.member('n1').call.add(1);
    await bench.reported('repaired', /Restart it with the same code as the other members/);
    await bench.deploy(COUNTER, ['n3']);
    expect(await db.call.add(1)).toBe(8);
  }),
  row('stateVersion rises without a migration', 'refused', async (bench) => {
    const db = await running(bench);
    await bench.refused(bench.deploy({ ...COUNTER, stateVersion: 2 }), /needs previous and migrate/);
    await bench.cluster.restart(
      'n1',
      migrating((state) => state),
    );
    await finishMigration(bench, db);
  }),
  row('a migration returns nothing', 'refused', async (bench) => {
    const db = await running(bench);
    await bench.deploy(migrating(() => undefined));
    await bench.reported('refused', /must be the new state.*Deploy a corrected migration/);
    await finishMigration(bench, db);
  }),
  row("a migration's error resembles a lack of memory", 'refused', async (bench) => {
    const db = await running(bench);
    await bench.deploy(migrating(refuse));
    await bench.reported('refused', /the pool is empty. Deploy a corrected migration/);
    await finishMigration(bench, db);
  }),
  row('a migration generates IDs', 'refused', async (bench) => {
    const db = await running(bench);
    await bench.deploy(migrating((state) => ({ ...state, id: crypto.randomUUID() })));
    await bench.reported('refused', /different results.*this.random/);
    await finishMigration(bench, db);
  }),
  row('a migration forgets a field', 'refused', async (bench) => {
    const db = await running(bench);
    await bench.deploy(migrating(({ items }) => ({ items })));
    await bench.reported('refused', /state.count \(missing\).*corrected migration.*spread/);
    await finishMigration(bench, db);
  }),
  row('a migration reads a misspelt field', 'refused', async (bench) => {
    const db = await running(bench);
    await bench.deploy(migrating((state) => ({ ...state, count: state.cuont })));
    await bench.reported('refused', /state.count \(undefined\).*misspelt/);
    await finishMigration(bench, db);
  }),
  ...(['deploy', 'restartAll'] as const).map((method) =>
    row(`a migration lacks the spread, with ${method}`, 'refused', async (bench) => {
      const db = await running(bench);
      const next = { ...migrating(() => ({ tags: [] })), state: { ...COUNTER.state, tags: [] } };
      await bench[method](next);
      await bench.reported('refused', /state.count \(missing\), state.items \(missing\).*spread/);
      await bench.sleep(1_000);
      expect(await db.call.add(1)).toBe(6);
      await bench[method]({ ...next, migrate: (state: object) => ({ ...state, tags: [] }) });
      await bench.sleep(1_000);
      expect(await db.query.all()).toEqual({ count: 6, items: [], tags: [] });
    }),
  ),
  row('a migration returns the field that it has converted', 'refused', async (bench) => {
    const db = await running(bench);
    await bench.deploy(migrating(({ items }) => items.map(String)));
    await bench.reported('refused', /loses data.*state.count \(missing\)/);
    await finishMigration(bench, db);
  }),
  row('a registered type is renamed', 'refused', async (bench) => {
    await running(bench, { ...COUNTER, types: { hll: HyperLogLog } });
    await bench.refused(bench.deploy({ types: { sketch: HyperLogLog } }), /type "hll".*Add it to types/);
    await bench.cluster.restart('n1', { types: { hll: HyperLogLog } });
  }),
];
