/** Mistakes in a sharded service. The key `ada` belongs to shard 0, and `bob` to shard 1. */

import { testShardedCluster } from '@dsys/raft/shards-testing';
import { expect } from 'vitest';
import { migrationIn, refuse, row, type Untyped, type Workbench } from './workbench.ts';

const deposit = ([account]: Untyped, cents: number) => (account.cents += cents);
const bankWith = (commands: object = {}) => ({
  initial: () => ({ cents: 0 }),
  commands: { deposit, ...commands },
  queries: { preview: deposit },
});

/** Starts a bank in which `ada` has 5 cents. */
async function start(bench: Workbench, commands: object = {}): Promise<Untyped> {
  const cluster = await testShardedCluster(bankWith(commands), { ...bench.options, checkIntervalMs: 200 });
  const db = await bench.adopt(cluster, [cluster.shard(0), cluster.shard(1)]).connect();
  await db.at('ada').deposit(5);
  await bench.keepCalling(() => db.at('cy').deposit(1));
  return db;
}

const tag = ([account]: Untyped, isPreview: boolean) => isPreview || (account.id = crypto.randomUUID());

/** Starts a bank whose command `tag` stores a random ID, and has no more trials. */
async function startAfterTrials(bench: Workbench): Promise<Untyped> {
  const db = await start(bench, { tag });
  for (let i = 0; i < 10; i++) await db.at('ada').tag(true);
  return db;
}

const deploy = (bench: Workbench, definition: object) =>
  Promise.all([0, 1].map((shard) => bench.deploy({ definition }, bench.ids, bench.cluster.shard(shard))));

export const SHARD_ROWS = [
  row('a command returns the next value', 'warned', async (bench) => {
    const reducer = ([account]: Untyped, cents: number) => ({ ...account, cents: account.cents + cents });
    const db = await start(bench, { credit: reducer });
    await db.at('ada').credit(1);
    await bench.reported('warned', /"credit" returned.*change the state in place/);
    await deploy(bench, bankWith({ credit: [reducer, deposit] }));
    expect(await db.at('ada').credit(1)).toBe(6);
  }),
  row('a function that a command calls has a misspelt field', 'warned', async (bench) => {
    const formatCents = (account: Untyped) => account.cent.toFixed();
    const db = await start(bench, { close: ([account]: Untyped) => formatCents(account) });
    await expect(db.at('ada').close()).rejects.toMatchObject({ name: 'CommandFailed' });
    await bench.reported('warned', /"close" threw TypeError.*at formatCents/);
  }),
  row('a command assigns to the list of values', 'refused', async (bench) => {
    const db = await start(bench, { reset: (accounts: Untyped) => (accounts[0] = { cents: 0 }) });
    await bench.refused(db.at('ada').reset(), /read only/);
  }),
  row('a command changes a value, and throws a text that resembles a lack of memory', 'works', async (bench) => {
    const db = await start(bench, { take: (accounts: Untyped) => deposit(accounts, 1) && refuse() });
    await expect(db.at('ada', 'bob').take()).rejects.toMatchObject({ name: 'CommandFailed' });
    expect(await db.at('ada').deposit(1)).toBe(6);
  }),
  row('a command stores an instance of a class', 'refused', async (bench) => {
    const db = await start(bench, { keep: ([account]: Untyped) => void Object.assign(account, { pattern: /a/ }) });
    await bench.refused(db.at('ada').keep(), /Use JSON values/);
  }),
  row('a query changes a value', 'works', async (bench) => {
    const db = await start(bench);
    await db.at('ada').preview(1);
    expect(await db.at('ada').deposit(1)).toBe(6);
  }),
  row('a command stores a random ID after its trials', 'repaired', async (bench) => {
    const db = await startAfterTrials(bench);
    await db.at('ada').tag();
    await bench.reported('repaired', /repair\(\{ from: ID \}\)/);
    await bench.cluster.shard(0).member('n1').repair({ from: 'n1' });
    expect(await db.at('ada').deposit(1)).toBe(6);
  }),
  row('a field is added to initial()', 'refused', async (bench) => {
    const db = await start(bench);
    const next = {
      ...bankWith({ reward: ([account]: Untyped) => ++account.points }),
      initial: () => ({ cents: 0, points: 0 }),
    };
    const message = await bench.deployRefused({ definition: next }, /lacks state.points/, bench.cluster.shard(0));
    await deploy(bench, { ...next, ...migrationIn(message, { ACTIVE_DEFINITION: bankWith() }) });
    await bench.sleep(3_000);
    expect([await db.as(next).at('ada').reward(), await db.as(next).at('bob').reward()]).toEqual([1, 1]);
  }),
  row('a migration forgets a new field', 'refused', async (bench) => {
    const db = await start(bench);
    const next = {
      ...bankWith({ reward: ([account]: Untyped) => ++account.points }),
      initial: () => ({ cents: 0, points: 0 }),
      stateVersion: 2,
      previous: bankWith(),
      migrate: (account: object) => account,
    };
    await deploy(bench, next);
    await bench.sleep(3_000);
    await bench.refused(db.as(next).at('ada').reward(), /is not active yet/);
    await bench.reported('refused', /migrate lacks state.points.*Set every field/);
    await deploy(bench, { ...next, migrate: (account: object) => ({ ...account, points: 0 }) });
    await bench.sleep(3_000);
    expect(await db.as(next).at('ada').reward()).toBe(1);
  }),
  row('a migration lacks the spread', 'refused', async (bench) => {
    const db = await start(bench);
    const next = {
      ...bankWith(),
      initial: () => ({ cents: 0, points: 0 }),
      stateVersion: 2,
      previous: bankWith(),
      migrate: () => ({ points: 0 }),
    };
    await deploy(bench, next);
    await bench.sleep(3_000);
    await bench.reported('refused', /state.cents \(missing\).*spread/);
    await deploy(bench, { ...next, migrate: (account: object) => ({ ...account, points: 0 }) });
    await bench.sleep(3_000);
    expect(bench.cluster.shard(0).member('n1').status().release.active.stateVersion).toBe(2);
    expect(await db.at('ada').deposit(1)).toBe(6);
  }),
  row('a command stores a random ID', 'refused', async (bench) => {
    const db = await start(bench, { tag });
    await bench.refused(db.at('ada').tag(), /"tag" is not deterministic.*as an argument/);
  }),
  row('a busy command stores random IDs, and the repair precedes the correction', 'repaired', async (bench) => {
    const db = await startAfterTrials(bench);
    const shard = bench.cluster.shard(0);
    await bench.keepCalling(() => db.at('ada').tag());
    await bench.reported('repaired', /not deterministic/);
    await shard
      .member('n1')
      .repair({ from: 'n1', timeoutMs: 3_000 })
      .catch(() => undefined);
    await bench.deployCorrection(
      { definition: bankWith({ tag: [tag, ([account]: Untyped) => (account.id = 1)] }) },
      shard,
    );
    await shard.member('n1').repair({ from: 'n1' });
    expect(await db.at('ada').deposit(1)).toBe(6);
  }),
  row('the value of initial() is edited', 'refused', async (bench) => {
    await start(bench);
    const definition = { ...bankWith(), initial: () => ({ cents: 100 }) };
    await bench.deployRefused({ definition }, /would still get the old value. Undo the edit/, bench.cluster.shard(0));
    await deploy(bench, bankWith());
  }),
  row("a migration's error resembles a lack of memory", 'refused', async (bench) => {
    const db = await start(bench);
    await deploy(bench, { ...bankWith(), stateVersion: 2, previous: bankWith(), migrate: refuse });
    await bench.reported('refused', /key "ada".*the pool is empty.*roll back/);
    await deploy(bench, bankWith());
    expect(await db.at('ada').deposit(1)).toBe(6);
  }),
];
