/** Every callback sees the `AsyncLocalStorage` value of the code that passed it in, whatever runs beside it. */
import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { type Clock, ManualClock } from '@dsys/core/driver';
import { defineService } from '@dsys/core/service';
import * as pbft from '@dsys/pbft/service-testing';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { shardedBank } from './sharded-cluster.ts';
import { PROTOCOLS, virtualTime } from './virtual-cluster.ts';

const tenant = new AsyncLocalStorage<string>();
afterAll(() => tenant.disable());

const TENANTS = ['ada', 'bob', 'eve'];
const current = () => tenant.getStore() ?? 'none';
const asEach = <T>(call: () => T) => TENANTS.map((name) => tenant.run(name, call));

/** Like real timers, those of this clock inherit the context of the code that set them. */
const inheriting = (clock: ManualClock): Clock => ({
  now: () => clock.now(),
  wallNow: () => clock.wallNow(),
  wakeAfter: (delayMs, wake) => clock.wakeAfter(delayMs, AsyncResource.bind(wake)),
  nextTurn: (turn) => clock.nextTurn(AsyncResource.bind(turn)),
});

describe.each(PROTOCOLS)('a service on %s', (_, testCluster) => {
  async function start() {
    const clock = new ManualClock(1_000_000);
    const { run, advance } = virtualTime(clock, []);
    const seen = new Set<string>();
    const note = (callback: string) => void seen.add(`${callback} as ${current()}`);
    const definition = defineService({
      state: { count: 0 },
      commands: {
        add(state) {
          note('command');
          state.count++;
        },
      },
      queries: {
        count(state) {
          note('query');
          return state.count;
        },
      },
    });
    const options = { ...definition, members: ['n1'], clock: inheriting(clock), log: () => note('log') };
    const cluster = await run(tenant.run('start-up', () => testCluster(options)));
    onTestFinished(() => run(cluster.close()));
    return { db: cluster.member('n1'), seen, note, run, advance };
  }

  test('concurrent calls of read each run their callback in their own context', async () => {
    const { db, run } = await start();
    expect(await run(Promise.all(asEach(() => db.read(current))))).toEqual(TENANTS);
  });

  test("commands, queries, live queries and the log run in the member's context, not in a caller's", async () => {
    const { db, seen, run } = await start();
    await run(Promise.all(asEach(() => db.subscribe.count().next())));
    await run(Promise.all(asEach(() => db.call.add())));
    await run(Promise.all(asEach(() => db.query.count())));
    await run(tenant.run('operator', () => db.snapshot()));
    expect(seen).toEqual(new Set(['log as start-up', 'query as start-up', 'command as start-up']));
  });

  test('listeners of the service and its node run in the context that added them', async () => {
    const { db, seen, note, run } = await start();
    tenant.run('listener', () => {
      db.on('applied', () => note('applied'));
      db.on('closed', () => note('closed'));
      db.node.on('closing', () => note('closing'));
    });
    await run(Promise.all(asEach(() => db.call.add())));
    await run(tenant.run('closer', () => db.close()));
    const events = [...seen].filter((each) => !/^(log|command)/.test(each));
    expect(events.sort()).toEqual(['applied as listener', 'closed as listener', 'closing as listener']);
  });
});

test("on PBFT, commands and accept run in the member's context, not in a caller's", async () => {
  const clock = new ManualClock(1_000_000);
  const { run } = virtualTime(clock, []);
  const seen = new Set<string>();
  const note = () => Boolean(seen.add(current()));
  const options = { state: {}, commands: { note }, accept: note, clock: inheriting(clock) };
  const cluster = await run(tenant.run('start-up', () => pbft.testCluster(options)));
  onTestFinished(() => run(cluster.close()));
  const db = await run(Promise.resolve(cluster.connect()));
  await run(Promise.all(asEach(() => db.call.note())));
  expect([...seen]).toEqual(['start-up']);
});

test("transactions that wait for one key take their steps in their own caller's context", async () => {
  const { cluster, run } = await shardedBank();
  const seen = new Set<string>();
  const db = await run(cluster.connect({ beforeStep: () => void seen.add(current()) }));
  await run(Promise.all(asEach(() => db.at('ada', 'bob').transfer(1))));
  expect([...seen]).toEqual(TENANTS);
});

test("pauseTransactions runs its callback in its caller's context", async () => {
  const { db, run } = await shardedBank();
  expect(await run(tenant.run('ada', () => db.pauseTransactions(current)))).toBe('ada');
});
