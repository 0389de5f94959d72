/** The errors of a closed client must not blame the service, which is still running. */
import { ManualClock } from '@dsys/core/driver';
import * as pbft from '@dsys/pbft/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { expect, onTestFinished, test } from 'vitest';
import { shardedBank } from './sharded-cluster.ts';
import { virtualTime } from './virtual-cluster.ts';

const counter = { state: { n: 0 }, commands: { add: (state) => ++state.n }, queries: { count: (state) => state.n } };
const CLOSED = { reason: { code: 'closed', message: expect.stringContaining('The client was closed') } };

test.each([
  ['Raft', (clock) => raft.testCluster({ ...counter, clock })],
  ['PBFT', (clock) => pbft.testCluster({ ...counter, clock, accept: () => true })],
])('pending and later calls of a closed client of %s name the client', async (_, testCluster) => {
  const clock = new ManualClock(1_000_000);
  const { run } = virtualTime(clock, []);
  const cluster = await run(Promise.resolve(testCluster(clock)));
  onTestFinished(() => run(cluster.close()));
  const db = await run(Promise.resolve(cluster.connect()));
  const calls = () => Promise.allSettled([db.call.add(), db.query.count()]);

  const pending = calls();
  await run(db.close());
  expect([...(await run(pending)), ...(await run(calls()))]).toMatchObject(Array(4).fill(CLOSED));
});

test('calls of a closed client of shards name the client', async () => {
  const { db, run } = await shardedBank();
  await run(db.close());
  const calls = Promise.allSettled([db.at('ada').deposit(1), db.at('ada', 'bob').transfer(1)]);
  expect(await run(calls)).toMatchObject([CLOSED, CLOSED]);
});
