/** What closing, releasing and failing must wait for, and what they must not leave behind. */
import { getEventListeners } from 'node:events';
import { ManualClock } from '@dsys/core/driver';
import { describe, expect, test } from 'vitest';
import { Kv } from '../../src/api/index.ts';
import { Compacted } from '../../src/errors.ts';
import { borrow } from '../backends.ts';
import { take } from '../iteration.ts';
import { track } from '../virtual-cluster.ts';
import { failBefore, puts, UNREACHABLE, virtualInstances } from '../virtual-instances.ts';

describe('close', () => {
  test('resolves only after the backend has closed', async () => {
    const { instance, clock, finish, sleep } = await virtualInstances();
    const { kv } = instance('a', { close: () => sleep(100) });
    const startMs = clock.now();
    await finish(kv.close());
    expect(clock.now() - startMs).toBe(100);
  });

  test('leaves no timer that would keep the process alive', async () => {
    const { store, finish } = await virtualInstances();
    const clock = new ManualClock();
    const kv = new Kv(borrow(store.backend), clock);
    await finish(kv.lease());
    await finish(kv.close());
    expect(clock.pending.wakers).toBe(0);
  });

  test('stops renewing the lock of a callback that never returns', async () => {
    const { instance, store, finish } = await virtualInstances();
    const { kv } = instance();
    await finish(new Promise((held) => kv.withLock('l', () => new Promise(held), { ttlSeconds: 1 })));
    await finish(kv.close({ drainTimeoutMs: 0 }));
    expect(await finish(store.withLock('l', () => 'held'))).toBe('held');
  });

  test('keeps renewing a released lock until the earlier writes have ended', async () => {
    const { instance, store, finish, sleep } = await virtualInstances();
    const { kv, inject } = instance();
    const lock = await finish(kv.lock('l', { ttlSeconds: 1 }));
    inject(puts('slow'), (send) => sleep(2_500).then(send));
    void kv.put('slow', '1');
    void lock.release();
    void kv.close();
    expect(await finish(store.withLock('l', () => store.getText('slow')))).toBe('1');
  });

  test('repeats a revocation that has failed', async () => {
    const { instance, store, finish } = await virtualInstances();
    let isReachable = false;
    const { kv } = instance('a', {
      revokeLease: (id) => (isReachable ? store.backend.revokeLease(id) : Promise.reject(UNREACHABLE)),
    });
    const lease = await finish(kv.lease());
    expect(await finish(lease.revoke())).toBe(false);
    isReachable = true;
    await finish(kv.close());
    expect(store.status().leases).toBe(0);
  });

  test('rejects a lease that is being granted, and sends no further grant', async () => {
    const { instance, store, finish } = await virtualInstances();
    const { kv } = instance();
    const during = track(kv.lease());
    void kv.close();
    await expect(finish(kv.lease())).rejects.toMatchObject({ code: 'closed' });
    await finish(store.get('k'));
    expect(during.error).toMatchObject({ code: 'closed' });
    expect(store.status().leases).toBeLessThan(2);
  });
});

test('if the revocation after an earlier write keeps failing, the lock expires', async () => {
  const { instance, store, finish } = await virtualInstances();
  const { kv } = instance('a', { revokeLease: failBefore(UNREACHABLE) });
  const lock = await finish(kv.lock('l', { ttlSeconds: 1 }));
  void kv.put('k', '1');
  void lock.release();
  expect(await finish(store.withLock('l', () => store.getText('k')))).toBe('1');
});

test('a compareAndSet with a TTL whose comparison fails revokes its lease', async () => {
  const { instance, store, finish } = await virtualInstances();
  expect(await finish(instance().kv.compareAndSet('k', 'other', '', { ttlSeconds: 3_600 }))).toBe(false);
  expect(await finish(store.backend.listLeases())).toEqual([]);
});

test('the disposal of a lease resolves once the lease is revoked', async () => {
  const { store, finish } = await virtualInstances();
  const lease = await finish(store.lease());
  expect(await finish(lease[Symbol.asyncDispose]().then(() => store.status().leases))).toBe(0);
});

describe("a watcher removes its listener from the caller's signal", () => {
  test('when it is disposed', async () => {
    const { store, finish } = await virtualInstances();
    const { signal } = new AbortController();
    const watcher = store.watch({ key: 'k', signal });
    await finish(watcher.ready);
    await watcher[Symbol.asyncDispose]();
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  test('when it cannot be opened', async () => {
    const { instance } = await virtualInstances();
    const { signal } = new AbortController();
    const { kv } = instance('a', { watch: failBefore(UNREACHABLE) });
    await expect(kv.watch({ key: 'k', signal }).ready).rejects.toBe(UNREACHABLE);
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  test('when its iteration throws', async () => {
    const { store, finish } = await virtualInstances();
    const { signal } = new AbortController();
    const { revision } = await finish(store.put('k', ''));
    await finish(store.compact(revision));
    await expect(finish(take(store.watch({ key: 'k', fromRevision: 1, signal }), 1))).rejects.toThrow(Compacted);
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });
});
