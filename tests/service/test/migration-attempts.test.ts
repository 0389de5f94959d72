/** The attempt in which all members verify a migration. `migrations.test.ts` has the life cycle around it. */
import { randomUUID } from 'node:crypto';
import { defineService } from '@dsys/core/service';
import { describe, expect, test } from 'vitest';
import { deployment, MANUAL, unsupported } from './deployment.ts';
import { currencies, currenciesOnly, first, fragile } from './ledger.ts';
import { gate, PROTOCOL_NAMES } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

type Deployment = Awaited<ReturnType<typeof deployment>>;

const withFactor = (factor: number) => ({
  ...currencies,
  migrate: ({ cents }: typeof first.state) => ({ totals: new Map([['EUR', factor * cents]]), migrations: 1 }),
  discards: { 2: ['state.cents'] },
});
const balances = (s: Deployment) => s.run(Promise.all(IDS.map((id) => s.member(id).as(first).query.balance())));
const stateVersion = async (s: Deployment, via = 'n1') => (await s.release(via)).active.stateVersion;
const warning = (code: string, text: string) => ({ code, detail: expect.stringContaining(text) });

/** Starts an activation, and pauses the leader between its dry run and its report. */
async function pausedAttempt(s: Deployment) {
  const leader = s.leader();
  const { opened, open } = gate();
  const { migrator } = s.replica(leader).runner!;
  const dryRun = migrator.dryRun.bind(migrator);
  migrator.dryRun = (registry) => dryRun(registry).finally(() => opened);
  const activated = s.member(s.followers()[0]!).activate({ timeoutMs: 60_000 });
  await s.until(() => s.replica(leader).registry().migrations.reports.length === 2);
  return { leader, activated, resume: open };
}

describe.each(PROTOCOL_NAMES)('on %s', (protocol) => {
  test('members with different migrations activate nothing, until the last one is corrected', async () => {
    const s = await deployment(protocol);
    await s.deposit(500);
    await s.deploy(withFactor(0.1), ['n1']);
    await s.deploy(currencies, ['n3', 'n2']);
    expect([await stateVersion(s), await s.deposit(1)]).toEqual([1, 501]);
    expect(s.health('n2').warnings).toEqual([warning('migration-failed', 'different results (n1 ')]);
    await expect(s.run(s.member('n1').activate())).rejects.toThrow('different results');
    await s.deploy(currencies, ['n1']);
    expect([await stateVersion(s), await balances(s), s.health('n2').warnings]).toEqual([2, [501, 501, 501], []]);
  });

  test('a missing report releases the writes, and the migration follows when its member returns', async () => {
    const s = await deployment(protocol, MANUAL);
    await s.deploy(currencies);
    const { leader, activated } = await pausedAttempt(s);
    const via = s.followers()[0]!;
    const held = s.member(via).as(first).call.deposit(7);
    await s.run(s.crash(leader));
    expect(await s.run(held)).toBe(7);
    expect(await s.release(via)).toMatchObject({ active: { stateVersion: 1 }, waitingFor: [{ id: leader }] });
    await s.deploy(currencies, [leader]);
    expect([(await s.run(activated)).stateVersion, await balances(s)]).toEqual([2, [7, 7, 7]]);
  });
});

test.each([[IDS], [['n1']]])(
  'a migration with a random ID is not activated on %j, and can be rolled back',
  async (ids) => {
    const s = await deployment('Raft', { ids });
    await s.deploy({ ...currencies, migrate: () => ({ ...currencies.state, id: randomUUID() }) }, ids);
    expect(await stateVersion(s)).toBe(1);
    expect(s.health('n1').warnings).toEqual([warning('migration-failed', 'different results')]);
    await s.deploy(first, ids);
    expect([await s.deposit(7), s.health('n1').warnings]).toEqual([7, []]);
  },
);

test('this.now and this.random() are the same on all members, and in a replay', async () => {
  const stamped = defineService({
    ...currenciesOnly,
    previous: first,
    migrate() {
      return { totals: new Map([['EUR', this.random()]]), migrations: this.now };
    },
    discards: { 2: ['state.cents'] },
  });
  const s = await deployment('Raft');
  const startMs = s.clock.wallNow();
  const read = (id: string) => s.run(s.member(id).read((state): unknown => state));
  await s.deploy(stamped);
  const state = (await read('n1')) as typeof stamped.state;
  expect(state.migrations).toBeGreaterThanOrEqual(startMs);
  expect(state.totals.get('EUR')).toBeGreaterThan(0);
  await s.deploy(stamped, ['n2']);
  expect([await read('n2'), await read('n3')]).toEqual([state, state]);
});

const overflowing = {
  ...currencies,
  migrate: (old: typeof first.state): object => (old.cents < 0 ? { ...overflowing.migrate(old) } : currencies.state),
};
test.each([
  ['overdrawn', fragile],
  ['Maximum call stack', overflowing],
])('if one follower fails on late data with "%s", nothing is activated and no member stops', async (text, faulty) => {
  const s = await deployment('Raft', MANUAL);
  await s.deploy(currencies);
  const [id] = s.followers();
  await s.deploy(faulty, [id!]);
  await s.deposit(-7);
  await expect(s.run(s.member('n1').activate())).rejects.toThrow(new RegExp(`${id} cannot migrate.*${text}`));
  expect([await stateVersion(s), await balances(s)]).toEqual([1, [-7, -7, -7]]);
});

test('each member logs different results once, after the last report', async () => {
  const s = await deployment('Raft', MANUAL);
  const logged = () => s.logs.filter((line) => line.includes('different results'));
  await s.deposit(7);
  await s.deploy(currencies);
  await s.deploy(withFactor(2), [s.followers()[0]!]);
  const { activated, resume } = await pausedAttempt(s);
  const failure = activated.catch(String);
  await s.advance(200);
  expect(logged()).toEqual([]);
  resume();
  expect(await s.run(failure)).toContain('different results');
  await s.advance(200);
  expect(logged()).toHaveLength(3);
});

test('a call that overtakes an attempt cancels it, and is part of the next one', async () => {
  const s = await deployment('Raft', MANUAL);
  await s.deploy(withFactor(10));
  const { leader, activated, resume } = await pausedAttempt(s);
  s.replica(leader).forwarder.mustWait = () => false;
  await s.deposit(7);
  resume();
  await s.run(activated);
  expect(await balances(s)).toEqual([70, 70, 70]);
});

test.each([
  ['gives another result', withFactor(2)],
  ['throws', fragile],
])('a member whose migration %s in a replay never serves that state', async (_, edited) => {
  const s = await deployment('Raft');
  await s.deposit(-7);
  await s.deploy(currencies);
  await s.deploy(edited, ['n3']);
  expect(await balances(s)).toEqual([-7, -7, -7]);
  expect(s.logs).toContainEqual(expect.stringMatching(/^excluded this member.*the migration to state version 2/));
});

test('with manual activation, all members warn while a canary omits a command', async () => {
  const s = await deployment('Raft', MANUAL);
  const omitting = { ...first, commands: {} };
  await s.deploy(omitting, ['n2']);
  await expect(s.deposit(1)).rejects.toMatchObject(unsupported('n2'));
  await s.advance(200);
  for (const id of IDS)
    expect(s.health(id).warnings).toEqual([warning('command-omitted', '"deposit", because the code on n2 ')]);
  expect(s.logs.filter((line) => line.includes('omits it'))).toHaveLength(3);
  await s.deploy(omitting, ['n1', 'n3']);
  expect(s.health('n3').warnings).toEqual([]);
});

test.each([
  ['lacks state version 2', first],
  ['has not repeated its dry run', currencies],
])('health() and a rejected read name a dead member that %s', async (reason, lastCode) => {
  const s = await deployment('Raft');
  await s.deploy(lastCode, ['n3']);
  await s.run(s.crash('n3'));
  await s.deploy(currencies, ['n1', 'n2']);
  const read = () => s.run(s.member('n1').read(() => 'migrated'));
  await expect(read()).rejects.toThrow(`because n3 ${reason}`);
  expect(s.health('n1').warnings).toContainEqual(warning('migration-pending', `because n3 ${reason}`));
  await s.run(s.member('n1').members.remove('n3'));
  await s.advance(1_000);
  expect([await read(), s.health('n1').warnings]).toEqual(['migrated', []]);
});

test('a rejected read names a migration that waits only for activate()', async () => {
  const s = await deployment('Raft', { ids: ['n1'], ...MANUAL });
  await s.deploy(currencies, ['n1']);
  await expect(s.run(s.member('n1').read(() => 0))).rejects.toThrow('waits for activate()');
});

test('the results of a migration may differ in which objects they share', async () => {
  const s = await deployment('Raft');
  const large = Array(500).fill(0);
  const sharing = (second: number[]) => ({ ...currencies, migrate: () => ({ ...currencies.state, large, second }) });
  await s.deploy(sharing(large), ['n1']);
  await s.deploy(sharing([...large]), ['n2', 'n3']);
  expect(await stateVersion(s)).toBe(2);
});
