/** Closing a store while work runs under its locks, on virtual time. */
import { expect, test } from 'vitest';
import type { Kv, Ownership } from '../../src/api/index.ts';
import { track, virtualCluster } from '../virtual-cluster.ts';

const TTL = { ttlSeconds: 1 };

type Recipe = (kv: Kv, work: (held: Ownership) => Promise<void>) => unknown;
const CALLBACKS: [string, Recipe][] = [
  ['withLock', (kv, work) => kv.withLock('l', work, TTL)],
  ['every', (kv, work) => kv.every('l', 3_600_000, work, TTL)],
];
const HANDLES: [string, Recipe][] = [
  ['lock', (kv, work) => kv.lock('l', TTL).then((lock) => work(lock).then(lock.release))],
  [
    'campaign',
    (kv, work) =>
      kv
        .elect('l')
        .campaign('', TTL)
        .then((held) => work(held).then(held.resign)),
  ],
];

/** Starts work on member `a` that runs until `stop` is called, and queues member `b` behind it. */
async function setUp(recipe: Recipe) {
  const cluster = await virtualCluster();
  let held: Ownership | undefined;
  let stop = () => {};
  recipe(cluster.a, (given) => new Promise((resolve) => ([held, stop] = [given, resolve])));
  await cluster.until(() => held !== undefined);
  const next = track(cluster.b.lock('l'));
  return { ...cluster, held: held!, stop, next };
}

test.each([...CALLBACKS, ...HANDLES])('%s keeps and renews its lock until the work stops', async (_, recipe) => {
  const { a, held, stop, next, elapse } = await setUp(recipe);
  const closed = track(a.close());
  expect(held.signal.reason).toMatchObject({ code: 'closed' });
  await elapse(2_000);
  expect([closed.isSettled, next.isSettled]).toEqual([false, false]);
  stop();
  await elapse(100);
  expect([closed.isSettled, next.isSettled]).toEqual([true, true]);
});

test.each(CALLBACKS)('the lock of a %s callback that does not stop is left to expire', async (_, recipe) => {
  const { a, next, elapse } = await setUp(recipe);
  const closed = track(a.close({ drainTimeoutMs: 500 }));
  await elapse(800);
  expect([closed.isSettled, next.isSettled]).toEqual([true, false]);
  await elapse(1_000);
  expect(next.isSettled).toBe(true);
});

test.each(HANDLES)('a %s that is never released is released after the wait', async (_, recipe) => {
  const { a, next, elapse } = await setUp(recipe);
  const closed = track(a.close({ drainTimeoutMs: 500 }));
  await elapse(450);
  expect([closed.isSettled, next.isSettled]).toEqual([false, false]);
  await elapse(150);
  expect([closed.isSettled, next.isSettled]).toEqual([true, true]);
});

test('close inside a callback returns after the wait', async () => {
  const { clock, a, finish } = await virtualCluster();
  const work = async () => {
    const startMs = clock.now();
    await a.close();
    return clock.now() - startMs;
  };
  expect(await finish(a.withLock('l', work))).toBe(3_000);
});

test('waiters, registrations and plain leases end at once, while a holder is still stopping', async () => {
  const { a, b, finish, elapse } = await setUp(CALLBACKS[0]![1]);
  await finish(Promise.all([a.register('s', 'a', ''), a.lease(), b.lock('m')]));
  const waiter = track(a.lock('m'));
  await elapse(100);
  const before = await finish(b.backend.listLeases());
  void a.close();
  await elapse(100);
  expect(waiter.error).toMatchObject({ code: 'closed' });
  expect(await finish(b.backend.listLeases())).toHaveLength(before.length - 3);
});

test('a second close shortens the wait, also from a listener of the signal', async () => {
  const { clock, a, held, finish } = await setUp(CALLBACKS[0]![1]);
  await expect(a.close({ drainTimeoutMs: -1 })).rejects.toThrow('drainTimeoutMs');
  held.signal.addEventListener('abort', () => a.close({ drainTimeoutMs: 200 }));
  const startMs = clock.now();
  await finish(a.close('SIGTERM' as never));
  expect(clock.now() - startMs).toBe(200);
});
