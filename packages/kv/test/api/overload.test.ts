/** Bursts of calls, and the locks that are held meanwhile. */
import { NotApplied } from '@dsys/core/service';
import { describe, expect, test } from 'vitest';
import type { Kv } from '../../src/api/index.ts';
import { PendingWrites } from '../../src/pending-writes.ts';
import { track, virtualCluster } from '../virtual-cluster.ts';
import { failBefore, puts, virtualInstances } from '../virtual-instances.ts';

/** Eight of these fill the window of 8 MiB. */
const LARGE = new Uint8Array(2 ** 20);

async function outcomesOf(count: number, call: (i: number) => Promise<unknown>) {
  const calls = Array.from({ length: count }, (_, i) =>
    call(i).then(
      () => 'ok',
      ({ name, code }) => `${name} ${code}`,
    ),
  );
  const outcomes = await Promise.all(calls);
  return { kinds: [...new Set(outcomes)], succeeded: outcomes.filter((outcome) => outcome === 'ok').length };
}

describe('past maxQueuedBytes', () => {
  test.each<[string, number, (kv: Kv) => Promise<unknown>, (kv: Kv) => Promise<unknown>]>([
    ['puts', 9_000, (kv) => kv.put('k', ''), async (kv) => (await kv.get('k'))!.version],
    [
      'transactions',
      1_100,
      (kv) => kv.txn({ do: [{ put: 'k', value: '' }] }),
      async (kv) => (await kv.get('k'))!.version,
    ],
    ['increments', 1_100, (kv) => kv.increment('k'), (kv) => kv.getJson('k')],
  ])('%s are refused without effect, and the admitted ones are applied', async (_, count, call, applied) => {
    const { a, finish } = await virtualCluster({ maxQueuedBytes: 65_536 });
    const { kinds, succeeded } = await finish(outcomesOf(count, () => call(a)));
    expect(kinds).toEqual(['ok', 'NotApplied overloaded']);
    expect(await finish(applied(a))).toBe(succeeded);
    await finish(call(a));
  });

  test.each([{}, { timeoutMs: 5_000 }])('reads with the options %j are refused', async (options) => {
    const { a, finish } = await virtualCluster({ maxQueuedBytes: 65_536 });
    const { kinds } = await finish(outcomesOf(300, () => a.get(LARGE.subarray(0, 65_536), options)));
    expect(kinds).toEqual(['ok', 'NotApplied overloaded']);
  });

  test('a renewal and a revocation succeed, and the revocation follows the earlier writes', async () => {
    const { a, finish } = await virtualCluster({ maxQueuedBytes: 65_536 });
    const { id } = await finish(a.backend.grantLease(60, 0n));
    const burst = outcomesOf(10, () => a.put('k', LARGE, { lease: id }));
    const [ttlSeconds] = await finish(Promise.all([a.backend.renewLease(id), a.backend.revokeLease(id)]));
    expect([ttlSeconds, await burst]).toEqual([60, { kinds: ['ok', 'NotApplied overloaded'], succeeded: 9 }]);
  });
});

describe('a release', () => {
  test.each<[string, (kv: Kv) => Promise<unknown>]>([
    ['a put', (kv) => kv.put('slow', '1')],
    ['a put with a TTL', (kv) => kv.put('slow', '1', { ttlSeconds: 60 })],
    ['an increment', (kv) => kv.increment('slow')],
  ])('waits for %s, even beyond the TTL of the lock', async (_, write) => {
    const { instance, store, finish, sleep } = await virtualInstances();
    const { kv, inject } = instance();
    const lock = await finish(kv.lock('l', { ttlSeconds: 1 }));
    inject(puts('slow'), (send) => sleep(2_500).then(send));
    void write(kv);
    void lock.release();
    expect(lock.signal.aborted).toBe(true);
    expect(await finish(store.withLock('l', () => store.getText('slow')))).toBe('1');
  });

  test('does not wait for later writes, and a contender that gives up waits for none', async () => {
    const { instance, store, finish, sleep } = await virtualInstances();
    const { kv, inject } = instance();
    const [lock] = await finish(Promise.all([kv.lock('l'), store.lock('taken')]));
    inject(puts('slow'), (send) => sleep(5_000).then(send));
    void kv.put('earlier', '');
    const released = lock.release();
    const later = track(kv.put('slow', ''));
    await finish(Promise.all([released, kv.tryLock('taken')]));
    expect([later.isSettled, store.status().leases]).toEqual([false, 1]);
  });

  test('is left out if the store closes before an earlier write has ended', async () => {
    const { instance, store, finish } = await virtualInstances();
    const { kv, inject } = instance();
    await finish(kv.lock('l'));
    inject(puts('stuck'), () => new Promise(() => {}));
    void kv.put('stuck', '');
    await finish(kv.close({ drainTimeoutMs: 0 }));
    expect(store.status().leases).toBe(1);
  });
});

test('reads that are started together each have their own outcome', async () => {
  const { store, finish } = await virtualInstances();
  await finish(store.put('a', '1'));
  const failing = [store.get('a', { revision: 99 }), store.get('a', { signal: AbortSignal.abort() })];
  expect(await finish(Promise.allSettled([...failing, store.get('b'), store.getText('a')]))).toMatchObject([
    { reason: { code: 'future-revision' } },
    { reason: { code: 'aborted' } },
    { value: null },
    { value: '1' },
  ]);
});

test('a waiter for a lock tries again after a refusal for overload', async () => {
  const { instance, finish } = await virtualInstances();
  const { kv, inject } = instance();
  inject(puts('l/'), failBefore(new NotApplied('overloaded', 'Too many calls.')));
  expect(await finish(kv.withLock('l', () => 'held'))).toBe('held');
});

test('a burst that waits for a watch keeps its order, also relative to later writes', async () => {
  const { store, finish } = await virtualInstances();
  const watcher = store.watch({ key: 'other' });
  const burst = Array.from({ length: 1_100 }, () => store.put('k', ''));
  await watcher.ready;
  const results = await finish(Promise.all([...burst, store.put('k', '')]));
  expect(results.filter(({ revision }, i) => revision !== i + 2)).toEqual([]);
});

test('a second release also waits for the writes from before the first', async () => {
  const { clock } = await virtualInstances();
  const pending = new PendingWrites();
  let fail!: () => void;
  void pending.add(new Promise((_, reject) => (fail = reject)));
  const waits = [track(pending.settled()!), track(pending.settled()!)];
  void pending.add(Promise.resolve());
  waits.push(track(pending.settled()!));
  for (const isSettled of [false, true]) {
    await clock.settle();
    expect(waits).toMatchObject([{ isSettled }, { isSettled }, { isSettled }]);
    fail();
  }
  expect(pending.settled()).toBeNull();
});
