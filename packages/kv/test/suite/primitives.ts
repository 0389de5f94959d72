/** The part of the shared suite for updates, expiry, semaphores, mirrors, namespaces and run records. */
import { describe, expect, test } from 'vitest';
import type { Permit, Run } from '../../src/api/index.ts';
import { cron } from '../../src/recipes/jobs/cron.ts';
import { nextWhere, take } from '../iteration.ts';
import { aborted, LONG } from './recipes.ts';
import type { Fixture } from './suite.ts';

const upTo = (length: number) => Array.from({ length }, (_, i) => i);

export function primitiveTests(f: Fixture): void {
  const { k } = f;

  describe('update', () => {
    test('concurrent increments from two clients return every number once, in a few writes', async () => {
      const sums = await Promise.all(upTo(200).map((i) => (i % 2 ? f.kv : f.other).increment(k('n'))));
      expect(sums.sort((a, b) => a - b)).toEqual(upTo(201).slice(1));
      expect(await f.kv.increment(k('n'), -201)).toBe(-1);
      expect((await f.other.get(k('n')))?.version).toBe(3);
    });

    test('update creates, changes and deletes a key, and updateJson stores null', async () => {
      expect(await f.kv.update(k('t'), (text) => `${text}\ufffd`)).toBe('undefined\ufffd');
      expect(await f.other.update(k('t'), () => '')).toBe('');
      expect(await f.kv.update(k('t'), (text) => (text === '' ? null : 'wrong'))).toBeNull();
      expect(await f.kv.updateJson<number[]>(k('t'), (list = [1]) => [...list, 2])).toEqual([1, 2]);
      expect(await f.kv.updateJson<number[]>(k('t'), (list = []) => [...list, 3])).toEqual([1, 2, 3]);
      await f.kv.updateJson(k('t'), () => null);
      expect(await f.other.getText(k('t'))).toBe('null');
    });

    test('a function that throws rejects only its own call', async () => {
      const calls = [f.kv.increment(k('n')), f.kv.update(k('n'), () => JSON.parse('{')), f.kv.increment(k('n'))];
      expect(await Promise.allSettled(calls)).toMatchObject([
        { value: 1 },
        { reason: { name: 'SyntaxError' } },
        { value: 2 },
      ]);
    });

    test('an update with a TTL replaces the expiry time, unless keepTtl is set and the key has one', async () => {
      const ttlOf = async () => (await f.kv.backend.leaseStatus((await f.kv.get(k('n')))!.lease, false))?.ttlSeconds;
      const count = (ttlSeconds?: number, keepTtl?: boolean) => f.kv.increment(k('n'), 1, { ttlSeconds, keepTtl });
      await count();
      await Promise.all([count(600, true), count(700, true), count()]);
      await count(800, true);
      expect(await ttlOf()).toBe(600);
      await f.kv.updateJson(k('n'), () => 0, { ttlSeconds: 900 });
      expect(await ttlOf()).toBe(900);
      expect(await f.kv.compareAndSet(k('n'), '0', '1', { ttlSeconds: 1_000 })).toBe(true);
      expect(await ttlOf()).toBe(1_000);
      await Promise.all([f.kv.update(k('n'), () => null, LONG), count()]);
      expect(await f.kv.get(k('n'))).toMatchObject({ lease: 0n });
    });

    test('a TTL outlives its writer and an update, but not a delete or a put', async () => {
      await f.other.putJson(k('a'), 1, LONG);
      await f.other.put(k('b'), '1', LONG);
      await f.other.close();
      await f.kv.increment(k('a'));
      const { lease } = (await f.kv.get(k('a')))!;
      expect(await f.kv.backend.leaseStatus(lease, false)).toMatchObject(LONG);
      await Promise.all([f.kv.update(k('a'), () => null), f.kv.increment(k('a')), f.kv.put(k('b'), '')]);
      expect((await f.kv.list({ prefix: k('') })).entries).toMatchObject([{ lease: 0n }, { lease: 0n }]);
    });
  });

  describe('semaphore', () => {
    async function untilWaiters(count: number) {
      for await (const keys of f.kv.mirror(k('s/')))
        if ([...keys.keys()].filter((key) => !key.includes('/.')).length === count) return;
    }

    test('waiters take freed slots in order of arrival, with rising tokens', async () => {
      const [mine, theirs] = [f.kv.semaphore(k('s'), 2), f.other.semaphore(k('s'), 2)];
      const held = [await mine.acquire(LONG), await theirs.acquire(LONG)];
      const admitted: [number, Permit][] = [];
      const waiters = [];
      for (const i of upTo(3)) {
        waiters.push((i % 2 ? mine : theirs).withPermit((permit) => admitted.push([i, permit]), LONG));
        await untilWaiters(i + 1);
      }
      expect(await mine.tryAcquire(LONG)).toBeNull();
      expect(await f.kv.listLocks({ prefix: k('') })).toMatchObject([
        { name: k('s'), limit: 2, holders: held.map(({ token }, slot) => ({ token, slot })), waiters: { length: 3 } },
      ]);
      await held[1]!.release();
      await Promise.all(waiters);
      expect(admitted).toMatchObject(upTo(3).map((i) => [i, { slot: 1 }]));
      const tokens = [held[1]!.token, ...admitted.map(([, { token }]) => token)];
      expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
      for (const { guard, signal } of held) expect((await f.kv.txn({ if: [guard] })).succeeded).toBe(!signal.aborted);
    });

    test('concurrent tryAcquire calls fill exactly the free slots', async () => {
      const permits = await Promise.all(
        upTo(6).map((i) => (i % 2 ? f.kv : f.other).semaphore(k('s'), 4).tryAcquire(LONG)),
      );
      expect(permits.map((permit) => permit?.slot ?? 'none').sort()).toEqual([0, 1, 2, 3, 'none', 'none']);
    });

    /** Returns the number of permits that an instance with this limit gets, and releases them. */
    async function capacityFor(limit: number) {
      const permits = await Promise.all(upTo(5).map(() => f.kv.semaphore(k('s'), limit).tryAcquire(LONG)));
      await Promise.all(permits.map((permit) => permit?.release()));
      return permits.filter((permit) => permit !== null).length;
    }

    test('the lower of the stored and the given limit applies, and the stored one stays', async () => {
      expect([await capacityFor(3), await capacityFor(1), await capacityFor(4)]).toEqual([3, 1, 3]);
    });

    test.each(['new', 'used'])('setLimit on a %s semaphore overrides the given limit', async (state) => {
      if (state === 'used') await capacityFor(3);
      await f.other.semaphore(k('s'), 3).setLimit(3);
      expect([await capacityFor(1), await capacityFor(4), await f.kv.getText(k('s/.limit'))]).toEqual([3, 3, '3']);
    });

    test('a higher limit admits a waiter, and a lower one counts the holders of removed slots', async () => {
      const semaphore = f.kv.semaphore(k('s'), 1);
      const first = await semaphore.acquire(LONG);
      const waiter = semaphore.acquire(LONG);
      await untilWaiters(1);
      await semaphore.setLimit(2);
      const second = await waiter;
      await semaphore.setLimit(1);
      await first.release();
      expect(await semaphore.tryAcquire(LONG)).toBeNull();
      await f.other.delete(k('s/.slot-1'));
      expect(await aborted(second.signal)).toMatchObject({ code: 'key-deleted' });
      expect(await semaphore.tryAcquire(LONG)).toMatchObject({ slot: 0 });
    });
  });

  test('a mirror applies each transaction whole, and its earlier maps stay unchanged', async () => {
    await f.other.put(k('m/a'), '1');
    const mirror = f.kv.mirror(k('m/'));
    await mirror.ready;
    const before = mirror.current;
    const { revision } = await f.other.txn({
      do: [{ delete: k('m/a') }, { put: k('m/b'), value: '2' }, { put: k('n'), value: '' }],
    });
    const after = await nextWhere(mirror[Symbol.asyncIterator](), (map) => map !== before);
    expect([[...before.keys()], [...after.keys()], mirror.revision]).toEqual([[k('m/a')], [k('m/b')], revision]);
    expect([mirror.get(k('m/a')), mirror.getText(k('m/b')), mirror.getJson(k('m/b'))]).toEqual([null, '2', 2]);
    for (const key of ['b', 1]) expect(() => mirror.get(key as string)).toThrow("starts with the mirror's prefix");
  });

  describe('namespace', () => {
    test('reads, writes and watches see only its keys, without the prefix', async () => {
      const outside = [k('n'), k('n/'), k('n0')];
      const space = f.kv.namespace(k('')).namespace('n/');
      const watcher = space.watch({ prefix: '', previous: true });
      for (const key of [...outside, k('n/a'), k('n/b')]) await f.kv.put(key, '');
      expect(await space.put('a', '1', { previous: true })).toMatchObject({ previous: { key: 'a' } });
      expect(await take(watcher, 3)).toMatchObject([
        { key: 'a', previous: null },
        { key: 'b' },
        { previous: { key: 'a' } },
      ]);
      expect(await take(space.scan({ start: 'a', descending: true, pageSize: 1 }))).toMatchObject([
        { key: 'b' },
        { key: 'a' },
      ]);
      const nested = { if: [{ key: 'a', exists: false }], else: [{ list: { end: 'b' } }] };
      expect(await space.txn({ do: [nested] })).toMatchObject({
        results: [{ results: [{ entries: [{ key: 'a' }] }] }],
      });
      expect(await space.delete({ prefix: '' }, { previous: true })).toMatchObject({
        previous: [{ key: 'a' }, { key: 'b' }],
      });
      expect((await f.kv.list({ prefix: k('') })).entries.map(({ key }) => key)).toEqual(outside);
    });

    test('its recipes use the prefixed names, and end with the store', async () => {
      const [a, b] = [f.kv.namespace(k('a/')), f.kv.namespace(k('b/'))];
      expect(await Promise.all([a.increment('n'), b.increment('n'), a.increment('n')])).toEqual([1, 1, 2]);
      const [lock] = await Promise.all([a.lock('l', LONG), b.lock('l', LONG)]);
      expect((await a.txn({ if: [lock.guard] })).succeeded).toBe(true);
      expect(await a.listLocks()).toMatchObject([
        { name: 'l', limit: null, holders: [{ token: lock.token }], waiters: [] },
      ]);
      expect(await f.other.tryLock(k('a/l'), LONG)).toBeNull();
      await f.kv.close({ drainTimeoutMs: 0 });
      expect(await f.other.listLocks({ prefix: k('') })).toEqual([]);
    });
  });

  test('a missed cron tick is retried until it succeeds, and its last run is listed', async () => {
    const expression = '0 0 3 1 7 * 2020';
    const schedule = `${expression} (Europe/Berlin)`;
    await f.kv.putJson(k('j/.schedule'), { version: 1, schedule, sinceMs: 0 });
    const options = { ...LONG, timeZone: 'Europe/Berlin', maxAttempts: 5, retryDelayMs: 1, onError() {} };
    const { token } = await new Promise<Run>((resolve) => {
      const job = (run: Run) => (run.attempt < 3 ? Promise.reject(new Error('failed')) : resolve(run));
      for (const kv of [f.kv, f.other]) cron(kv, k('j'), expression, job, options);
    });
    expect(await f.kv.withLock(k('j'), () => f.kv.listJobs({ prefix: k('') }), LONG)).toMatchObject([
      {
        name: k('j'),
        schedule,
        lastTickMs: Date.parse('2020-07-01T01:00Z'),
        lastRun: { token, attempt: 3, outcome: 'succeeded' },
      },
    ]);
  });
}
