import { defineSharded, testShardedCluster } from '@dsys/raft/shards-testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { bank, bankInCents } from '../sharded-bank.ts';
import { collect, shardedBank } from './sharded-cluster.ts';

const withIds = defineSharded({
  ...bank,
  commands: {
    ...bank.commands,
    nextId() {
      return this.index;
    },
  },
});

const rejected = (text: string) => ({ name: 'NotApplied', code: 'rejected', message: expect.stringContaining(text) });

/** Each of these values fills a batch. */
const large = (key: string, balance = 1) => [key, { balance, padding: new Uint8Array(2 ** 18) }] as const;

/** Starts a bank in which `ada` has 100, and an empty service with the same definition. */
async function sourceAndTarget(shards = 2) {
  const source = await shardedBank({}, 'Raft', withIds);
  const { run, clock } = source;
  const start = async () => {
    const cluster = await run(testShardedCluster(withIds, { clock, shards, members: ['n1'] }));
    onTestFinished(() => run(cluster.close()));
    return { targets: cluster, target: await run(cluster.connect()) };
  };
  const refuses = (call: Promise<unknown>, text: string) => expect(run(call)).rejects.toMatchObject(rejected(text));
  return { ...source, ...(await start()), start, refuses };
}

describe('freeze', () => {
  test('it refuses commands but not queries, also after a restart, until unfreeze', async () => {
    const { cluster, db, run, balances, status, warnings, stallTransfer } = await shardedBank();
    const { resume, outcome } = await stallTransfer('commit');
    expect(await run(db.freeze())).toEqual({ keys: 1 });
    resume();
    expect(await run(outcome)).toBe('NotApplied');
    await run(cluster.shard(0).member('n1').close());
    await run(cluster.shard(0).restart('n1'));
    for (const keys of [['ada'], ['ada', 'cy'], ['ada', 'bob']])
      await expect(run(db.at(...keys).deposit(1))).rejects.toMatchObject(rejected('unfreeze()'));
    expect(await balances()).toEqual([100, 0]);
    expect([(await status())[1]!.state, warnings(0)[0]!.code]).toEqual(['frozen', 'shard-frozen']);
    await run(db.unfreeze());
    expect(await run(db.at('ada', 'bob').deposit(1))).toBe(101);
  });

  test('its count includes a key that a committed but unfinished transaction creates', async () => {
    const { db, run, stallTransfer } = await shardedBank();
    const { caller } = await stallTransfer('finish');
    await run(caller.at('bob', 'cy').transfer(10));
    expect(await run(db.freeze())).toEqual({ keys: 3 });
  });
});

describe('import', () => {
  test("it copies all keys, and indexes continue above the source's, also in a second copy", async () => {
    const { db, run, target, targets, start } = await sourceAndTarget(3);
    await run(db.at('ada', 'bob').transfer(30));
    const first = await run(db.at('ada').nextId());
    const pages = [await run(collect(db.export()))];
    expect(await run(target.import(pages, { expectedKeys: 2 }))).toEqual({ keys: 2, skippedKeys: 0 });
    await run(targets.shard(target.shardOf('ada')).restart('n1'));
    const second = await run(target.at('ada').nextId());
    expect(second).toBeGreaterThan(first);
    const { target: third } = await start();
    await run(target.freeze());
    await run(third.import(target.export()));
    for (const key of ['ada', 'cy', 'fay']) expect(await run(third.at(key).nextId())).toBeGreaterThan(second);
    expect(await run(third.at('ada', 'bob').balances())).toEqual([70, 30]);
  });

  test('after an interruption, it refuses calls and other pages, and resumes with the same pages', async () => {
    const { run, target, targets, refuses } = await sourceAndTarget();
    const pages = [[large('ada'), large('bob')], [large('cy')]];
    function* interrupted() {
      yield pages[0]!;
      throw new Error('killed');
    }
    await expect(run(target.import(interrupted()))).rejects.toThrow('killed');
    const member = await run(targets.shard(0).restart('n1'));
    expect(member.health().warnings).toMatchObject([{ code: 'shard-importing' }]);
    const [one, both] = [target.at('ada'), target.at('ada', 'bob')];
    for (const call of [one.balances, both.balances, () => one.deposit(1), () => collect(target.export())])
      await refuses(call(), 'repeat import()');
    for (const other of [[large('ada', 2), large('bob')], [large('ada')]])
      await refuses(target.import([other]), 'these pages differ');
    const progress: number[] = [];
    const result = await run(target.import(pages, { onProgress: ({ keys }) => progress.push(keys) }));
    expect([result, progress]).toEqual([{ keys: 3, skippedKeys: 2 }, [2, 3]]);
    for (const key of ['ada', 'bob', 'cy']) expect(await run(target.at(key).balances())).toEqual([1]);
  });

  test('if it has ended on only one shard, a repetition ends it on the other, and keeps later writes', async () => {
    const { db, run, target, targets, refuses } = await sourceAndTarget();
    const stop = new AbortController();
    const first = targets.shard(0).member('n1');
    first.on('applied', ({ name }) => name === '$endImport' && stop.abort());
    await expect(run(target.with({ signal: stop.signal }).import(db.export()))).rejects.toMatchObject({
      code: 'aborted',
    });
    expect(await run(target.status())).toMatchObject([{ state: 'open' }, { state: 'importing' }]);
    await run(target.at('ada', 'cy').transfer(5));
    await refuses(target.abortImport(), 'has ended on shard 0');
    await run(target.import(db.export()));
    await refuses(target.import([[['ada', { balance: 100 }], large('cy')]]), 'Import into a new service');
    expect(await run(target.at('ada', 'bob', 'cy').balances())).toEqual([95, 0, 5]);
  });

  test('a wrong count, a changing source or a second importer keeps the service closed until abortImport', async () => {
    const { db, run, target, refuses } = await sourceAndTarget();
    const ada = ['ada', { balance: 1 }] as const;
    const partlyRead = db.export();
    await run(partlyRead.next());
    async function* overtaken() {
      await target.import([], { expectedKeys: 1 }).catch(() => undefined);
      yield [ada];
    }
    for (const [attempt, text] of [
      [() => target.import([[ada]], { expectedKeys: 2 }), 'expectedKeys is 2'],
      [() => target.import([[ada], [ada]]), 'repeat a key'],
      [() => target.import(partlyRead), 'the source has 1 keys'],
      [() => target.import(db.export(), { onProgress: () => db.at('ada').deposit(1) }), 'freeze() it first'],
      [() => target.import(overtaken()), 'one at a time'],
    ] as const) {
      await refuses(attempt(), text);
      await refuses(target.at('bob').deposit(1), 'abortImport()');
      await run(target.abortImport());
      expect(await run(collect(target.export()))).toEqual([]);
    }
  });

  test('it refuses a service that has data, another state version and malformed pages', async () => {
    const { db, run, target, balances, refuses } = await sourceAndTarget();
    await refuses(db.import([]), 'already has data');
    await run(db.abortImport());
    expect(await balances()).toEqual([100, 0]);
    await refuses(target.as(bankInCents).import(db.export()), 'The export has state version 1');
    await refuses(target.as(bankInCents).import([]), 'another state version');
    for (const [pages, message] of [
      [db.export, /pages must be/],
      [new Map([['ada', {}]]), /\[key, value\] pair/],
      [[[[1, {}]]], /key must be/],
      [[[['ada', 1]]], /"ada" must be an object/],
      [[[['ada', [new Uint8Array(2 ** 19)]]]], /size of the value of "ada"/],
    ])
      await expect(run(target.import(pages))).rejects.toThrow(message);
  });
});

describe('a shard that has lost all disks, and has never been in a transaction', () => {
  test('it refuses calls until the loss is accepted, repeats no index, and detects each further loss', async () => {
    const { cluster, run } = await shardedBank({}, 'Raft', withIds);
    let db = await run(cluster.connect());
    for (const [lost, kept] of [
      ['ada', 'bob'],
      ['ada', 'bob'],
      ['bob', 'ada'],
    ] as const) {
      const shard = cluster.shard(db.shardOf(lost));
      const before = await run(db.at(lost).nextId());
      await run(shard.wipe('n1'));
      await run(shard.restart('n1'));
      db = await run(cluster.connect());
      await expect(run(db.at(lost).balances())).rejects.toMatchObject(rejected('acceptDataLoss'));
      const other = await run(db.at(kept).nextId());
      await run(db.acceptDataLoss());
      expect(await run(db.at(kept).nextId())).toBeLessThan(other + 100);
      expect(await run(db.at(lost).nextId())).toBeGreaterThan(before);
    }
  });
});
