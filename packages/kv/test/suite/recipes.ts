/** The part of the shared suite for locks, elections, periodic jobs and service discovery. */
import { describe, expect, test } from 'vitest';
import type { Instance, Lock, Run } from '../../src/api/index.ts';
import { nextWhere, take } from '../iteration.ts';
import type { Fixture } from './suite.ts';

/** Long enough that no lease expires, however slow the machine is. */
export const LONG = { ttlSeconds: 600 };

export const aborted = (signal: AbortSignal) =>
  new Promise((resolve) => {
    if (signal.aborted) resolve(signal.reason);
    signal.addEventListener('abort', () => resolve(signal.reason));
  });

export function recipeTests(f: Fixture): void {
  const { k } = f;

  /** Resolves once this many keys are under a name. */
  async function untilKeys(name: string, count: number) {
    for (;;) {
      const { entries, revision } = await f.kv.list({ prefix: k(`${name}/`) });
      if (entries.length === count) return entries.sort((a, b) => a.createRevision - b.createRevision);
      await take(f.kv.watch({ prefix: k(`${name}/`), fromRevision: revision + 1 }), 1);
    }
  }

  describe('locks', () => {
    test("a lock uses etcd's key layout, and its token is the key's create revision", async () => {
      const lock = await f.kv.lock(k('l'), LONG);
      const [entry] = await untilKeys('l', 1);
      expect(entry).toMatchObject({ key: k(`l/${entry!.lease.toString(16)}`), createRevision: lock.token });
      await lock.release();
      expect(lock.signal.aborted).toBe(true);
      expect(await f.other.count({ prefix: k('l/') })).toBe(0);
    });

    test('waiters acquire the lock one at a time, in order of arrival, with rising tokens', async () => {
      const first = await f.kv.lock(k('l'), LONG);
      const log: string[] = [];
      const tokens = [first.token];
      const waiters: Promise<void>[] = [];
      for (const [i, kv] of [f.other, f.kv, f.other].entries()) {
        const work = async ({ token }: Lock) => {
          log.push(`start ${i}`);
          tokens.push(token);
          await kv.put(k('work'), '');
          log.push(`end ${i}`);
        };
        waiters.push(kv.withLock(k('l'), work, LONG));
        await untilKeys('l', i + 2);
      }
      expect(log).toEqual([]);
      await first.release();
      await Promise.all(waiters);
      expect(log.join()).toBe('start 0,end 0,start 1,end 1,start 2,end 2');
      expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
    });

    test('withLock returns the result of its function, and releases the lock if it throws', async () => {
      expect(await f.kv.withLock(k('l'), () => 42, LONG)).toBe(42);
      await expect(f.kv.withLock(k('l'), () => Promise.reject(new Error('failed')), LONG)).rejects.toThrow('failed');
      expect(await f.other.tryLock(k('l'), LONG)).not.toBeNull();
    });

    test('tryLock, a timeout and an aborted wait leave no key behind', async () => {
      await f.kv.lock(k('l'), LONG);
      expect(await f.other.tryLock(k('l'), LONG)).toBeNull();
      const controller = new AbortController();
      const waiting = f.other.lock(k('l'), { ...LONG, signal: controller.signal });
      await untilKeys('l', 2);
      controller.abort();
      await expect(waiting).rejects.toMatchObject({ name: 'NotApplied', code: 'aborted' });
      const timed = f.other.lock(k('l'), { ...LONG, timeoutMs: 50 });
      await expect(timed).rejects.toMatchObject({ name: 'NotApplied', code: 'timeout' });
      await untilKeys('l', 1);
    });

    test('a waiter keeps waiting for the holder when the waiter before it gives up', async () => {
      const holder = await f.kv.lock(k('l'), LONG);
      const controller = new AbortController();
      const impatient = f.other.lock(k('l'), { ...LONG, signal: controller.signal }).catch(() => null);
      await untilKeys('l', 2);
      const last = f.other.withLock(k('l'), () => holder.signal.aborted, LONG);
      await untilKeys('l', 3);
      controller.abort();
      await impatient;
      await untilKeys('l', 2);
      await f.other.put(k('round-trip'), '');
      await holder.release();
      expect(await last).toBe(true);
    });

    test('with allowKeyOverlap, nested names and plain keys do not block a lock, or hide its holder', async () => {
      const options = { ...LONG, allowKeyOverlap: true };
      await f.kv.put(k('a/beef'), 'data');
      await f.kv.lock(k('a/b'), LONG);
      expect(await f.other.tryLock(k('a'), options)).not.toBeNull();
      await f.kv.txn({ do: [1, 2, 3, 4, 5, 6].map((n) => ({ put: k(`a/data/${n}`), value: '' })) });
      expect(await f.kv.tryLock(k('a'), options)).toBeNull();
    });

    test.each(['deleted', 'overwritten'])(
      "if the lock's key is %s, the signal fires and the guard fails",
      async (how) => {
        const lock = await f.kv.lock(k('l'), LONG);
        const write = () => f.kv.txn({ if: [lock.guard], do: [{ put: k('data'), value: '' }] });
        expect((await write()).succeeded).toBe(true);
        const [entry] = await untilKeys('l', 1);
        await (how === 'deleted' ? f.other.delete(entry!.key) : f.other.put(entry!.key, ''));
        expect(await aborted(lock.signal)).toMatchObject({ name: 'LeaseEnded', code: 'key-deleted' });
        expect((await write()).succeeded).toBe(false);
      },
    );

    describe.each<[string, (work: (lock: Lock) => unknown) => Promise<unknown>]>([
      ['withLock', (work) => f.kv.withLock(k('l'), work, LONG)],
      ['withPermit', (work) => f.kv.semaphore(k('l'), 1).withPermit(work, LONG)],
    ])('%s', (_, hold) => {
      const LOST = { name: 'OutcomeUnknown', code: 'lock-lost' };
      const lose = ({ signal }: Lock) => f.other.delete({ prefix: k('l/') }).then(() => aborted(signal));

      test('rejects if its work returns after the key was deleted', async () => {
        await expect(hold(lose)).rejects.toMatchObject({ ...LOST, cause: { code: 'key-deleted' } });
      });

      test('rejects if its work returns as soon as the lease was revoked', async () => {
        const revoke = ({ guard }: Lock) => f.kv.backend.revokeLease(guard.lease as bigint);
        await expect(hold(revoke)).rejects.toMatchObject(LOST);
      });

      test("passes on the work's own error after a loss, and its result after an early release", async () => {
        await expect(hold((lock) => lose(lock).then(() => Promise.reject('own')))).rejects.toBe('own');
        expect(await hold((lock) => lock.release().then(() => 'done'))).toBe('done');
      });
    });

    test('a waiter whose lease is revoked joins the queue again with a new token', async () => {
      const holder = await f.kv.lock(k('l'), LONG);
      const waiting = f.other.lock(k('l'), LONG);
      const [, lost] = await untilKeys('l', 2);
      await f.kv.backend.revokeLease(lost!.lease);
      await holder.release();
      const lock = await waiting;
      expect(lock.token).toBeGreaterThan(lost!.createRevision);
      expect((await f.kv.txn({ if: [lock.guard] })).succeeded).toBe(true);
    });

    test('closing the store keeps a lock until its callback has stopped', async () => {
      let closed!: Promise<void>;
      const isHeldWhileClosing = await f.other.withLock(
        k('l'),
        async ({ signal, guard }) => {
          closed = f.other.close({ drainTimeoutMs: 600_000 });
          expect([signal.aborted, await f.kv.tryLock(k('l'))]).toEqual([true, null]);
          return (await f.other.txn({ if: [guard] })).succeeded;
        },
        LONG,
      );
      await closed;
      expect([isHeldWhileClosing, await f.kv.count({ prefix: k('l/') })]).toEqual([true, 0]);
    });

    test('closing the store releases its lock and rejects its waiters', async () => {
      const held = await f.other.lock(k('l'), LONG);
      const rejected = f.other.lock(k('l'), LONG).catch((error) => error);
      await untilKeys('l', 2);
      const next = f.kv.lock(k('l'), LONG);
      await f.other.close({ drainTimeoutMs: 10 });
      expect(held.signal.reason).toMatchObject({ code: 'closed' });
      expect(await rejected).toMatchObject({ name: 'NotApplied', code: 'closed' });
      expect((await next).token).toBeGreaterThan(held.token);
    });
  });

  describe('elections', () => {
    test('observers see the first leader, its proclamation, its successor and the vacancy', async () => {
      const election = f.kv.elect(k('e'));
      const leaders = election.observe()[Symbol.asyncIterator]();
      const nextLeader = async () => (await leaders.next()).value?.text();
      expect([await election.leader(), await nextLeader()]).toEqual([null, undefined]);
      await f.kv.elect(k('e/nested')).campaign('nested', LONG);
      const first = await election.campaign('one', LONG);
      expect(await nextLeader()).toBe('one');
      const campaign = f.other.elect(k('e')).campaign('two', LONG);
      await untilKeys('e', 3);
      await first.proclaim('uno');
      expect(await nextLeader()).toBe('uno');
      expect(await f.other.elect(k('e')).leader()).toMatchObject({ createRevision: first.token, version: 2 });
      await first.resign();
      const second = await campaign;
      expect([await nextLeader(), second.token > first.token]).toEqual(['two', true]);
      await expect(first.proclaim('late')).rejects.toMatchObject({ name: 'LeaseEnded' });
      await second.resign();
      expect(await leaders.next()).toEqual({ done: false, value: null });
    });
  });

  describe('periodic jobs', () => {
    test('runs on two clients never overlap, and have rising ticks and tokens', async () => {
      const runs: Run[] = [];
      const errors: unknown[] = [];
      let running = 0;
      const job = async (run: Run) => {
        expect(++running).toBe(1);
        await f.kv.put(k('runs'), `${runs.push(run)}`);
        running--;
      };
      const fourRuns = take(f.kv.watch({ key: k('runs') }), 4);
      const options = { ...LONG, onError: (error: unknown) => errors.push(error) };
      const schedules = [f.kv, f.other].map((kv) => kv.every(k('job'), 20, job, options));
      await fourRuns;
      await Promise.all(schedules.map((schedule) => schedule.close()));
      expect(errors).toEqual([]);
      for (const [i, run] of runs.slice(1).entries()) {
        expect(run.tick).toBeGreaterThan(runs[i]!.tick);
        expect(run.token).toBeGreaterThan(runs[i]!.token);
      }
    });
  });

  describe('service discovery', () => {
    const listed = (instances: readonly Instance[]) => instances.map((each) => `${each.id}=${each.text()}`).join();

    test('discover follows registrations until they or their store are closed', async () => {
      const b = await f.kv.register(k('s'), 'b', '2', LONG);
      await f.kv.register(k('s/nested'), 'x', '', LONG);
      const view = f.kv.discover(k('s'));
      await view.ready;
      expect(listed(view.current)).toBe('b=2');
      const lists = view[Symbol.asyncIterator]();
      await lists.next();
      await f.other.register(k('s'), 'a', '1', LONG);
      expect(listed((await lists.next()).value)).toBe('a=1,b=2');
      await b.close();
      expect(listed((await lists.next()).value)).toBe('a=1');
      await f.other.close();
      expect((await lists.next()).value).toEqual([]);
      view.close();
      expect((await lists.next()).done).toBe(true);
    });

    test('an instance whose lease is revoked reports it and registers again', async () => {
      const errors: unknown[] = [];
      await f.kv.register(k('s'), 'a', '1', { ...LONG, onError: (error) => errors.push(error) });
      const { lease } = (await f.other.get(k('s/a')))!;
      await f.other.backend.revokeLease(lease);
      const instances = await nextWhere(f.other.discover(k('s'))[Symbol.asyncIterator](), ({ length }) => length > 0);
      expect(instances[0]!.lease).not.toBe(lease);
      expect(errors).toMatchObject([{ name: 'LeaseEnded' }]);
    });

    test('a newer registration of an ID replaces the older one until it ends', async () => {
      let replaced = () => {};
      const noticed = new Promise<void>((resolve) => (replaced = resolve));
      await f.kv.register(k('s'), 'a', 'old', { ...LONG, onError: replaced });
      const newer = await f.other.register(k('s'), 'a', 'new', LONG);
      await noticed;
      await f.kv.put(k('round-trip'), '');
      expect([await f.kv.getText(k('s/a')), (await f.kv.get(k('s/a')))?.version]).toEqual(['new', 2]);
      await newer.close();
      await nextWhere(f.kv.discover(k('s'))[Symbol.asyncIterator](), (instances) => listed(instances) === 'a=old');
    });
  });
}

export function expiryTests(f: Fixture): void {
  test('a lease without keep-alive expires after its signal, and a shorter one with keep-alive outlives it', async () => {
    const kept = await f.kv.lease({ ttlSeconds: 4 });
    await f.kv.put(f.k('kept'), '', { lease: kept });
    const timed = await f.kv.lease({ ttlSeconds: 5, keepAlive: false });
    const { revision } = await f.kv.put(f.k('timed'), '', { lease: timed });
    const events = await take(f.other.watch({ prefix: f.k(''), fromRevision: revision + 1 }), 1);
    expect(events).toMatchObject([{ type: 'delete', key: f.k('timed') }]);
    expect([timed.signal.aborted, kept.signal.aborted]).toEqual([true, false]);
  });
}
