/** Bursts end in backpressure, and sessions do not keep results that no caller will ask for. */
import { expect, test } from 'vitest';
import { INTERNAL } from '../../../packages/core/src/service/client/calls.ts';
import { gate, RequestFailed, refusal, scenario } from './scenario.ts';
import { type counter, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

const ALONE = { ids: ['n1'] };
const outcomeOf = (call: Promise<unknown>) => call.catch(({ name, code }) => `${name} ${code}`);

test.each(['member', 'client'])('a %s refuses calls beyond its budget, and internal calls go first', async (kind) => {
  const { cluster, run, member } = await virtualCluster(PROTOCOLS[0][1], { members: ['n1'], maxQueuedBytes: 200_000 });
  const db = kind === 'member' ? member('n1') : await run(cluster.connect());
  await run(db.call.add(0));
  const burst = Promise.all(Array.from({ length: 1_500 }, () => outcomeOf(db.call.add(1))));
  expect(await run(db.with(INTERNAL).call.add(0))).toBe(1_024);
  const outcomes = await run(burst);
  const count = await run(db.query.count());
  expect(count).toBeGreaterThan(1_300);
  expect(outcomes).toEqual(outcomes.map((_, i) => (i < count ? i + 1 : 'NotApplied overloaded')));
  expect(outcomes.at(-1)).toBe('NotApplied overloaded');
});

test('a member that is cut off refuses large calls and reads, reports it, and still answers stale reads', async () => {
  const s = await scenario('Raft', { maxQueuedBytes: 2 ** 20 });
  const db = s.member(s.followers()[0]!);
  s.isolate(db.id);
  const value = new Uint8Array(1_000_000);
  for (const invoke of [db.call.keep, db.query.count]) {
    const calls = Array.from({ length: 12 }, () => outcomeOf(invoke(value)));
    expect(await calls.at(-1)).toBe('NotApplied overloaded');
  }
  expect(await db.with({ stale: true }).query.count()).toBe(0);
  expect(db.health().warnings.map(({ code }) => code)).toContain('overloaded');
  expect(db.metricsText()).toMatch(/shed_calls_total.*"refused".* 3\n/);
});

test.each([
  ['waits for a late result of a busy member', false, 'late', ['same']],
  ['repeats a dropped query on its busy member', false, 'dropped', ['same', 'same']],
  ['leaves a member that answers only stale queries', true, 'dropped', ['same', 'other']],
])('a client %s', async (_, stale, fate, expected) => {
  const s = await scenario('Raft');
  const client = await s.connect();
  const held = gate();
  const targets: string[] = [];
  s.faults.intercept = async ({ type, to }, deliver) => {
    if (type !== 'query' || targets.push(to) > 1) return deliver();
    await held.opened;
    return fate === 'late' ? deliver() : refusal('unavailable');
  };
  const slow = client.query.count();
  await s.advance(1_900);
  await s.run(client.with({ stale }).query.count());
  await s.advance(600);
  held.open();
  await s.run(slow);
  expect(targets.slice(1).map((to) => (to === targets[0] ? 'same' : 'other'))).toEqual(expected);
});

const add = (state: typeof counter.state, bytes: number) => [++state.count, new Uint8Array(bytes)];

test('a snapshot has no results of a closed client', async () => {
  const s = await scenario('Raft', { ...ALONE, commands: { add } });
  const client = await s.connect();
  await s.run(client.call.add(100_000));
  await client.close();
  await s.advance(100);
  await s.run(s.member('n1').snapshot());
  expect(s.member('n1').node.logView().snapshot!.bytes).toBeLessThan(10_000);
});

test('a retry whose large result was dropped has an unknown outcome, and does not run again', async () => {
  const s = await scenario('Raft', { ...ALONE, commands: { add } });
  const client = await s.connect();
  await s.run(client.call.add(0));
  const outage = s.clock.now() + 65_000;
  let attempts = 0;
  s.faults.intercept = async ({ type }, deliver) => {
    if (type !== 'submit' || s.clock.now() > outage) return deliver();
    if (attempts++ === 0) await deliver();
    throw new RequestFailed('lost', 'connection reset');
  };
  const outcome = outcomeOf(
    client
      .with({ timeoutMs: 100_000 })
      .call.add(2 ** 23)
      .then(() => 'applied'),
  );
  for (; s.clock.now() < outage; await s.clock.settle()) s.clock.advance(500);
  expect([await s.run(outcome), await s.run(client.query.count())]).toEqual(['OutcomeUnknown session-expired', 2]);
});

test('a new subscriber of a query that reads the clock gets a fresh result', async () => {
  let now = 1;
  const s = await scenario('Raft', { ...ALONE, queries: { count: () => now } });
  const { subscribe } = s.member('n1');
  const earlier = subscribe.count();
  await s.run(earlier.next());
  void outcomeOf(earlier.next());
  await s.advance(100);
  now = 2;
  expect((await s.run(subscribe.count().next())).value).toBe(2);
});
