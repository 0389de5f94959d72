/** The round trips of a lock, and the failures that its shortcuts must survive. */
import { NotApplied } from '@dsys/core/service';
import { describe, expect, test, vi } from 'vitest';
import type { CallOptions, KvBackend } from '../../src/backend.ts';
import type { TxnResponse } from '../../src/model.ts';
import { isReadOnly } from '../../src/store/validation.ts';
import { track } from '../virtual-cluster.ts';
import { FULL, failAfter, failBefore, puts, UNKNOWN, UNREACHABLE, virtualInstances } from '../virtual-instances.ts';

type Grant = ReturnType<KvBackend['grantLease']>;

describe('a contender that joins together with its grant', () => {
  /** `fault` handles each grant. */
  async function setUp(fault: (send: () => Grant, sleep: (ms: number) => Promise<void>) => Grant) {
    const world = await virtualInstances();
    const { backend } = world.store;
    const revokeLease = vi.fn((id: bigint) => backend.revokeLease(id));
    const instance = world.instance('a', {
      newLeaseId: () => backend.newLeaseId!(),
      grantLease: (ttlSeconds, id) => fault(() => backend.grantLease(ttlSeconds, id), world.sleep),
      renewLease: failBefore(UNREACHABLE),
      revokeLease,
    });
    return { ...world, ...instance, revokeLease };
  }

  test.each(['lock', 'tryLock'] as const)('gets a free lock from %s in one round trip', async (method) => {
    const { kv, requests, revokeLease, finish } = await setUp((send) => send());
    const acquired = kv[method]('l');
    expect(requests).toHaveLength(1);
    await finish(acquired.then((lock) => lock!.release()).then(() => kv.close()));
    expect([requests.length, revokeLease.mock.calls.length]).toEqual([1, 1]);
  });

  test('joins again if its key overtakes the grant', async () => {
    const { kv, store, finish } = await setUp((send, sleep) => sleep(100).then(send));
    expect(await finish(kv.tryLock('l'))).toMatchObject({ token: store.status().revision });
  });

  test.each<[string, Parameters<typeof setUp>[0]]>([
    ['has an unknown outcome', (send) => send().then(failBefore(UNKNOWN))],
    ['is slow and cannot be renewed', (send, sleep) => send().finally(() => sleep(1_100))],
  ])('leaves no key if the grant %s', async (_, fault) => {
    const { kv, store, finish, elapse } = await setUp(fault);
    await expect(finish(kv.tryLock('l', { ttlSeconds: 3 }))).rejects.toMatchObject({ name: 'NotApplied' });
    await elapse(50);
    expect(store.status()).toMatchObject({ revision: 3, keys: 0, leases: 0 });
  });

  test('leaves no key if the store closes before the grant is confirmed', async () => {
    const { kv, store, finish, until } = await setUp((send, sleep) => send().finally(() => sleep(1_000)));
    track(kv.lock('l'));
    await until(() => store.status().keys === 1);
    await finish(kv.close());
    expect(store.status()).toMatchObject({ keys: 0, leases: 0 });
  });

  test.each([FULL, UNREACHABLE])('revokes nothing if the grant fails with "%s"', async (error) => {
    const { kv, revokeLease, finish } = await setUp(failBefore(error));
    await expect(finish(kv.tryLock('l'))).rejects.toThrow(error.message);
    expect(revokeLease).not.toHaveBeenCalled();
  });
});

test('waiters in a short queue are served in order, with one stale read each', async () => {
  const { store, instance, finish } = await virtualInstances();
  const reads: unknown[] = [];
  const { kv } = instance('a', {
    execute(request, options) {
      if (isReadOnly(request)) reads.push(options?.stale);
      return store.backend.execute(request, options);
    },
  });
  const order: number[] = [];
  await finish(Promise.all([0, 1, 2, 3, 4].map((i) => kv.withLock('l', () => order.push(i)))));
  expect(order).toEqual([0, 1, 2, 3, 4]);
  expect(reads).toEqual([true, true, true, true]);
});

test("an application's own backend receives real signals", async () => {
  const { store, instance, finish, elapse } = await virtualInstances();
  const signals = new Map<string, AbortSignal | undefined>();
  const spies = (['execute', 'watch', 'grantLease', 'renewLease'] as const).map((method) => [
    method,
    (...args: unknown[]) => {
      signals.set(method, (args.at(-1) as CallOptions).signal);
      return Reflect.apply(store.backend[method], store.backend, args);
    },
  ]);
  const lock = await finish(instance('a', Object.fromEntries(spies)).kv.lock('l', { ttlSeconds: 1 }));
  await elapse(400);
  await finish(lock.release());
  expect([...signals.values()].filter((signal) => signal instanceof AbortSignal && signal.aborted)).toHaveLength(4);
});

test('a holder is found after more keys than joining reads', async () => {
  const { store, finish } = await virtualInstances();
  await finish(Promise.all(Array.from({ length: 20 }, (_, i) => store.put(`l/-${i}`, ''))));
  await finish(store.lock('l', { allowKeyOverlap: true }));
  expect(await finish(store.tryLock('l', { allowKeyOverlap: true }))).toBeNull();
});

describe('a name that overlaps data', () => {
  test('is refused behind a queue that is too long to be read while joining', async () => {
    const { store, finish } = await virtualInstances();
    await finish(store.put('l/z', ''));
    const holder = await finish(store.lock('l', { allowKeyOverlap: true }));
    for (let i = 0; i < 20; i++) track(store.withLock('l', () => {}, { allowKeyOverlap: true }));
    const last = store.lock('l');
    track(holder.release());
    await expect(finish(last)).rejects.toThrow('overlaps the key "l/z"');
  });

  test('is refused if the response to joining was lost', async () => {
    const { store, instance, finish } = await virtualInstances();
    const { kv, inject } = instance();
    await finish(store.put('l', ''));
    inject(puts('l/'), failAfter(UNKNOWN));
    await expect(finish(kv.lock('l'))).rejects.toThrow('overlaps the key "l"');
  });
});

test('a client that may not read the key of a name gets the lock, and later ones in one request', async () => {
  const { instance, finish } = await virtualInstances();
  const { kv, inject, requests } = instance();
  inject(puts('l/'), failBefore(new NotApplied('rejected', 'etcdserver: permission denied')));
  for (let i = 0; i < 2; i++) await finish(kv.withLock('l', () => {}));
  expect(requests).toMatchObject([3, 2, 2].map((length) => ({ success: { length } })));
});

test.each(['is current', 'is behind', 'fails'])(
  'a waiter whose predecessor gives up keeps its place behind the holder, if its stale read %s',
  async (fate) => {
    const { store, instance, finish, elapse } = await virtualInstances();
    const { kv, inject } = instance();
    const holder = await finish(store.lock('l'));
    track(store.lock('l', { timeoutMs: 200 }));
    const acquired = kv.lock('l');
    const waiter = track(acquired);
    const behind: TxnResponse = { type: 'txn', succeeded: false, revision: 1, responses: [] };
    if (fate === 'is behind') inject(isReadOnly, async () => behind);
    if (fate === 'fails') inject(isReadOnly, failBefore(UNREACHABLE));
    await elapse(400);
    expect(waiter.isSettled).toBe(false);
    await finish(holder.release());
    expect(await finish(acquired)).toMatchObject({ token: holder.token + 2 });
  },
);
