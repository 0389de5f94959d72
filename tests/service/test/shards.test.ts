import { defineSharded } from '@dsys/core/shards';
import { describe, expect, test } from 'vitest';
import { bank, bankInCents } from '../sharded-bank.ts';
import { collect, shardedBank } from './sharded-cluster.ts';

const IDLE = { state: 'open', lockedKeys: 0, decisions: 0, waitingCalls: 0 };
const notApplied = (code: string, text = '') => ({ name: 'NotApplied', code, message: expect.stringContaining(text) });
const warning = (code: string, text = '') => ({ code, detail: expect.stringContaining(text) });

describe('calls', () => {
  test.each(['Raft', 'Multi-Paxos'])(
    'a command changes all its keys, or none if it throws, on %s',
    async (protocol) => {
      const { db, run, balances, status } = await shardedBank({ strict: true }, protocol);
      await run(db.at('ada', 'bob').transfer(30));
      const failure = { name: 'CommandFailed', command: 'transfer', cause: { code: 'overdrawn' } };
      for (const to of ['bob', 'cy']) await expect(run(db.at('ada', to).transfer(71))).rejects.toMatchObject(failure);
      await run(db.at('ada', 'ada').transfer(5));
      expect(await status()).toMatchObject([{ keys: 1, lockedKeys: 0 }, { keys: 1 }]);
      expect(await balances()).toEqual([70, 30]);
      expect(await run(db.at('bob', 'ada').remove())).toEqual(['bob', 'ada']);
      await run(db.at('cy', 'dan').deposit(0));
      expect([await balances(), await run(collect(db.export()))]).toEqual([[0, 0], []]);
    },
  );

  test('each kind of call takes the documented log entries', async () => {
    const { cluster, db, run } = await shardedBank();
    const names: string[] = [];
    for (const shard of [0, 1])
      cluster
        .shard(shard)
        .member('n1')
        .on('applied', ({ name }) => names.push(name));
    const entriesOf = (call: Promise<unknown>) => run(call).then(() => names.splice(0));
    expect(await entriesOf(db.at('ada', 'cy').transfer(1))).toEqual(['transfer']);
    expect(await entriesOf(db.at('ada').balances())).toEqual([]);
    expect(await entriesOf(db.at('bob', 'ada').deposit(1))).toEqual(['$time', '$lock', 'deposit', '$finish']);
    expect(await entriesOf(db.at('ada', 'bob').balances())).toEqual(['$lock', '$read', '$finish']);
  });

  test('a command that exceeds a limit or misuses its values changes nothing', async () => {
    const commands = {
      ...bank.commands,
      pad: (values, bytes) => void values.map((value) => Object.assign(value, { padding: new Uint8Array(bytes) })),
      badResult: ([account]) => [account.balance++, () => 1],
      largeResult: ([account]) => [account.balance++, new Uint8Array(2 ** 20)],
      badValue: ([from, to]) => void Object.assign(to, { balance: from.balance--, pattern: /x/ }),
      assign: (values) => (values[0] = { balance: 1 }),
      deleteByKey() {
        this.delete('ada');
      },
    };
    const { db, run, balances } = await shardedBank({}, 'Raft', { ...bank, commands });
    const both = db.at('ada', 'bob');
    for (const name of ['badResult', 'largeResult', 'badValue', 'assign', 'deleteByKey'])
      await expect(run(both[name]()), name).rejects.toMatchObject({ name: 'CommandFailed' });
    await expect(run(both.deposit(/x/))).rejects.toMatchObject(notApplied('bad-value'));
    await expect(run(both.pad(300_000))).rejects.toMatchObject({ cause: { code: 'too-large' } });
    for (const key of ['ada', 'cy', 'hal']) await run(db.at(key).pad(500_000));
    await expect(run(db.at('ada', 'cy', 'bob').deposit(1))).rejects.toMatchObject({
      command: 'deposit',
      cause: { code: 'too-large' },
    });
    await run(both.transfer(1));
    expect(await balances()).toEqual([99, 1]);
    expect((await run(db.export().next())).value).toHaveLength(2);
    for (const keys of [[], [1], [['ada']], ['x'.repeat(513)], Array(101).fill('a')])
      expect(() => db.at(...keys)).toThrow(/key/);
    expect(await run(db.at(...Array(100).fill('x'.repeat(512))).balances())).toHaveLength(100);
    expect(() => db.with({ stale: true })).toThrow(/stale/);
  });

  test.each([
    [{ initial: { balance: 0 } }, /initial/],
    [{ initial: () => 0 }, /initial/],
    [{ state: {} }, /initial/],
    [{ commands: { $lock: () => 1 } }, /leading \$/],
    [{ commands: { add: async () => 1 } }, /synchronous/],
    [{ queries: { deposit: () => 1 } }, /different from all commands/],
    [{ previous: bank, migrate: () => ({}) }, /stateVersion/],
  ])('defineSharded rejects %o', (change, message) => {
    expect(() => defineSharded({ ...bank, ...change })).toThrow(message);
  });
});

describe('recovery', () => {
  test.each([
    ['commit', 100],
    ['finish', 70],
  ] as const)('if the caller dies before %s, a read waits and returns %i', async (step, balance) => {
    const { db, run, advance, balances, status, stallTransfer } = await shardedBank();
    await stallTransfer(step);
    expect((await status())[0]!.locks).toEqual([{ key: 'ada', waitingFor: 1 }]);
    expect(await run(db.at('ada').balances())).toEqual([balance]);
    expect(await balances()).toEqual([balance, 100 - balance]);
    await advance(1_500);
    expect(await status()).toMatchObject([IDLE, IDLE]);
  });

  test.each(['commit', 'finish'] as const)(
    'a caller that resumes %s after recovery loses no later write',
    async (step) => {
      const { db, run, balances, stallTransfer } = await shardedBank();
      const { resume, outcome } = await stallTransfer(step);
      await run(db.at('ada').deposit(5));
      resume();
      expect([await run(outcome), await balances()]).toEqual(['ok', [75, 30]]);
    },
  );

  test('while the home is down, its locks stay and are reported, and other keys work', async () => {
    const { cluster, db, run, advance, balances, warnings, stallTransfer } = await shardedBank();
    await stallTransfer('finish');
    await run(cluster.shard(1).crash('n1'));
    await advance(600);
    expect(warnings(0)).toEqual([]);
    await expect(run(db.with({ signal: AbortSignal.abort() }).at('cy').deposit(1))).rejects.toMatchObject(
      notApplied('aborted'),
    );
    const hasty = (await run(cluster.connect())).with({ timeoutMs: 300 });
    await expect(run(hasty.at('ada').deposit(1))).rejects.toMatchObject(notApplied('timeout', 'locked'));
    await expect(run(hasty.at('cy', 'bob').deposit(1))).rejects.toMatchObject(notApplied('timeout', 'Shard 1'));
    expect(await run(db.at('cy').deposit(1))).toBe(1);
    expect(warnings(0)).toEqual([warning('keys-locked', 'shard 1, such as ["ada"]')]);
    await run(cluster.shard(1).restart('n1'));
    expect(await balances()).toEqual([70, 30]);
    await advance(2_000);
    expect(warnings(0)).toEqual([]);
  });

  test('a decision outlasts its deadline while the participant is down', async () => {
    const { cluster, run, advance, balances, stallTransfer } = await shardedBank();
    await stallTransfer('finish');
    await run(cluster.shard(0).crash('n1'));
    await advance(2_500);
    await run(cluster.shard(0).restart('n1'));
    expect(await balances()).toEqual([70, 30]);
  });
});

test('a client and the other shard follow a shard whose only member is replaced at once', async () => {
  const { cluster, run, balances, stallTransfer } = await shardedBank();
  const home = cluster.shard(1);
  await run(home.member('n1').members.add('n2', 'n2'));
  await run(home.restart('n2'));
  await run(home.member('n2').members.remove('n1'));
  await run(home.crash('n1'));
  await stallTransfer('finish');
  expect(await balances()).toEqual([70, 30]);
});

describe('backups and export', () => {
  test('a pause waits for open transactions, and holds back only calls across shards', async () => {
    const { db, run, balances, stallTransfer } = await shardedBank();
    await stallTransfer('finish');
    const hasty = db.with({ timeoutMs: 100 }).pauseTransactions(() => undefined);
    await expect(run(hasty)).rejects.toMatchObject(notApplied('timeout', '"ada" was locked for shard 1'));
    const work = async () => {
      const status = await db.status();
      await expect(db.with({ timeoutMs: 700 }).at('ada', 'bob').transfer(1)).rejects.toMatchObject(
        notApplied('timeout', 'paused'),
      );
      await db.at('ada').deposit(1);
      return status;
    };
    expect(await run(db.pauseTransactions(work))).toMatchObject([
      { state: 'paused', lockedKeys: 0 },
      { state: 'paused' },
    ]);
    await expect(run(db.pauseTransactions(() => Promise.reject(new Error('disk full'))))).rejects.toThrow('disk full');
    expect(await balances()).toEqual([71, 30]);
  });

  test('a pause that expires before its work ends rejects', async () => {
    const { db, run } = await shardedBank();
    const paused = db.pauseTransactions(() => db.at('ada', 'bob').transfer(1), { maxPauseMs: 100 });
    await expect(run(paused)).rejects.toMatchObject(notApplied('timeout', 'maxPauseMs'));
  });

  test.each([0, 1])('shard %i refuses calls after it has lost all disks, until the loss is accepted', async (shard) => {
    const { cluster, db: running, run, advance, warnings } = await shardedBank();
    await run(running.at('ada', 'bob').transfer(30));
    await run(cluster.shard(shard).wipe('n1'));
    await run(cluster.shard(shard).restart('n1'));
    await expect(run(running.at(shard === 0 ? 'ada' : 'bob').balances())).rejects.toThrow('restart the client');

    const db = await run(cluster.connect());
    const lost = db.at(shard === 0 ? 'ada' : 'bob');
    for (const call of [lost.balances, () => lost.deposit(1), db.at('ada', 'bob').balances, () => collect(db.export())])
      await expect(run(call())).rejects.toMatchObject(notApplied('rejected', 'acceptDataLoss'));
    await advance(100);
    expect(warnings(shard)).toEqual([warning('shard-inconsistent', `shard ${1 - shard}`)]);
    await run(db.acceptDataLoss());
    expect(await run(db.at('ada', 'bob').balances())).toEqual(shard === 0 ? [0, 30] : [70, 0]);
  });

  test('an export includes a key that a committed but unfinished transaction creates', async () => {
    const { db, run, stallTransfer } = await shardedBank();
    const { caller } = await stallTransfer('finish');
    await run(caller.at('bob', 'cy').transfer(10));
    await run(caller.at('bob', 'hal').balances());
    expect(Object.fromEntries(await run(collect(db.export())))).toEqual({
      ada: { balance: 70 },
      bob: { balance: 20 },
      cy: { balance: 10 },
    });
  });
});

describe('releases', () => {
  test('a new signature serves old and new callers, and older code is then refused', async () => {
    const { cluster, db, run } = await shardedBank();
    const { deposit } = bank.commands;
    const times = {
      signature: 2,
      run: (values, amount, count) => deposit(values, amount * count),
      olderSignatures: { 1: deposit },
    };
    const definition = defineSharded({ ...bank, commands: { ...bank.commands, deposit: [deposit, times] } });
    const newCall = () => run(db.as(definition).at('ada', 'bob').deposit(2, 3));
    await expect(newCall()).rejects.toMatchObject(notApplied('unsupported-command'));
    for (const shard of [0, 1]) await run(cluster.shard(shard).restart('n1', { definition }));
    expect([await newCall(), await run(db.at('ada', 'bob').deposit(1))]).toEqual([106, 107]);
    await expect(run(cluster.shard(0).restart('n1', { definition: bank }))).rejects.toMatchObject({
      code: 'unsupported-version',
    });
  });

  test('a pending command version is no migration, and its predecessor can be retired once it is active', async () => {
    const { cluster, db, run, advance, warnings } = await shardedBank({ shards: 1, activation: 'manual' });
    const deploy = (first: unknown) =>
      run(cluster.shard(0).restart('n1', { definition: { ...bank, commands: { deposit: [first, () => 'closed'] } } }));
    const member = await deploy(bank.commands.deposit);
    await advance(600);
    expect([await run(db.at('ada').deposit(1)), warnings(0)]).toEqual([101, []]);
    await run(member.activate());
    await run(member.close());
    await deploy('retired');
    expect(await run(db.at('ada').deposit(1))).toBe('closed');
  });

  test('a migration waits for all shards, and can be rolled back until then', async () => {
    const { cluster, db, run, advance, balances, status, warnings } = await shardedBank();
    const deploy = (shard: number, definition: object) => run(cluster.shard(shard).restart('n1', { definition }));
    const versions = async () => (await status()).map(({ stateVersion }) => stateVersion);
    await deploy(0, bankInCents);
    await advance(1_200);
    expect([await balances(), await versions(), warnings(0)]).toEqual([
      [100, 0],
      [1, 1],
      [warning('migration-waiting', 'Deploy')],
    ]);
    await deploy(0, bank);
    await deploy(1, bankInCents);
    await advance(1_200);
    expect(await versions()).toEqual([1, 1]);
    await deploy(0, bankInCents);
    await advance(1_500);
    expect([await balances(), await versions()]).toEqual([
      [100, 0],
      [2, 2],
    ]);
    await deploy(0, bankInCents);
    await expect(run(collect(db.export()))).rejects.toMatchObject(notApplied('migration-pending'));
    expect(await run(collect(db.as(bankInCents).export()))).toEqual([['ada', { cents: 10_000 }]]);
  });

  test('if the dry run fails on one shard, no shard migrates until its data is corrected', async () => {
    const { cluster, db, run, advance, balances, status, warnings } = await shardedBank();
    await run(db.at('ada', 'bob').transfer(13));
    for (const shard of [0, 1]) await run(cluster.shard(shard).restart('n1', { definition: bankInCents }));
    await advance(1_500);
    expect(await status()).toMatchObject([{ stateVersion: 1 }, { stateVersion: 1 }]);
    expect(warnings(1)).toEqual([warning('migration-failed', 'cannot convert bob')]);
    await run(db.at('ada', 'bob').transfer(1));
    expect(await run(cluster.shard(1).member('n1').activate())).toMatchObject({ stateVersion: 2 });
    expect(await balances()).toEqual([86, 14]);
  });
});
