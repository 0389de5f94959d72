/** The timing rules of leases and locks, on virtual time. */
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { describe, expect, test } from 'vitest';
import type { KvBackend } from '../../src/backend.ts';
import { Compacted, WatchStalled } from '../../src/errors.ts';
import { take } from '../iteration.ts';
import { pausable, skewedClock, track, virtualCluster } from '../virtual-cluster.ts';

const TTL = { ttlSeconds: 3 };

describe('leases', () => {
  test('keep-alive sustains a lease through many times its time to live, and a leader change', async () => {
    const { cluster, leader, a, finish, elapse } = await virtualCluster();
    const lease = await finish(a.lease());
    await finish(a.put('k', '', { lease }));
    await elapse(12_000);
    await finish(cluster.crash(leader.id));
    await elapse(20_000);
    expect([lease.signal.aborted, await finish(a.count({ key: 'k' }))]).toEqual([false, 1]);
  });

  test.each([
    [undefined, 9_000],
    [0.25, 7_500],
  ])('with maxClockDrift %s, the signal fires %i ms after the start of a slow renewal', async (maxClockDrift, ms) => {
    const { clock, a, client, finish, until } = await virtualCluster();
    let startMs = 0;
    const kv = client({
      async renewLease(id) {
        if (startMs > 0) throw new NotApplied('timeout', 'unreachable');
        startMs = clock.now();
        await new Promise<void>((resolve) => clock.wakeAfter(2_000, resolve));
        return a.backend.renewLease(id);
      },
    });
    const { signal } = await finish(kv.lease({ maxClockDrift }));
    let abortedMs = 0;
    signal.addEventListener('abort', () => (abortedMs = clock.now()));
    await until(() => signal.aborted);
    expect([abortedMs - startMs, signal.reason.code]).toEqual([ms, 'not-renewed']);
  });

  test('replies that take longer than the renewal interval keep a lease alive', async () => {
    const { clock, a, client, finish, elapse } = await virtualCluster();
    const kv = client({
      async renewLease(id, options) {
        const ttlSeconds = await a.backend.renewLease(id);
        await new Promise<void>((resolve) => clock.wakeAfter(Math.min(1_500, options!.timeoutMs!), resolve));
        if (options!.timeoutMs! < 1_500) throw new NotApplied('timeout', 'too late');
        return ttlSeconds;
      },
    });
    const { signal } = await finish(kv.lease(TTL));
    await elapse(7_000);
    expect(signal.aborted).toBe(false);
  });

  test('a reply that arrives after that of a later renewal does not shorten the lease', async () => {
    const { clock, client, finish, until } = await virtualCluster();
    const starts: number[] = [];
    const renewLease = () =>
      new Promise<number>((resolve) => {
        const delayMs = [1_500, 0][starts.push(clock.now()) - 1];
        if (delayMs !== undefined) clock.wakeAfter(delayMs, () => resolve(3));
      });
    const { signal } = await finish(client({ renewLease }).lease(TTL));
    await until(() => signal.aborted);
    expect(clock.now() - starts[1]!).toBe(2_700);
  });

  test('a grant that took most of the time to live is renewed before it is returned', async () => {
    const { clock, a, client, finish, elapse } = await virtualCluster();
    const kv = client({
      async grantLease(...args) {
        await new Promise<void>((resolve) => clock.wakeAfter(2_900, resolve));
        return a.backend.grantLease(...args);
      },
    });
    const lease = await finish(kv.lease({ ...TTL, keepAlive: false }));
    await elapse(2_000);
    expect(lease.signal.aborted).toBe(false);
  });

  test('a lease that another client revokes ends at its next renewal', async () => {
    const { a, b, finish, elapse } = await virtualCluster();
    const lease = await finish(a.lease(TTL));
    await finish(b.backend.revokeLease(lease.id));
    await elapse(1_100);
    expect(lease.signal.reason).toMatchObject({ code: 'expired' });
  });

  test('a revocation during a partition resolves with false, and completes after it', async () => {
    const { cluster, a, b, finish, elapse } = await virtualCluster({ timeoutMs: 1_000 });
    const lease = await finish(a.lease({ ttlSeconds: 600 }));
    cluster.partition(a.id);
    expect(await finish(lease.revoke())).toBe(false);
    cluster.heal();
    await elapse(5_000);
    expect(await finish(b.backend.listLeases())).toEqual([]);
  });

  test('close during a partition takes 3 s for a holder and 2 s for its release, and leaves no timer', async () => {
    const { clock, cluster, a, finish } = await virtualCluster();
    const onError = () => {};
    await finish(Promise.all([a.lock('l'), a.register('s', 'a', ''), a.discover('s').ready]));
    a.every('job', 1_000, () => {}, { onError });
    cluster.partition(a.id);
    const startMs = clock.now();
    await finish(a.close());
    expect((clock.now() - startMs) / 1_000).toBeCloseTo(5, 0);
    await finish(cluster.close());
    await clock.settle();
    expect(clock.pending.wakers).toBe(0);
  });
});

describe('locks', () => {
  test.each(['follower', 'leader'])(
    'a %s that is cut off loses its lock before another member gets it',
    async (role) => {
      const { cluster, leader, a, b, finish, elapse } = await virtualCluster();
      const holder = role === 'leader' ? leader : a;
      const held = await finish(holder.lock('l', TTL));
      const next = b.withLock('l', ({ token }) => [held.signal.reason?.code, token > held.token], TTL);
      await elapse(4_000);
      expect(held.signal.aborted).toBe(false);
      cluster.partition(holder.id);
      expect(await finish(next)).toEqual(['not-renewed', true]);
    },
  );

  test.each([
    { rate: 0.91, maxClockDrift: undefined, isSafe: true },
    { rate: 0.6, maxClockDrift: 0.45, isSafe: true },
    { rate: 0.6, maxClockDrift: undefined, isSafe: false },
  ])('at clock rate $rate and maxClockDrift $maxClockDrift, the signal is first: $isSafe', async (row) => {
    const { clock, cluster, a, b, client, finish } = await virtualCluster();
    const slow = client({}, skewedClock(clock, row.rate));
    const held = await finish(slow.lock('l', { ...TTL, maxClockDrift: row.maxClockDrift }));
    cluster.partition(a.id);
    expect(await finish(b.withLock('l', () => held.signal.aborted))).toBe(row.isSafe);
  });

  test('a paused holder is fenced by its token and guard, and its signal fires when it resumes', async () => {
    const { clock, a, b, client, finish } = await virtualCluster();
    const process = pausable(clock, a.backend);
    const stale = await finish(client(process.changes, process.clock).lock('l', TTL));
    process.pause();
    const next = await finish(b.lock('l'));
    expect([stale.signal.aborted, next.token > stale.token]).toEqual([false, true]);
    expect((await finish(a.txn({ if: [stale.guard] }))).succeeded).toBe(false);
    process.resume();
    expect(stale.signal.aborted).toBe(true);
  });

  test('a waiter that is paused while it is told that it is first does not take the lock', async () => {
    const { clock, a, b, client, finish, until, elapse } = await virtualCluster();
    // The response arrives before any overdue timer or watch event.
    const process = pausable(clock, a.backend);
    let respond: (() => void) | undefined;
    const execute: KvBackend['execute'] = async (request, options) => {
      const response = await a.backend.execute(request, options);
      if (respond === undefined && request.type === 'txn' && request.success[0]?.type === 'range') {
        process.pause();
        await new Promise<void>((resolve) => (respond = resolve));
      }
      return response;
    };
    const waiter = track(client({ ...process.changes, execute }, process.clock).lock('l', TTL));
    await until(() => respond !== undefined);
    const holder = await finish(b.lock('l'));
    respond!();
    await elapse(500);
    process.resume();
    await elapse(500);
    expect(waiter.isSettled).toBe(false);
    await finish(holder.release());
    await until(() => waiter.isSettled);
    expect(waiter.value!.token).toBeGreaterThan(holder.token);
  });

  test('a waiter whose key was deleted unnoticed does not take the lock when its predecessor leaves', async () => {
    const { a, b, client, finish, elapse } = await virtualCluster();
    const first = await finish(b.lock('l'));
    const watch: KvBackend['watch'] = (request, options) =>
      a.backend.watch(
        Buffer.from(request.key).toString() === first.guard.key ? request : { key: Buffer.from('x') },
        options,
      );
    const waiter = track(client({ watch }).lock('l'));
    await elapse(100);
    const { entries } = await finish(b.list({ prefix: 'l/' }));
    await finish(b.delete(entries.find(({ key }) => key !== first.guard.key)!.key));
    const third = track(b.lock('l'));
    await elapse(100);
    await finish(first.release());
    await elapse(1_000);
    expect([waiter.isSettled, third.isSettled]).toEqual([false, true]);
  });

  test('lock waits through a partition, while tryLock and a timeout reject with NotApplied', async () => {
    const { cluster, a, finish, elapse } = await virtualCluster({ timeoutMs: 1_000 });
    cluster.partition(a.id);
    const waiting = a.lock('l', TTL);
    await expect(finish(a.tryLock('m'))).rejects.toBeInstanceOf(NotApplied);
    await expect(finish(a.lock('m', { timeoutMs: 2_500 }))).rejects.toThrow('lock did not acquire "m" within 2500 ms.');
    await elapse(5_000);
    cluster.heal();
    expect((await finish(waiting)).signal.aborted).toBe(false);
  });

  test('an unknown outcome of joining the queue keeps the original key', async () => {
    const { a, client, finish } = await virtualCluster();
    let revision = 0;
    const execute: KvBackend['execute'] = async (request, options) => {
      const response = await a.backend.execute(request, options);
      if (revision > 0) return response;
      revision = response.revision;
      throw new OutcomeUnknown('unavailable', 'The connection broke');
    };
    expect((await finish(client({ execute }).lock('l'))).token).toBe(revision);
  });

  test.each([new Compacted(0), new WatchStalled(1), new NotApplied('timeout', 'unreachable')])(
    'holders and waiters notice deletions even if every watch fails with $name',
    async (error) => {
      const { b, client, finish, until, elapse } = await virtualCluster();
      const kv = client({ watch: () => Promise.reject(error) });
      const held = await finish(kv.lock('l'));
      const waiter = track(kv.lock('l'));
      await elapse(2_000);
      expect([held.signal.aborted, waiter.isSettled]).toEqual([false, false]);
      await finish(b.delete(held.guard.key!));
      await until(() => held.signal.aborted && waiter.value !== undefined);
      expect(held.signal.reason.code).toBe('key-deleted');
    },
  );

  test('a full store refuses a lock instead of waiting', async () => {
    const { a, finish } = await virtualCluster({ quotaBytes: 1_024 });
    for (let i = 0; await finish(a.put(`${i}`, '').catch(() => false)); i++);
    await expect(finish(a.lock('l'))).rejects.toMatchObject({ code: 'quota-exceeded' });
  });
});

describe('watches', () => {
  test('a write waits for a watch that is slow to open, but not beyond its own timeout', async () => {
    const { clock, a, client, finish } = await virtualCluster();
    const kv = client({
      async watch(...args) {
        await new Promise<void>((resolve) => clock.wakeAfter(1_000, resolve));
        return a.backend.watch(...args);
      },
    });
    const events = take(kv.watch({ prefix: '' }), 1);
    const written = kv.put('patient', '');
    await expect(finish(kv.put('hasty', '', { timeoutMs: 100 }))).rejects.toMatchObject({ code: 'timeout' });
    await finish(written);
    expect(await finish(events)).toMatchObject([{ key: 'patient' }]);
  });

  test('a watch that cannot be opened throws in its loop, and does not block writes', async () => {
    const { client, finish } = await virtualCluster();
    const kv = client({ watch: () => Promise.reject(new NotApplied('timeout', 'unreachable')) });
    const watcher = kv.watch({ key: 'k' });
    await finish(kv.put('k', ''));
    await expect(take(watcher)).rejects.toThrow('unreachable');
    await expect(take(watcher)).rejects.toThrow('only once');
  });

  test('a stalled watch throws a revision from which a new watch continues without a gap', async () => {
    const { a, finish, elapse } = await virtualCluster({ watch: { maxQueueBytes: 1, stallTimeoutMs: 500 } });
    const watcher = a.watch({ prefix: 'k' });
    for (const key of ['k1', 'k2', 'k3']) await finish(a.put(key, ''));
    await elapse(2_000);
    const keys: string[] = [];
    const read = async () => {
      for await (const { key } of watcher) keys.push(key);
    };
    const error = await finish(read().catch((thrown) => thrown));
    expect(error).toBeInstanceOf(WatchStalled);
    const rest = await finish(take(a.watch({ prefix: 'k', fromRevision: error.resumeRevision }), 3 - keys.length));
    expect([...keys, ...rest.map(({ key }) => key)]).toEqual(['k1', 'k2', 'k3']);
  });
});
