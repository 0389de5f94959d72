/** The rules of transactions, through the public API of each protocol and of shards. */
import { ManualClock } from '@dsys/core/driver';
import { original } from '@dsys/core/service';
import { FORMAT_LEVEL } from '@dsys/core/service/internal';
import * as paxos from '@dsys/paxos/service-testing';
import * as pbft from '@dsys/pbft/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { defineSharded } from '@dsys/raft/shards-testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { bank } from '../sharded-bank.ts';
import { AT_LEVEL_6 } from './old-level.ts';
import { PAYMENTS } from './payments.ts';
import { shardedBank } from './sharded-cluster.ts';
import { virtualTime } from './virtual-cluster.ts';

const NESTED_CALL = 'A command cannot make a call';
const initial = () => ({ ada: 100, bob: 0, queue: [1, 2], users: new Map() });

const PROTOCOLS = {
  Raft: raft.testCluster,
  'Multi-Paxos': paxos.testCluster,
  PBFT: (options) => pbft.testCluster({ ...options, accept: () => true }),
};

async function start(protocol: string, commands: object, options: object = {}) {
  const clock = new ManualClock(1_000_000);
  const { run } = virtualTime(clock, []);
  const codes: unknown[] = [];
  const log = (_level, _message, { code, node }) => codes.push(`${node} ${code}`);
  const queries = { all: (state) => state, ranking: ({ queue }) => queue.sort((a, b) => b - a) };
  const cluster = await run(PROTOCOLS[protocol]({ state: initial(), commands, queries, clock, log, ...options }));
  onTestFinished(() => run(cluster.close()));
  return { cluster, run, codes, db: await run(Promise.resolve(cluster.connect())) };
}

describe.each(Object.keys(PROTOCOLS))('on %s', (protocol) => {
  test('nothing changes after a throw, a result that cannot be returned, a lossy value, a nested call or a query', async () => {
    const failing = {
      overdrawn() {
        throw new RangeError('overdrawn');
      },
      'result cannot be serialized': () => new URL('https://example.com'),
      'state.users cannot be stored': (state) => (state.users.ada = 1),
      [NESTED_CALL]: () => void db.call.pay('overdrawn'),
    };
    const pay = (state, failure: string) => [(state.ada -= 500), state.queue.shift(), failing[failure](state)][2];
    const { run, db } = await start(protocol, { pay });

    for (const failure of Object.keys(failing)) await expect(run(db.call.pay(failure))).rejects.toThrow(failure);
    expect(await run(db.query.ranking())).toEqual([2, 1]);
    expect(await run(db.query.all())).toEqual(initial());
  });

  test.each([false, true])(
    'a failed command or a query changes no registered instance (strict: %s)',
    async (strict) => {
      const { cluster, run, db } = await start(protocol, PAYMENTS.commands, { ...PAYMENTS, strict });
      await expect(run(db.call.pay('a', 30))).rejects.toThrow('overdrawn');
      expect(await run(db.query.peek('a'))).toBe(true);
      expect([await run(db.call.pay('a', 0)), await run(db.call.pay('a', 0))]).toEqual(['paid', 'duplicate']);
      expect([await run(db.query.paid()), cluster.stateOf('n1').paid.ids]).toEqual([['a'], ['a']]);
    },
  );

  test('Math.random does not advance this.random(), so one member may draw from it alone', async () => {
    let runs = 0;
    function draw(state) {
      const first = Math.random();
      if (runs++ === 0) Math.random();
      state.drawn = [first, this.random()];
      return state.drawn;
    }
    const { cluster, run, db } = await start(protocol, { draw });
    const drawn = await run(db.call.draw());

    expect(new Set(drawn).size).toBe(2);
    await run(db.query.all());
    for (const id of ['n1', 'n2', 'n3']) {
      const state = protocol === 'PBFT' ? cluster.stateOf(id) : await run(cluster.member(id).query.all());
      expect(state.drawn).toEqual(drawn);
    }
  });

  test('a function that opens too much is logged once, unless it is a query with original()', {
    tags: 'extended',
  }, async () => {
    const commands = {
      fill: (state) => void (state.bytes = new Uint8Array(26_000_000)),
      slow: (state) => state.bytes[0],
    };
    const queries = { fast: (state) => original(state).bytes[0] };
    const options = protocol === 'PBFT' ? {} : { members: ['n1'], checkIntervalMs: 0 };
    const { run, db, codes } = await start(protocol, commands, { ...options, queries });
    const scans = () => codes.filter((code) => code === 'n1 large-scan');
    await run(db.call.fill());
    await run(db.query.fast());
    expect(scans()).toEqual([]);

    for (const name of ['slow', 'slow']) await run(db.call[name]());
    expect(scans()).toHaveLength(1);
  });
});

test.each(['Raft', 'Multi-Paxos'])('on %s, a new cluster with types undoes its very first call', async (protocol) => {
  const clock = new ManualClock(1_000_000);
  const { run } = virtualTime(clock, []);
  const cluster = await run(PROTOCOLS[protocol]({ ...PAYMENTS, clock }));
  onTestFinished(() => run(cluster.close()));
  const { call } = cluster.member('n1');

  expect(cluster.member('n1').status().formatLevel.active).toBe(FORMAT_LEVEL);
  await expect(run(call.pay('a', 30))).rejects.toThrow('overdrawn');
  expect(await run(call.pay('a', 0))).toBe('paid');
});

function stamp(this: { now: number }) {
  return [Date.now(), Date.parse(new Date().toISOString())].map((time) => time - this.now);
}

test.each(['Raft', 'Multi-Paxos'])('on %s, Date reads this.now', async (protocol) => {
  const { run, db } = await start(protocol, { stamp });
  expect(await run(db.call.stamp())).toEqual([0, 0]);
});

test('on PBFT, a command that reads the clock fails', async () => {
  const { run, db } = await start('PBFT', { stamp: () => Date.now() });
  await expect(run(db.call.stamp())).rejects.toThrow('PBFT has no agreed time. Pass the time as an argument');
});

describe('on shards', () => {
  let client = null;
  const definition = defineSharded({
    ...bank,
    commands: {
      ...bank.commands,
      stamp,
      draw: () => Math.random(),
      store([account], kind: string) {
        account.balance = 0;
        if (kind === 'call') void (async () => client.at('bob').deposit(1))().catch(() => undefined);
        if (kind === 'Map') account.extra = Object.assign(new Map(), { ada: 1 });
        if (kind === 'Buffer') account.extra = Buffer.of(1);
      },
    },
  });

  test.each([
    ['Map', 'value.extra cannot be stored, because it is a Map with the property "ada"'],
    ['Buffer', 'value.extra cannot be serialized, because it is an instance of Buffer. Store new Uint8Array(buffer)'],
    ['call', NESTED_CALL],
  ])('a %s fails the command, on one key and on several', async (kind, message) => {
    const { run, db, balances } = await shardedBank({}, 'Raft', definition);
    client = db;
    for (const keys of [['ada'], ['ada', 'bob']])
      await expect(run(db.at(...keys).store(kind))).rejects.toThrow(message);
    expect(await balances()).toEqual([100, 0]);
  });

  test('a log of format level 6 stores a lossy value without its lost part', async () => {
    const { run, db, balances } = await shardedBank(AT_LEVEL_6, 'Raft', definition);
    await run(db.at('ada').store('Map'));
    expect(await balances()).toEqual([0, 0]);
  });

  test('Date reads this.now, and Math.random gives the same number in a second run', async () => {
    const { run, db } = await shardedBank({ strict: true }, 'Raft', definition);
    expect(await run(db.at('ada').stamp())).toEqual([0, 0]);
    expect(await run(db.at('ada').draw())).not.toBe(await run(db.at('ada').draw()));
  });
});
