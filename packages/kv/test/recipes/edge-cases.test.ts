/** Rare orders of events in leases, locks, elections and discovery, on virtual time. */
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { logOf, MetricSet } from '@dsys/core/service/internal';
import { describe, expect, test, vi } from 'vitest';
import { Kv } from '../../src/api/index.ts';
import { Compacted, KvError } from '../../src/errors.ts';
import { borrow } from '../backends.ts';
import { take } from '../iteration.ts';
import { skewedClock, track } from '../virtual-cluster.ts';
import { FULL, failBefore, puts, UNKNOWN, UNREACHABLE, virtualInstances } from '../virtual-instances.ts';

const any = () => true;
const NO_LEASE = new KvError('lease-not-found', 'The lease does not exist.');
const DENIED = new NotApplied('rejected', 'Permission denied.');
/** Errors of other classes that have the codes of transient ones. */
const FOREIGN = ['timeout', 'lease-not-found'].map((code) => Object.assign(new Error(code), { code }));
const TRANSIENT = [UNKNOWN, UNREACHABLE, new NotApplied('unavailable', 'No endpoint.'), NO_LEASE];

describe('a process that resumes exactly at its deadline, before its timers fire,', () => {
  const TIMING = { ttlSeconds: 3, maxClockDrift: 0 };

  async function setUp() {
    const world = await virtualInstances();
    const instance = world.instance();
    let frozenMs = world.clock.now();
    let renewals = 0;
    const renewLease = async () => ++renewals;
    const kv = new Kv(borrow(instance.kv.backend, { renewLease }), {
      ...skewedClock(world.clock, 1),
      now: () => frozenMs,
    });
    return { ...world, ...instance, kv, renewals: () => renewals, jump: () => void (frozenMs += 3_000) };
  }

  test('does not renew its lease', async () => {
    const { kv, jump, renewals, finish, elapse } = await setUp();
    const { signal } = await finish(kv.lease(TIMING));
    jump();
    await elapse(1_000);
    expect([renewals(), signal.reason]).toMatchObject([0, { code: 'not-renewed' }]);
  });

  test('does not proclaim', async () => {
    const { kv, jump, finish } = await setUp();
    const leadership = await finish(kv.elect('e').campaign('', TIMING));
    jump();
    await expect(finish(leadership.proclaim('late'))).rejects.toMatchObject({ code: 'not-renewed' });
  });

  test('does not take a permit that it was granted', async () => {
    const { kv, jump, inject, finish } = await setUp();
    inject(puts('.slot'), (send) => send().finally(jump));
    await expect(finish(kv.semaphore('s', 1).tryAcquire(TIMING))).rejects.toThrow('not renewed in time');
  });

  test('does not run a tick that it has claimed', async () => {
    const { kv, jump, inject, elapse } = await setUp();
    const events: unknown[] = [];
    inject(puts('running'), (send) => send().finally(jump));
    kv.every('j', 3_600_000, () => events.push('ran'), { ...TIMING, onError: (error) => events.push(error) });
    await elapse(100);
    expect(events).toMatchObject([{ code: 'not-renewed' }]);
  });
});

test('revoking a lease that is already gone counts as confirmed, and a second call sends nothing', async () => {
  const { instance, finish } = await virtualInstances();
  let revocations = 0;
  const { kv } = instance('a', { revokeLease: () => Promise.reject(NO_LEASE).finally(() => revocations++) });
  const lease = await finish(kv.lease());
  expect([await finish(lease.revoke()), await finish(lease.revoke()), revocations]).toEqual([true, true, 1]);
});

describe.each([
  ['lock', (kv: Kv): Promise<unknown> => kv.lock('name')],
  ['register', (kv: Kv): Promise<unknown> => kv.register('name', 'a', '')],
])('%s', (_, start) => {
  test.each(TRANSIENT)('tries again after "%s"', async (error) => {
    const { instance, finish } = await virtualInstances();
    const { kv, inject } = instance();
    inject(any, failBefore(error));
    await finish(start(kv));
    expect(await finish(kv.count({ prefix: 'name/' }))).toBe(1);
  });

  test.each([FULL, DENIED, ...FOREIGN, new NotApplied('closed', 'Closed.')])('rejects with "%s"', async (error) => {
    const { instance, finish } = await virtualInstances();
    const { kv, inject } = instance();
    inject(any, failBefore(error));
    await expect(finish(start(kv))).rejects.toBe(error);
  });
});

test.each(['timeout', 'closed'] as const)('tryLock turns the unknown outcome "%s" into NotApplied', async (code) => {
  const { instance, finish } = await virtualInstances();
  const { kv, inject } = instance();
  inject(any, failBefore(new OutcomeUnknown(code, 'No response')));
  await expect(finish(kv.tryLock('l'))).rejects.toMatchObject({ name: 'NotApplied', code });
});

test.each(['kept', 'recreated'])(
  'if a key is %s while its watch fails, the holder finds out by a read',
  async (fate) => {
    const { store, instance, finish, elapse, sleep } = await virtualInstances();
    const { kv } = instance('a', { watch: () => sleep(100).then(failBefore(new Compacted(1))) });
    const { signal } = await finish(kv.lock('l'));
    const { key, lease } = (await finish(store.elect('l').leader()))!;
    if (fate === 'recreated') await finish(store.delete(key).then(() => store.put(key, '', { lease })));
    await elapse(200);
    expect(signal.aborted).toBe(fate === 'recreated');
  },
);

test('observers see the oldest candidate, and ignore later ones and keys without their lease', async () => {
  const { store, finish, elapse } = await virtualInstances();
  await finish(store.put('e/0', 'no lease'));
  for (const lease of [2n, 1n, 3n]) {
    await finish(store.backend.grantLease(60, lease));
    await finish(store.put(`e/${lease}`, '', { lease }));
  }
  const view = store.elect('e').observe();
  const values = view[Symbol.asyncIterator]();
  expect((await finish(values.next())).value).toMatchObject({ key: 'e/2' });
  const next = track(values.next());
  await finish(store.delete('e/3'));
  await elapse(50);
  expect(next.isSettled).toBe(false);
  await finish(store.put('e/2', 'detached'));
  await elapse(50);
  expect(view.current).toMatchObject({ key: 'e/1' });
});

test('discover reports a changed value, and ignores keys that are not instances', async () => {
  const { store, instance, finish, elapse } = await virtualInstances();
  const { kv, logged } = instance();
  await finish(kv.register('s', 'a', 'old'));
  const view = store.discover('s');
  await finish(view.ready);
  const before = view.current;
  await finish(Promise.all([store.put('s/', ''), store.put('s/nested/b', '')]));
  await elapse(50);
  expect(view.current).toBe(before);
  await finish(store.update('s/a', () => 'new'));
  await elapse(50);
  expect([view.current.map((each) => each.text()), logged('error')]).toEqual([['new'], []]);
});

test('a job reports a refused claim, and recovers from a lock that was deleted unnoticed', async () => {
  const { store, instance, elapse } = await virtualInstances();
  const { kv, inject } = instance('a', { watch: failBefore(UNREACHABLE) });
  const events: unknown[] = [];
  inject(puts('running'), failBefore(DENIED));
  inject(puts('running'), (send) => store.delete({ start: 'j/0' }).then(send));
  kv.every('j', 3_600_000, () => events.push('ran'), { onError: (error) => events.push(error) });
  await elapse(500);
  expect(events).toMatchObject([DENIED, { code: 'key-deleted' }, 'ran']);
});

test('a further instance with the same schedule writes nothing until the next tick', async () => {
  const { store, instance, elapse } = await virtualInstances();
  const revisions = [];
  for (const name of ['a', 'b']) {
    instance(name).kv.every('j', 3_600_000, () => {});
    await elapse(50);
    revisions.push(store.status().revision);
  }
  expect(revisions[1]).toBe(revisions[0]);
});

test('a store whose backend has closed ends its leases, and reports once that each recipe has stopped', async () => {
  const { store, instance, finish, elapse } = await virtualInstances();
  const { kv, logged } = instance();
  kv.every('j', 500, () => {});
  const [lock] = await finish(Promise.all([kv.lock('l'), kv.register('s', 'a', ''), kv.mirror('').ready]));
  await elapse(50);
  await finish(store.close());
  await elapse(1_000);
  expect(lock.signal.reason).toMatchObject({ code: 'closed' });
  expect(
    logged('error')
      .map(({ recipe }) => recipe)
      .sort(),
  ).toEqual(['every', 'mirror', 'register']);
});

test('closing a store reports no error from its recipes', async () => {
  const { instance, finish } = await virtualInstances();
  const { kv, logged } = instance();
  await finish(kv.register('s', 'a', ''));
  kv.every('j', 500, () => {});
  kv.mirror('');
  await finish(kv.close());
  expect(logged('error')).toEqual([]);
});

test('a contender keeps its first token if joining the queue has an unknown outcome', async () => {
  const { store, instance, finish } = await virtualInstances();
  const { kv, inject } = instance();
  const { revision } = store.status();
  inject(any, (send) =>
    send()
      .then(() => store.put('other', ''))
      .then(failBefore(UNKNOWN)),
  );
  expect(await finish(kv.lock('l'))).toMatchObject({ token: revision + 1 });
});

test('the leader is found behind many other keys, and in one request if it comes first', async () => {
  const { instance, finish } = await virtualInstances();
  const { kv, requests } = instance();
  const election = kv.elect('e');
  const first = await finish(election.campaign('first'));
  await finish(Promise.all([...'uvwxyz'].map((key) => kv.put(`e/${key}`, ''))));
  requests.length = 0;
  expect([(await finish(election.leader()))?.text(), requests.length]).toEqual(['first', 1]);
  await finish(first.resign().then(() => election.campaign('second', { allowKeyOverlap: true })));
  expect((await finish(election.leader()))?.text()).toBe('second');
});

test('a leader whose key was deleted unnoticed cannot proclaim', async () => {
  const { instance, finish } = await virtualInstances();
  const { kv } = instance('a', { watch: failBefore(UNREACHABLE) });
  const leadership = await finish(kv.elect('e').campaign(''));
  const proclaimed = kv.delete({ prefix: 'e/' }).then(() => leadership.proclaim('late'));
  await expect(finish(proclaimed)).rejects.toMatchObject({ code: 'key-deleted' });
});

describe('closing a store', () => {
  test('renews only the leases of held locks, and closes the backend once', async () => {
    const { instance, finish, elapse } = await virtualInstances();
    const [renewLease, close] = [vi.fn(async (_id: bigint) => 1), vi.fn(async () => {})];
    const { kv } = instance('a', { renewLease, close });
    const [lock] = await finish(Promise.all([kv.lock('l', { ttlSeconds: 1 }), kv.lease({ ttlSeconds: 1 })]));
    const closed = Promise.all([kv.close(), kv.close()]);
    await elapse(400);
    await finish(lock.release().then(() => closed));
    expect([renewLease.mock.calls.map(([id]) => id), close.mock.calls.length]).toEqual([[lock.guard.lease], 1]);
  });

  test('still confirms a revocation', async () => {
    const { instance, finish } = await virtualInstances();
    const { kv } = instance();
    const lease = await finish(kv.lease());
    void kv.close();
    expect(await finish(lease.revoke())).toBe(true);
  });

  test('does not wait for a lock that was lost, which is reported once', async () => {
    const { instance, finish, elapse } = await virtualInstances();
    const { kv, logged } = instance();
    await finish(kv.lock('l').then(() => kv.delete({ prefix: 'l/' })));
    await elapse(50);
    const closed = track(kv.close());
    await elapse(50);
    expect([closed.isSettled, logged('warn').length]).toEqual([true, 1]);
  });
});

test.each([
  [1_000, 0],
  [1_050, 1],
])(
  'a grant that takes %i ms of a TTL of 3 s is followed by %i renewals, which must succeed',
  async (delayMs, renewals) => {
    const { instance, finish, sleep } = await virtualInstances();
    const grantLease = () => sleep(delayMs).then(() => ({ id: 1n, ttlSeconds: 3 }));
    const { kv } = instance('a', { grantLease, renewLease: async () => null });
    const [result] = await finish(Promise.allSettled([kv.lease({ keepAlive: false })]));
    expect(result.status).toBe(renewals === 0 ? 'fulfilled' : 'rejected');
  },
);

describe('watch', () => {
  test.each(['events', 'revisions'])('closing it drops the %s that it has already received', async (unit) => {
    const { store, finish } = await virtualInstances();
    for (const value of '12') await finish(store.txn({ do: [...'ab'].map((put) => ({ put, value })) }));
    const watcher = store.watch({ prefix: '', fromRevision: 1 });
    const values: AsyncIterableIterator<unknown> =
      unit === 'events' ? watcher[Symbol.asyncIterator]() : watcher.revisions();
    await finish(values.next());
    watcher.close();
    expect(await finish(take(values))).toEqual([]);
    await expect(take(watcher)).rejects.toThrow('only once');
  });

  test.each(['put', 'delete'] as const)('only: %s leaves out the other type', async (only) => {
    const { store, finish } = await virtualInstances();
    const watcher = store.watch({ key: 'k', only });
    for (const value of '12') await finish(store.put('k', value).then(() => store.delete('k')));
    expect(await finish(take(watcher, 2))).toMatchObject([{ type: only }, { type: only }]);
  });

  test('one from a past revision delays no write, and closing it while it opens is no error', async () => {
    const { instance, finish, sleep, wallNow } = await virtualInstances();
    const { kv } = instance('a', { watch: () => sleep(200).then(failBefore(UNREACHABLE)) });
    const watcher = kv.watch({ key: 'k', fromRevision: 1 });
    expect(await finish(kv.put('k', '').then(wallNow))).toBe(0);
    watcher.close();
    expect(await finish(take(watcher))).toEqual([]);
  });

  test('a closed stream ends the loop in a namespace', async () => {
    const { instance, finish } = await virtualInstances();
    const { kv } = instance('a', {
      watch: async () => ({ createdAt: 0, progress: 0, next: async () => null, close() {} }),
    });
    expect(await finish(take(kv.namespace('n/').watch({ key: 'k' })))).toEqual([]);
  });
});

test('a write is sent synchronously, so a close right after it does not overtake it', async () => {
  const { instance, finish } = await virtualInstances();
  const { kv, requests } = instance();
  const written = kv.put('k', '');
  expect(requests).toHaveLength(1);
  await finish(written);
});

test('scan makes no request after its last key', async () => {
  const { store, instance, finish } = await virtualInstances();
  const { kv, requests } = instance();
  await finish(Promise.all([...'abc'].map((key) => store.put(key, ''))));
  await finish(take(kv.scan({ prefix: '', pageSize: 2 })));
  expect(requests).toHaveLength(2);
});

test("without a log, a job's error goes to the console only if there is no onError", async () => {
  const { store, clock, finish, elapse } = await virtualInstances();
  const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
  const settings = { instance: 'a', log: logOf(), hasOwnLog: false, metrics: new MetricSet(), timeoutMs: 1_000 };
  const kv = new Kv(borrow(store.backend), clock, settings);
  kv.every('handled', 3_600_000, failBefore(FULL), { onError() {} });
  kv.every('unhandled', 3_600_000, failBefore(DENIED));
  await elapse(50);
  await finish(kv.close());
  const errors = printed.mock.calls.map((parts) => parts.at(-1));
  printed.mockRestore();
  expect(errors).toEqual([DENIED]);
});

test.each([
  [undefined, 9_800],
  [500, 300],
])('after waiting 200 ms for a watch, a write with the timeout %s has %s left', async (timeoutMs, remainingMs) => {
  const { store, instance, finish, sleep } = await virtualInstances();
  const timeouts: unknown[] = [];
  const { kv } = instance('a', {
    watch: (request) => sleep(200).then(() => store.backend.watch(request)),
    execute: (request, options) => store.backend.execute(request).finally(() => timeouts.push(options?.timeoutMs)),
  });
  kv.watch({ key: 'k' });
  await finish(kv.put('k', '', { timeoutMs }));
  expect(timeouts).toEqual([remainingMs]);
});

test('scan ends at an empty page, even if the server claims to have more', async () => {
  const { instance, finish } = await virtualInstances();
  const { kv, inject } = instance();
  inject(any, async (send) => ({ ...(await send()), more: true }));
  expect(await finish(take(kv.scan({ prefix: '' })))).toEqual([]);
});
