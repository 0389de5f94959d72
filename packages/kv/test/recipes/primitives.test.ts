/** Updates, expiry, semaphores and mirrors under faults, and what locks report. All run on virtual time. */

import { OutcomeUnknown } from '@dsys/core/service';
import { describe, expect, test } from 'vitest';
import type { Kv } from '../../src/api/index.ts';
import { Compacted } from '../../src/errors.ts';
import { track } from '../virtual-cluster.ts';
import { FULL, failAfter, failBefore, puts, UNKNOWN, UNREACHABLE, virtualInstances } from '../virtual-instances.ts';

const any = () => true;
const silentWatch = async () => {
  let close = () => {};
  const closed = new Promise<null>((resolve) => (close = () => resolve(null)));
  return { createdAt: 0, progress: 0, next: () => closed, close };
};

describe('update', () => {
  test.each([
    ['loses its response', failAfter(UNKNOWN), 'OutcomeUnknown', 'timeout', 3],
    ['is applied with the response "no space"', failAfter(FULL), 'OutcomeUnknown', 'quota-exceeded', 3],
    ['is not sent', failBefore(UNREACHABLE), 'NotApplied', 'timeout', 1],
  ])('a batch that %s is not repeated, and later calls continue', async (_, fault, name, code, sum) => {
    const { instance, finish } = await virtualInstances();
    const { kv, inject } = instance();
    let later: Promise<number> | undefined;
    inject(puts('n='), (send) => {
      later = kv.increment('n');
      return fault(send);
    });
    const failed = { reason: { name, code } };
    expect(await finish(Promise.allSettled([kv.increment('n'), kv.increment('n')]))).toMatchObject([failed, failed]);
    expect(await finish(later!)).toBe(sum);
  });

  test.each(['timeout', 'aborted'])(
    'a call that ends with "%s" has an unknown outcome only if it was sent',
    async (code) => {
      const { instance, finish, elapse, sleep } = await virtualInstances();
      const { kv, inject } = instance();
      const controller = new AbortController();
      const options = code === 'timeout' ? { timeoutMs: 200 } : { signal: controller.signal };
      inject(puts('n='), (send) => sleep(1_000).then(send));
      const sent = track(kv.increment('n', 1, options));
      await elapse(100);
      const queued = track(kv.increment('n', 10, options));
      controller.abort();
      const late = track(kv.increment('n', 100, options));
      expect(await finish(kv.increment('n', 1_000))).toBe(1_001);
      expect([sent.error, queued.error, late.error]).toMatchObject(
        ['OutcomeUnknown', 'NotApplied', 'NotApplied'].map((name) => ({ name, code })),
      );
    },
  );

  test('an error that a function throws on an outdated value is discarded', async () => {
    const { store, instance, finish } = await virtualInstances();
    const { kv, inject } = instance();
    await finish(store.put('n', 'text'));
    inject(any, (send) => send().finally(() => store.put('n', '4\r\n')));
    expect(await finish(kv.increment('n'))).toBe(5);
  });

  test.each([
    ['', 'The value of "n" is not a safe integer'],
    ['1e3', 'is not a safe integer'],
    ['9007199254740993', 'is not a safe integer'],
    ['9007199254740991', 'must be a safe integer'],
    [Uint8Array.of(0xff), 'is not UTF-8'],
  ])('increment leaves the value %j unchanged', async (value, message) => {
    const { store, finish } = await virtualInstances();
    await finish(store.put('n', value));
    for (const key of ['n', Uint8Array.of(0x6e)]) await expect(finish(store.increment(key))).rejects.toThrow(message);
    expect(await finish(store.get('n'))).toMatchObject({ version: 1 });
  });
});

describe('put with a TTL', () => {
  test('the key expires at the TTL of its last write, which is not a lost lease', async () => {
    const { instance, finish, elapse } = await virtualInstances();
    const { kv, logged } = instance();
    await finish(kv.lease({ ttlSeconds: 1, keepAlive: false }));
    for (const ttlSeconds of [1, 3]) await finish(kv.put('k', 'v', { ttlSeconds }));
    await elapse(2_900);
    expect(await finish(kv.getText('k'))).toBe('v');
    await elapse(500);
    expect([await finish(kv.get('k')), logged('warn')]).toEqual([null, []]);
  });

  test.each([
    [UNKNOWN, 1],
    [FULL, 1],
    [UNREACHABLE, 0],
  ])('after "%s", %i leases remain', async (error, leases) => {
    const { store, instance, finish } = await virtualInstances();
    const { kv, inject } = instance();
    inject(any, failBefore(error));
    await expect(finish(kv.put('k', '', { ttlSeconds: 60 }))).rejects.toBe(error);
    expect(await finish(store.backend.listLeases())).toHaveLength(leases);
  });

  test.each([
    [failBefore(UNKNOWN), 'NotApplied', 'timeout'],
    [failBefore(new OutcomeUnknown('session-expired', '')), 'NotApplied', 'unavailable'],
    [failBefore(FULL), 'KvError', 'quota-exceeded'],
    [async () => ({ id: 5n, ttlSeconds: 1 }), 'NotApplied', 'timeout'],
  ])(
    'a lease that is not granted or has expired means that nothing was written (%#)',
    async (grantLease, name, code) => {
      const { instance, finish } = await virtualInstances();
      await expect(finish(instance('a', { grantLease }).kv.put('k', '', { ttlSeconds: 1 }))).rejects.toMatchObject({
        name,
        code,
      });
    },
  );
});

describe('semaphore', () => {
  test('the stored limit wins over a higher argument, with one warning', async () => {
    const { store, instance, finish } = await virtualInstances();
    const [a, b] = [instance('a'), instance('b')];
    for (let i = 0; i < 2; i++) await finish(a.kv.semaphore('s', 2).acquire());
    const larger = b.kv.semaphore('s', 5);
    for (let i = 0; i < 2; i++) expect(await finish(larger.tryAcquire())).toBeNull();
    expect([a.logged('warn'), b.logged('warn')]).toMatchObject([
      [],
      [{ semaphore: 's', storedLimit: 2, givenLimit: 5 }],
    ]);
    const { entries } = await finish(store.list({ prefix: '' }));
    expect(entries.map((entry) => `${entry.key}=${entry.text()} ${entry.version}`)).toEqual([
      's/.limit=2 1',
      's/.slot-0=a 1',
      's/.slot-1=a 1',
    ]);
    await finish(store.put('s/.limit', 'many'));
    await expect(finish(larger.acquire())).rejects.toThrow('does not hold a limit');
  });

  test('a first setLimit keeps a later limit, and has an unknown outcome if its second write fails', async () => {
    const { store, instance, finish } = await virtualInstances();
    const { kv, inject } = instance();
    const isSecondWrite = ({ type }) => type === 'txn';
    inject(isSecondWrite, (send) => store.semaphore('s', 1).setLimit(7).then(send));
    await finish(kv.semaphore('s', 1).setLimit(5));
    expect(await finish(store.getText('s/.limit'))).toBe('7');
    inject(isSecondWrite, failBefore(UNREACHABLE));
    await expect(finish(kv.semaphore('t', 1).setLimit(5))).rejects.toBeInstanceOf(OutcomeUnknown);
  });

  test('a holder that is cut off is aborted before its slot is reused', async () => {
    const { instance, finish } = await virtualInstances();
    const a = instance('a');
    const { signal, token } = await finish(a.kv.namespace('n/').semaphore('s', 1).acquire({ ttlSeconds: 2 }));
    a.cutOff();
    expect(
      await finish(
        instance('b')
          .kv.semaphore('n/s', 1)
          .withPermit(() => signal.aborted),
      ),
    ).toBe(true);
    expect(a.logged('warn')).toMatchObject([{ message: 'lost a lock', lock: 'n/s', token, reason: 'not-renewed' }]);
    expect(a.metricsText()).toContain('dsys_kv_locks_lost_total 1\n');
  });

  test.each([failAfter(UNKNOWN), failBefore(UNKNOWN)])(
    'an admission with an unknown outcome takes one slot (%#)',
    async (fault) => {
      const { instance, finish } = await virtualInstances();
      const { kv, inject, requests } = instance();
      await finish(instance('b').kv.semaphore('s', 3).acquire());
      inject(puts('.slot'), fault);
      const { slot, token } = await finish(kv.semaphore('s', 3).acquire());
      expect(await finish(kv.listLocks())).toMatchObject([
        { holders: [{ instance: 'b' }, { instance: 'a', slot, token }], waiters: [] },
      ]);
      expect(requests.filter((request) => puts('s/')(request) && !puts('.slot')(request))).toHaveLength(1);
    },
  );

  test('an admission that is applied with the response "no space" frees its slot', async () => {
    const { instance, finish } = await virtualInstances();
    const { kv, inject } = instance();
    inject(puts('.slot'), failAfter(FULL));
    await expect(finish(kv.semaphore('s', 1).acquire())).rejects.toBe(FULL);
    expect(await finish(kv.listLocks())).toMatchObject([{ holders: [] }]);
  });

  test('tryAcquire does not wait for a slow waiter that will take the last slot', async () => {
    const { store, instance, elapse, sleep } = await virtualInstances();
    const { kv, inject } = instance();
    inject(puts('.slot'), (send) => sleep(1_000).then(send));
    track(kv.semaphore('s', 1).acquire());
    await elapse(50);
    const tried = track(store.semaphore('s', 1).tryAcquire());
    await elapse(50);
    expect(tried.value).toBeNull();
  });

  test.each<[string, (kv: Kv) => Promise<unknown>]>([
    ['a lock of the same name', (kv) => kv.lock('s')],
    ['a leader of the same name', (kv) => kv.elect('s').campaign('')],
    ['a waiter with a lower limit', (kv) => kv.semaphore('s', 1).acquire()],
  ])('tryAcquire returns null behind %s, and leaves the queue', async (_, block) => {
    const { store, instance, finish, elapse } = await virtualInstances();
    await finish(store.semaphore('s', 5).acquire());
    track(block(instance().kv));
    await elapse(50);
    const keys = await finish(store.count({ prefix: 's/' }));
    const tried = track(store.semaphore('s', 5).tryAcquire());
    await elapse(400);
    expect([tried.value, await finish(store.count({ prefix: 's/' }))]).toEqual([null, keys]);
  });

  test('tryAcquire gets a free slot behind a long queue that keeps moving', async () => {
    const { store, instance, finish, elapse, sleep } = await virtualInstances();
    const { kv, inject } = instance();
    for (let i = 0; i < 5; i++) {
      inject(puts('.slot'), (send) => sleep(150).then(send));
      track(kv.semaphore('s', 6).acquire());
    }
    await elapse(50);
    expect(await finish(store.semaphore('s', 6).tryAcquire())).toMatchObject({ slot: 5 });
  });

  test('a limit that is lowered just before an admission prevents it', async () => {
    const { instance, finish } = await virtualInstances();
    const { kv, inject } = instance();
    const semaphore = kv.semaphore('s', 1);
    inject(puts('.slot'), (send) => semaphore.setLimit(0).then(send));
    expect(await finish(semaphore.tryAcquire())).toBeNull();
  });

  test('a waiter whose key is deleted just before its admission queues again', async () => {
    const { store, instance, finish, elapse } = await virtualInstances();
    const { kv, inject } = instance();
    const theirs = store.semaphore('s', 1);
    await finish(theirs.setLimit(1));
    inject(puts('.slot'), (send) =>
      store
        .delete({ start: 's/0' })
        .then(() => theirs.acquire())
        .then(send),
    );
    track(kv.semaphore('s', 1).acquire());
    await elapse(200);
    expect(await finish(store.listLocks())).toMatchObject([
      { holders: [{ instance: 'n1' }], waiters: [{ instance: 'a' }] },
    ]);
  });

  test.each(['silent', 'compacted', 'unreachable'])('a waiter whose watch is %s notices a free slot', async (kind) => {
    const { store, instance, finish, elapse, sleep } = await virtualInstances();
    const compacted = () => sleep(100).then(failBefore(new Compacted(1)));
    const watch = { silent: silentWatch, compacted, unreachable: failBefore(UNREACHABLE) }[kind]!;
    const held = await finish(store.semaphore('s', 1).acquire());
    const waiter = track(instance('a', { watch }).kv.semaphore('s', 1).acquire({ ttlSeconds: 1 }));
    await elapse(200);
    await finish(held.release());
    await elapse(1_000);
    expect(waiter.value).toMatchObject({ slot: 0 });
  });

  test('a waiter whose watch is refused rejects, instead of polling', async () => {
    const { store, instance, finish } = await virtualInstances();
    const denied = new Error('Permission denied.');
    await finish(store.semaphore('s', 1).acquire());
    await expect(
      finish(
        instance('a', { watch: failBefore(denied) })
          .kv.semaphore('s', 1)
          .acquire(),
      ),
    ).rejects.toBe(denied);
  });

  test('the number of requests per waiter does not grow with the queue', async () => {
    const { instance, finish } = await virtualInstances();
    const { kv, requests } = instance();
    await finish(Promise.all(Array.from({ length: 50 }, () => kv.semaphore('s', 3).withPermit(() => kv.get('k')))));
    expect(requests.length).toBeLessThan(50 * 8);
  });
});

test('a mirror keeps its copy during an outage, and drops the keys whose deletion was compacted', async () => {
  const { store, instance, finish, elapse, sleep } = await virtualInstances();
  const { kv, inject, logged } = instance('a', { watch: () => sleep(500).then(failBefore(new Compacted(1))) });
  await finish(store.put('old', ''));
  const mirror = kv.mirror('');
  expect(() => mirror.get('old')).toThrow('Await its `ready` promise');
  await finish(mirror.ready);
  await finish(store.txn({ do: [{ delete: 'old' }, { put: 'new', value: '' }] }));
  inject(any, failBefore(UNREACHABLE));
  await elapse(600);
  expect([...mirror.current.keys()]).toEqual(['old']);
  await elapse(200);
  expect([[...mirror.current.keys()], logged('error')]).toMatchObject([
    ['new'],
    [{ recipe: 'mirror', error: 'No majority.' }],
  ]);
});

test('calls, lock waits and lost leases are measured, and a release or a close is no loss', async () => {
  const { store, instance, finish, elapse, sleep } = await virtualInstances();
  const { kv, logged, metricsText } = instance();
  await finish(Promise.all([kv.withLock('l', () => sleep(500)), kv.lock('l'), kv.elect('e').campaign('')]));
  await expect(finish(kv.get('k', { revision: 1e9 }))).rejects.toThrow();
  const { id } = await finish(kv.lease({ ttlSeconds: 1 }));
  await finish(store.backend.revokeLease(id));
  await elapse(500);
  await finish(kv.close({ drainTimeoutMs: 0 }));
  expect(logged('warn')).toMatchObject([{ message: 'lost a lease', lease: id.toString(16), reason: 'expired' }]);
  for (const line of [
    'call_duration_seconds_count{method="grantLease"} 4',
    'call_errors_total{method="range",code="future-revision"} 1',
    'lock_wait_seconds_count 2',
    'lock_wait_seconds_sum 0.5',
    'leases_lost_total 1',
    'locks_lost_total 0',
  ])
    expect(metricsText()).toContain(`dsys_kv_${line}\n`);
});

test('a semaphore can be removed only while it has no holder or waiter', async () => {
  const { store, instance, finish, elapse } = await virtualInstances();
  const { kv, inject } = instance();
  const semaphore = kv.semaphore('s', 1);
  await finish(semaphore.setLimit(0));
  const waiter = semaphore.acquire();
  await elapse(100);
  expect(await finish(semaphore.remove())).toBe(false);
  await finish(semaphore.setLimit(1));
  const permit = await finish(waiter);
  expect(await finish(semaphore.remove())).toBe(false);
  await finish(permit.release());
  inject(
    ({ type }) => type === 'txn',
    (send) => store.semaphore('s', 1).withPermit(send),
  );
  expect(await finish(semaphore.remove())).toBe(false);
  await finish(semaphore.setLimit(2));
  expect(await finish(semaphore.remove())).toBe(true);
  expect(await finish(store.count({ prefix: '' }))).toBe(0);
});

test('listServices lists registered instances, and no key without a lease', async () => {
  const { store, finish } = await virtualInstances();
  await finish(Promise.all([store.register('api', 'a', ''), store.put('config/limit', '1')]));
  expect(await finish(store.listServices())).toMatchObject([{ name: 'api', instances: [{ id: 'a' }] }]);
});
