import { defineService } from '@dsys/core/service';
import { describe, expect, test, vi } from 'vitest';
import { deployment, MANUAL, refusal, unsupported } from './deployment.ts';
import { currencies, currenciesOnly, first, fragile } from './ledger.ts';
import { gate, PROTOCOL_NAMES } from './scenario.ts';
import { IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

type Deployment = Awaited<ReturnType<typeof deployment>>;

const ALONE = { ids: ['n1'] };
const migratedWith = (cents: number, migrations = 1) => ({ totals: new Map([['EUR', cents]]), migrations });
const stateOf = (s: Deployment, id = 'n1') => s.run(s.member(id).read((state): unknown => state));

/** Starts an activation, and pauses the leader between its dry run and its report. */
async function pausedActivation(s: Deployment) {
  const leader = s.leader();
  const { opened, open } = gate();
  let isPaused = false;
  const { migrator } = s.replica(leader).runner!;
  const dryRun = migrator.dryRun.bind(migrator);
  migrator.dryRun = (registry) =>
    dryRun(registry).finally(() => {
      isPaused = true;
      return opened;
    });
  const activated = s.member(s.followers()[0]!).activate();
  activated.catch(() => undefined);
  await s.until(() => isPaused);
  return { leader, activated, resume: open };
}

test.each(PROTOCOLS)('on %s, old and new code stay correct before and after a migration', async (_, testCluster) => {
  const { cluster, run } = await virtualCluster(testCluster, { ...first, ...MANUAL });
  const old = (await run(cluster.connect())).as(first);
  const db = await run(cluster.restart('n1', currencies));
  const readEuros = () => run(db.read((state) => state.totals.get('EUR'), { beforeMigration: (state) => state.cents }));
  expect([await run(old.call.deposit(7)), await run(old.query.balance()), await readEuros()]).toEqual([7, 7, 7]);
  await expect(run(db.call.deposit(500, 'USD'))).rejects.toMatchObject(unsupported('by n2, n3.'));
  await expect(run(db.query.balance('USD'))).rejects.toMatchObject(unsupported('by n2, n3.'));
  await expect(run(db.read((state) => state.totals))).rejects.toMatchObject({ code: 'migration-pending' });
  for (const id of ['n2', 'n3']) await run(cluster.restart(id, currencies));
  expect(await run(db.activate())).toEqual({ stateVersion: 2, commands: { deposit: 1 } });
  expect([await run(old.call.deposit(1)), await run(old.query.balance()), await readEuros()]).toEqual([8, 8, 8]);
  expect([await run(db.call.deposit(500, 'USD')), await run(db.query.balance('USD'))]).toEqual([500, 500]);
});

describe.each(PROTOCOL_NAMES)('migrations on %s', (protocol) => {
  test('a migration replays, refuses old code, and can be retired after a snapshot', async () => {
    const s = await deployment(protocol);
    await s.deposit(7);
    await s.deploy(currencies);
    expect(await stateOf(s, 'n3')).toEqual(migratedWith(7));
    await expect(s.deploy(first, ['n3'])).rejects.toMatchObject({ cause: refusal('state version 2') });
    await expect(s.deploy(currenciesOnly, ['n3'])).rejects.toMatchObject({ cause: refusal('state version 1') });
    await s.deploy(currencies, ['n3']);
    await s.snapshot();
    await expect(s.deploy(first, ['n3'])).rejects.toMatchObject(refusal('state version 2'));
    await s.deploy(currenciesOnly, ['n3']);
    for (const id of IDS) expect(await stateOf(s, id)).toEqual(migratedWith(7));
  });

  test('a migration that throws changes nothing, and waits until every member has corrected code', async () => {
    const s = await deployment(protocol, MANUAL);
    await s.deploy(fragile);
    await s.deposit(-7);
    await expect(s.run(s.member('n1').activate())).rejects.toThrow(
      'cannot migrate the state: the account is overdrawn',
    );
    expect(s.health('n1').warnings).toMatchObject([{ code: 'migration-failed' }]);
    await s.deploy(first, ['n1']);
    expect(await s.deposit(-1)).toBe(-8);
    await s.deploy({ ...currencies, activation: 'automatic' }, ['n1', 'n2']);
    await s.deploy({ ...fragile, activation: 'automatic' }, ['n3']);
    expect(await s.release()).toMatchObject({ active: { stateVersion: 1 }, waitingFor: [{ id: 'n3' }] });
    await s.deploy({ ...currencies, activation: 'automatic' }, ['n3']);
    for (const id of IDS) expect(await stateOf(s, id)).toEqual(migratedWith(-8));
    expect(s.health('n1').warnings).toEqual([]);
  });
});

test('a call that overtakes the migration causes a new dry run, and activate() retries after a correction', async () => {
  const s = await deployment('Raft', MANUAL);
  await s.deploy(fragile);
  const { leader, activated, resume } = await pausedActivation(s);
  s.replica(leader).forwarder.mustWait = () => false;
  await s.deposit(-7);
  resume();
  await expect(s.run(activated)).rejects.toThrow('overdrawn');
  await expect(s.run(s.member('n1').activate())).rejects.toThrow('overdrawn');
  await s.advance(500);
  await s.deposit(10);
  await s.run(s.member('n1').activate());
  expect(await stateOf(s)).toEqual(migratedWith(3));
});

test('activate() reports an unknown outcome if it stops waiting for the migration', async () => {
  const s = await deployment('Raft', MANUAL);
  await s.deploy(currencies);
  const { activated, resume } = await pausedActivation(s);
  await expect(s.run(s.member('n1').activate({ timeoutMs: 200 }))).rejects.toMatchObject({ name: 'OutcomeUnknown' });
  resume();
  expect(await s.run(activated)).toMatchObject({ stateVersion: 2 });
});

test('a new cluster starts with the newest initial state, and runs no migration', async () => {
  const migrate = vi.fn(() => currencies.state);
  const s = await deployment('Raft', { ...currencies, ...MANUAL, migrate });
  await s.deposit(7);
  expect(await stateOf(s)).toEqual(migratedWith(7, 0));
  expect(migrate).not.toHaveBeenCalled();
});

test('a new cluster has the state version of its definition, also without signatures', async () => {
  const s = await deployment('Raft', { ...ALONE, stateVersion: 5 });
  expect((await s.release()).active).toEqual({ stateVersion: 5, commands: { deposit: 1 } });
});

test('a restored backup runs its pending migrations in order', async () => {
  const s = await deployment('Raft', ALONE);
  await s.deposit(7);
  const restored = await s.restore(await s.backUp('n1'), 'second');
  await expect(s.deploy({ ...restored, ...currenciesOnly }, ['n1'])).rejects.toMatchObject(refusal('state version 1'));
  const third = defineService({
    ...currenciesOnly,
    stateVersion: 3,
    previous: currencies,
    migrate: (old) => ({ ...old, migrations: old.migrations + 1 }),
  });
  await s.deploy({ ...restored, ...third }, ['n1']);
  expect(await stateOf(s)).toEqual(migratedWith(7, 2));
});

test.each([
  ['nothing', () => undefined, 'the result of migrate must be the new state'],
  ['a class instance', () => ({ ...currencies.state, pattern: /a/ }), 'state.pattern'],
])('a migration that returns %s fails its dry run', async (_, migrate, text) => {
  const s = await deployment('Raft', ALONE);
  await s.deploy({ ...currencies, migrate }, ['n1']);
  expect((await s.release()).waitingFor).toEqual([{ id: 'n1', reason: expect.stringContaining(text) }]);
});

test('a migration that overflows the stack stops the member, which can be rolled back', async () => {
  const s = await deployment('Raft', ALONE);
  const migrate = (): object => ({ ...migrate() });
  await expect(s.deploy({ ...currencies, migrate }, ['n1'])).rejects.toThrow('Maximum call stack');
  await s.deploy(first, ['n1']);
  expect(await s.deposit(7)).toBe(7);
});
