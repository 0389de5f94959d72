/** The shard that commits one of a command's first calls gives it a trial, as a member of a service does. */
import { randomUUID } from 'node:crypto';
import { ManualClock } from '@dsys/core/driver';
import * as paxos from '@dsys/paxos/shards-testing';
import * as raft from '@dsys/raft/shards-testing';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { shardOf } from '../../../packages/core/src/replicated/shards/store.ts';
import { StateSerializer } from '../../../packages/core/src/replicated/state-serializer.ts';
import { IDS, virtualTime } from './virtual-cluster.ts';

const REFUSED = { name: 'NotApplied', code: 'rejected', message: expect.stringContaining('is not deterministic') };

const keysOn = (shard: number) => [...'abcdefghij'].filter((key) => shardOf(key, 2) === shard);
const [[A, B], [C]] = [keysOn(0), keysOn(1)];
const CALLS = [
  ['one key', [A]],
  ['two keys on one shard', [A, B]],
  ['a key that is listed twice', [A, A]],
  ['keys on two shards', [A, C]],
] as const;

const initial = () => ({ ids: [] as unknown[] });
const queries = { ids: (values) => values.map(({ ids }) => ids) };

async function start(commands: object, { testShardedCluster } = raft, members = ['n1']) {
  const clock = new ManualClock(1_000_000);
  const logs: string[] = [];
  const { run, advance } = virtualTime(clock, logs);
  const log = (_: string, message: string, fields: object) => logs.push(`${message} ${JSON.stringify(fields)}`);
  const cluster = await run(testShardedCluster({ initial, commands, queries }, { clock, log, members }));
  onTestFinished(() => run(cluster.close()));
  return { cluster, run, advance, logs, db: await run(cluster.connect()) };
}

describe.each([
  ['Raft', raft],
  ['Multi-Paxos', paxos as unknown as typeof raft],
])('shards on %s', (_, protocol) => {
  test('refuse a call that stores a random ID, whatever its keys, and leave no key changed or locked', async () => {
    const create = ([first], id = randomUUID()) => void first.ids.push(id);
    const { cluster, db, run } = await start({ create }, protocol, IDS);
    for (const [, keys] of CALLS) await expect(run(db.at(...keys).create())).rejects.toMatchObject(REFUSED);

    await run(db.at(A, C).create('given'));
    expect(await run(db.at(A, B, C).ids())).toEqual([['given'], [], []]);
    for (const shard of [0, 1])
      expect(await run(cluster.shard(shard).member('n1').checkState())).toHaveProperty('index');
  });
});

describe.each(CALLS)('a call of %s', (_, keys) => {
  test('has three trials, which see the stored values and the arguments, and store nothing', async () => {
    const seen: unknown[] = [];
    function add(values, queue: string[]) {
      seen.push([this.keys, values.map(({ ids }) => ids.length), queue.shift()]);
      for (const { ids } of new Set(values)) ids.push([this.index, this.now, this.random(), Math.random(), new Date()]);
    }
    const { db, run } = await start({ add });
    for (let i = 0; i < 5; i++) await run(db.at(...keys).add(['first']));

    const runs = [0, 0, 0, 1, 1, 1, 2, 2, 2, 3, 4];
    expect(seen).toEqual(runs.map((length) => [keys, keys.map(() => length), 'first']));
  });
});

test('a call that fails in its trial is logged, and gives the error of the command', async () => {
  let runs = 0;
  const take = () => {
    throw new RangeError(`sold out in run ${++runs}`);
  };
  const { db, run } = await start({ take });
  await expect(run(db.at(A).take())).rejects.toThrow('take failed: sold out in run 2');
});

test('a trial refuses a command that deletes a key in every second run', async () => {
  let runs = 0;
  function drop([value]) {
    if (++runs % 2 === 0) this.delete(value);
  }
  const { db, run } = await start({ drop });
  await expect(run(db.at(A).drop())).rejects.toMatchObject(REFUSED);
});

test('a call that arrives while a snapshot reads the shard has its trial', async () => {
  const isReading = vi.spyOn(StateSerializer.prototype, 'isReading', 'get');
  onTestFinished(() => isReading.mockRestore());
  function create([value]) {
    value.ids.push(randomUUID());
  }
  const { db, run } = await start({ create });

  isReading.mockReturnValue(true);
  await expect(run(db.at(A).create()).finally(() => isReading.mockRestore())).rejects.toMatchObject(REFUSED);
});

test('a corrected version of a refused command runs', async () => {
  const create = ([value]) => void value.ids.push(randomUUID());
  const { cluster, db, run, advance } = await start({ create });
  await expect(run(db.at(A).create())).rejects.toMatchObject(REFUSED);

  const definition = { initial, queries, commands: { create: [create, ([value]) => value.ids.push('fixed')] } };
  await run(cluster.shard(0).restart('n1', { definition }));
  await advance(1_000);
  expect(await run(db.at(A).create())).toBe(1);
});

test('a refused call causes no warning about its result', async () => {
  let runs = 0;
  const preview = ([value]) => (++runs === 1 ? { ids: ['preview'] } : void value.ids.push('stored'));
  const { db, run, logs } = await start({ preview });
  await expect(run(db.at(A).preview())).rejects.toMatchObject(REFUSED);
  expect(logs.join('\n')).not.toContain('returned-state');
});
