import { expect, test } from 'vitest';
import { bank, bankInCents } from '../sharded-bank.ts';
import { gate } from './scenario.ts';
import { shardedBank } from './sharded-cluster.ts';
import { IDS } from './virtual-cluster.ts';

const warning = (code: string, text: string) => ({ code, detail: expect.stringContaining(text) });

async function rollout(options: { members?: string[]; [option: string]: unknown } = {}, protocol = 'Raft') {
  const s = await shardedBank(options, protocol);
  const { cluster, run, advance } = s;
  const member = (shard: number) => cluster.shard(shard).member('n1');
  const until = async (condition: () => boolean) => {
    for (let steps = 0; steps < 1_500 && !condition(); steps++) await advance(20);
    expect(condition(), String(condition)).toBe(true);
  };
  const versions = () => [0, 1].map((shard) => member(shard).status().release!.active.stateVersion);
  return {
    ...s,
    member,
    until,
    versions,
    untilMigrated: () => until(() => String(versions()) === '2,2'),
    untilWarning: (shard: number, text: string) =>
      until(() => s.warnings(shard).some(({ detail }) => detail.includes(text))),
    async deploy(shard: number, definition: object = bankInCents, ids = options.members ?? ['n1'], more = {}) {
      for (const id of ids) await run(cluster.shard(shard).restart(id, { definition, ...more }));
    },
  };
}

test.each([
  [0, 'cy'],
  [1, 'dan'],
])(
  'if migrate throws on a late write to shard %i, no shard migrates, and all can be rolled back',
  async (shard, key) => {
    const { db, run, deploy, untilWarning, versions, balances, warnings, advance } = await rollout();
    await deploy(shard);
    await run(db.at(key).deposit(13));
    await deploy(1 - shard);
    await untilWarning(shard, `key "${key}": cannot convert`);
    await run(db.at('ada', 'bob').transfer(1));
    expect(versions()).toEqual([1, 1]);
    for (const each of [0, 1]) await deploy(each, bank);
    await advance(1_200);
    expect([await balances(), warnings(0), warnings(1)]).toEqual([[99, 1], [], []]);
  },
);

test('if the members of one shard get different results, no shard migrates until they agree', async () => {
  const { deploy, untilWarning, untilMigrated, versions, balances } = await rollout({ members: IDS }, 'Multi-Paxos');
  await deploy(0, { ...bankInCents, migrate: () => ({ cents: 1 }) }, ['n2']);
  await deploy(0, bankInCents, ['n1', 'n3']);
  await deploy(1);
  await untilWarning(0, 'different results');
  expect([await balances(), versions()]).toEqual([
    [100, 0],
    [1, 1],
  ]);
  await deploy(0, bankInCents, ['n2']);
  await untilMigrated();
  expect(await balances()).toEqual([100, 0]);
});

test.each(['commit', 'finish'] as const)(
  'a caller that stalls before %s neither delays a migration nor loses its write',
  async (step) => {
    const { run, deploy, untilMigrated, stallTransfer, balances, member } = await rollout({ activation: 'manual' });
    for (const shard of [0, 1]) await deploy(shard);
    const { resume, outcome } = await stallTransfer(step, 60_000);
    await run(member(0).activate());
    await untilMigrated();
    resume();
    expect([await run(outcome), await balances()]).toEqual(['ok', [70, 30]]);
  },
);

test('a vote binds a shard across restarts and membership changes, for as long as shard 0 is down', async () => {
  const { cluster, db, run, advance, deploy, untilWarning, untilMigrated, warnings, member } = await rollout();
  await run(db.at('bob').deposit(5));
  for (const shard of [0, 1]) await deploy(shard);
  await untilWarning(1, 'holds writes back');
  await run(cluster.shard(0).crash('n1'));
  await untilWarning(1, 'the decision of shard 0');
  await run(member(1).close());
  await expect(deploy(1, bank)).rejects.toThrow('has voted to activate state version 2');
  await deploy(1);
  await run(member(1).members.add('n2', 'n2'));
  await deploy(1, bankInCents, ['n2']);
  await advance(10_000);
  const impatient = db.with({ timeoutMs: 5_000 });
  expect(await run(db.at('bob').balances())).toEqual([5]);
  for (const keys of [['bob'], ['bob', 'dan']])
    await expect(run(impatient.at(...keys).deposit(1))).rejects.toMatchObject({ name: 'NotApplied' });
  expect(warnings(1)).toContainEqual(warning('migration-waiting', 'the decision of shard 0'));
  await deploy(0);
  await untilMigrated();
  expect(await run(db.at('ada', 'bob').balances())).toEqual([100, 5]);
});

test('shard 0 aborts if a vote is missing, and a shard that was down learns of that', async () => {
  const { cluster, db, run, deploy, untilWarning, untilMigrated, balances } = await rollout();
  for (const shard of [0, 1]) await deploy(shard);
  await untilWarning(1, 'holds writes back');
  await run(cluster.shard(1).crash('n1'));
  await untilWarning(0, 'the vote of shard 1');
  expect(await run(db.at('ada').deposit(1))).toBe(101);
  await deploy(1);
  await untilMigrated();
  expect(await balances()).toEqual([101, 0]);
});

test('activate() on one shard migrates all, or names the shard that cannot', async () => {
  const { db, run, advance, deploy, versions, member } = await rollout({ activation: 'manual' });
  for (const shard of [0, 1]) await deploy(shard);
  await advance(4_000);
  expect(versions()).toEqual([1, 1]);
  await run(db.at('bob').deposit(13));
  await expect(run(member(0).activate())).rejects.toThrow('shard 1 cannot migrate: key "bob"');
  await run(db.at('bob').deposit(1));
  await run(member(1).activate());
  expect(versions()).toEqual([2, 2]);
  expect(await run(member(0).activate())).toMatchObject({ stateVersion: 2 });
});

test('a command that only one shard has activated is rejected on the other, with a remedy that works', async () => {
  const { db, run, deploy, member } = await rollout({ activation: 'manual' });
  const next = { ...bank, commands: { ...bank.commands, touch: () => 'touched' } };
  for (const shard of [0, 1]) await deploy(shard, next);
  await run(member(0).activate());
  const touch = () => run(db.as(next).at('bob').touch());
  await expect(touch()).rejects.toThrow(/"touch" is not active yet.*On shards.*member of each shard.*activate\(\)/);
  expect(member(1).status().release!.pending!.commands).toHaveProperty('touch');

  await run(member(1).activate());
  expect(await touch()).toBe('touched');
});

test('a migration that awaits its activation warns with where to call activate(), and that call ends the warning', async () => {
  const { run, advance, deploy, untilWarning, untilMigrated, member, warnings } = await rollout({
    activation: 'manual',
  });
  for (const shard of [0, 1]) await deploy(shard);
  await untilWarning(1, 'It needs its activation');
  expect(warnings(1)).toEqual([warning('migration-waiting', 'call activate() on a member of this shard')]);

  await run(member(1).activate());
  await untilMigrated();
  await advance(2_000);
  expect([warnings(0), warnings(1)]).toEqual([[], []]);
});

test('no migration starts during a pause for backups', async () => {
  const { db, run, advance, deploy, versions, untilMigrated } = await rollout();
  const { opened, open } = gate();
  const paused = db.pauseTransactions(() => opened);
  await advance(100);
  for (const shard of [0, 1]) await deploy(shard);
  await advance(4_000);
  expect(versions()).toEqual([1, 1]);
  open();
  await run(paused);
  await untilMigrated();
});

test('a member that is down postpones the migration of all shards, which accept writes meanwhile', async () => {
  const s = await rollout({ members: IDS, activation: 'manual' });
  for (const shard of [0, 1]) await s.deploy(shard);
  await s.run(s.cluster.shard(1).crash('n3'));
  const activated = s.member(0).activate({ timeoutMs: 120_000 });
  await s.until(() => s.member(1).status().release!.waitingFor[0]?.id === 'n3');
  await s.run(s.db.at('ada', 'bob').transfer(1));
  expect(s.versions()).toEqual([1, 1]);
  await s.deploy(1, bankInCents, ['n3']);
  await s.run(activated);
  await s.untilMigrated();
  expect(await s.balances()).toEqual([99, 1]);
});
