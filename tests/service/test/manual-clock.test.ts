/** A test that passes a `ManualClock` only awaits, and advances the clock when it wants time to pass. */
import { ManualClock } from '@dsys/core/driver';
import * as paxos from '@dsys/paxos/service-testing';
import * as pbft from '@dsys/pbft/service-testing';
import { defineSharded, testShardedCluster } from '@dsys/raft/shards-testing';
import { expect, test } from 'vitest';
import { counter, PROTOCOLS } from './virtual-cluster.ts';

test.each(PROTOCOLS)('on %s, time passes only in starts and in advanceAsync', async (_, testCluster) => {
  const clock = new ManualClock();
  const cluster = await testCluster({ ...counter, clock });
  const client = await cluster.connect();
  const now = async () => (await client.call.context())[1]!;
  const [before, leader] = [await now(), cluster.member('n1').leader!];
  const changes: unknown[] = [];
  cluster.member('n1').on('leader', (event) => changes.push(event));
  await clock.advanceAsync(5_000);
  expect([await now(), clock.now(), changes]).toEqual([before + 5_000, before + 5_000, []]);

  const restarted = await cluster.restart(leader);
  expect([await restarted.call.add(1), await restarted.query.count()]).toEqual([1, 1]);
  await cluster.close();
});

test('a start that waits for a majority stops advancing the clock, and ends once the majority is back', async () => {
  const clock = new ManualClock();
  const cluster = await paxos.testCluster({ ...counter, members: ['n1', 'n2'], clock });
  await cluster.crash('n2');
  const endMs = clock.now() + 30_000;
  const starting = cluster.restart('n1');
  await clock.advanceAsync(29_900);
  for (let i = 0; i < 100; i++) await new Promise(setImmediate);
  expect(clock.now()).toBeGreaterThanOrEqual(endMs);
  expect(clock.now()).toBeLessThan(endMs + 20);

  await Promise.all([starting, cluster.restart('n2')]);
  await cluster.close();
});

test('a PBFT cluster starts, and answers a call', async () => {
  const definition = { state: { count: 0 }, commands: { add: (state) => ++state.count } };
  const cluster = await pbft.testCluster({ ...definition, accept: () => true, clock: new ManualClock() });
  expect(await (await cluster.connect()).call.add()).toBe(1);
  await cluster.close();
});

test('a sharded cluster starts, and runs a transaction', async () => {
  const definition = defineSharded({
    initial: () => ({ count: 0 }),
    commands: { add: (values) => values.map((value) => ++value.count) },
  });
  const cluster = await testShardedCluster(definition, { clock: new ManualClock() });
  expect(await (await cluster.connect()).at('a', 'b', 'c', 'd').add()).toEqual([1, 1, 1, 1]);
  await cluster.close();
});

test.each([-1, Number.NaN, Number.POSITIVE_INFINITY])('advanceAsync refuses %d', async (ms) => {
  await expect(new ManualClock().advanceAsync(ms)).rejects.toThrow(RangeError);
});
