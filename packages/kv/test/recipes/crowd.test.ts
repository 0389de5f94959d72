/** Long queues: their cost, and the order and exclusion of the waiters that share a listing. */
import { describe, expect, test, vi } from 'vitest';
import { textOf } from '../../src/api/bytes.ts';
import type { Kv, Lock, LockOptions } from '../../src/api/index.ts';
import { Compacted } from '../../src/errors.ts';
import type { KvRequest } from '../../src/model.ts';
import { isReadOnly } from '../../src/store/validation.ts';
import { track } from '../virtual-cluster.ts';
import { FULL, failBefore, puts, UNREACHABLE, virtualInstances } from '../virtual-instances.ts';
import { countReads } from './counted-reads.ts';

/** The waiters of one instance that search the queue themselves. */
const SEARCHERS = 16;
const isListing = (request: KvRequest) => request.type === 'range' && request.end !== undefined;
const times = <T>(length: number, create: (i: number) => T) => Array.from({ length }, (_, i) => create(i));

const RECIPES: Record<string, (kv: Kv, options: LockOptions) => Promise<Pick<Lock, 'token'> & AsyncDisposable>> = {
  lock: (kv, options) => kv.lock('l', options),
  semaphore: (kv, options) => kv.semaphore('l', 1).acquire(options),
  election: (kv, options) => kv.elect('l').campaign('', options),
};

describe.each(Object.entries(RECIPES))('the waiters of a %s', (_, acquire) => {
  async function setUp() {
    const world = await virtualInstances();
    const { reads, execute } = countReads(world.store.backend);
    const holder = await world.finish(acquire(world.store, {}));
    return { ...world, ...world.instance('a', { execute }), reads, holder };
  }

  test('read a constant number of keys per TTL while nothing happens', async () => {
    const { kv, reads, elapse } = await setUp();
    const waiters = times(40, () => track(acquire(kv, { ttlSeconds: 1 })));
    await elapse(500);
    reads.keys = 0;
    await elapse(1_000);
    expect(waiters.filter(({ isSettled }) => isSettled)).toEqual([]);
    expect(reads.keys).toBeLessThanOrEqual(2 * (SEARCHERS + 1));
  });

  test('are served in order, and each further one adds a constant number of reads', async () => {
    const costOf = async (count: number) => {
      const { kv, reads, holder, finish } = await setUp();
      const order: number[] = [];
      const served = times(count, async (i) => {
        await using _held = await acquire(kv, {});
        order.push(i);
      });
      await finish(Promise.all([...served, holder[Symbol.asyncDispose]()]));
      expect(order).toEqual(times(count, (i) => i));
      return reads.keys;
    };
    // Each searcher scans the queue up to twice.
    expect((await costOf(120)) - (await costOf(60))).toBeLessThan(60 * (2 * SEARCHERS + 16));
  });
});

/** Instance `a` has as many waiters behind the holder as may search, so that its next ones form a crowd. */
async function behindSearchers(options: LockOptions = {}) {
  const world = await virtualInstances();
  const a = world.instance('a');
  const holder = await world.finish(world.store.lock('l', options));
  const searchers = new AbortController();
  times(SEARCHERS, () => track(a.kv.lock('l', { ...options, signal: searchers.signal })));
  await world.elapse(50);
  return { ...world, ...a, holder, dismissSearchers: () => searchers.abort() };
}

describe('a crowd', () => {
  test('takes turns with the waiters of other instances, in the order of their tokens', async () => {
    const { instance, finish, sleep } = await virtualInstances();
    const instances = [instance('a').kv, instance('b').kv];
    const log: number[] = [];
    const work = async ({ token }: Lock) => {
      log.push(token);
      await sleep(1);
      log.push(token);
    };
    await finish(Promise.all(times(110, (i) => instances[i < 45 || i > 105 ? i % 2 : 1]!.withLock('l', work))));
    expect(log).toHaveLength(220);
    expect(log).toEqual(log.toSorted((a, b) => a - b));
  });

  test('keeps waiting for an earlier contender after many others have given up', async () => {
    const { kv, instance, holder, dismissSearchers, elapse, finish } = await behindSearchers();
    const other = instance('b').kv;
    const impatient = new AbortController();
    times(40, () => track(other.lock('l', { signal: impatient.signal })));
    const patient = other.lock('l');
    await elapse(50);
    const acquired = kv.lock('l');
    const last = track(acquired);
    await elapse(50);

    dismissSearchers();
    impatient.abort();
    await finish(holder.release());
    const next = await finish(patient);
    await elapse(100);
    expect(last.isSettled).toBe(false);
    await finish(next.release().then(() => acquired));
  });

  test('lists the queue once for all its waiters, and again for one that joins later', async () => {
    const { kv, store, requests, holder, dismissSearchers, elapse, finish } = await behindSearchers();
    const early = times(20, () => kv.withLock('l', () => {}));
    await elapse(50);
    const listings = requests.filter(isListing).length;
    const foreign = store.lock('l');
    await elapse(50);
    const acquired = kv.lock('l');
    const late = track(acquired);
    await elapse(50);

    dismissSearchers();
    await finish(Promise.all([holder.release(), ...early]));
    const next = await finish(foreign);
    await elapse(100);
    expect(late.isSettled).toBe(false);
    expect(requests.filter(isListing).length - listings).toBeLessThanOrEqual(2);
    await finish(next.release().then(() => acquired));
  });

  test('serves a waiter whose response to joining arrives after those of later waiters', async () => {
    const { kv, inject, sleep, holder, dismissSearchers, elapse, finish } = await behindSearchers();
    const order: number[] = [];
    inject(puts('l/'), (send) => send());
    inject(puts('l/'), (send) => send().finally(() => sleep(200)));
    inject(puts('l/'), (send) => send());
    inject(puts('l/'), (send) => send().finally(() => sleep(100)));
    const served = times(6, (i) => kv.withLock('l', () => order.push(i)));
    await elapse(300);
    dismissSearchers();
    await finish(Promise.all([holder.release(), ...served]));
    expect(order).toEqual([0, 1, 2, 3, 4, 5]);
  });

  test.each([0, 1, 2])('stays behind the holder, and in order, if its waiter %i times out', async (quitter) => {
    const { kv, holder, dismissSearchers, elapse, finish } = await behindSearchers();
    const order: number[] = [];
    const wait = (i: number) => kv.withLock('l', () => order.push(i), { timeoutMs: i === quitter ? 100 : undefined });
    const served = times(3, wait);
    const outcomes = served.map(track);
    await elapse(200);
    served.push(wait(3));
    dismissSearchers();
    await elapse(100);
    expect(outcomes[quitter]!.error).toMatchObject({ message: expect.stringContaining('held by others') });
    expect(order).toEqual([]);

    await finish(Promise.allSettled([holder.release(), ...served]));
    expect(order).toEqual([0, 1, 2, 3].filter((i) => i !== quitter));
  });

  test('sends a waiter whose key was deleted to the end of the queue, although no watch reports that', async () => {
    const { store, instance, elapse, finish } = await virtualInstances();
    const { kv } = instance('a', { watch: failBefore(UNREACHABLE) });
    const holder = await finish(store.semaphore('l', 1).acquire());
    const order: number[] = [];
    const served = times(SEARCHERS + 2, (i) => kv.semaphore('l', 1).withPermit(() => order.push(i)));
    await elapse(50);
    const [{ waiters }] = await finish(store.listLocks());
    await finish(store.delete(`l/${waiters[SEARCHERS]!.lease.toString(16)}`));
    await finish(Promise.all([holder.release(), ...served]));
    expect(order.slice(SEARCHERS)).toEqual([SEARCHERS + 1, SEARCHERS]);
  });

  test.each([UNREACHABLE, new Compacted(5)])('lists the queue again after "%s"', async (error) => {
    const { kv, inject, holder, dismissSearchers, elapse, finish } = await behindSearchers();
    inject(isListing, failBefore(error));
    const acquired = kv.lock('l');
    await elapse(50);
    dismissSearchers();
    await finish(holder.release());
    expect(await finish(acquired)).toMatchObject({ token: holder.token + SEARCHERS + 1 });
  });

  test('serves its waiters without a delay through one watch of the queue, which it then closes', async () => {
    const { store, instance, clock, elapse, finish } = await virtualInstances();
    const watches: (AbortSignal | undefined)[] = [];
    const { kv } = instance('a', {
      watch(request, options) {
        if (request.end !== undefined) watches.push(options?.signal);
        return store.backend.watch(request, options);
      },
    });
    const holder = await finish(store.lock('l'));
    const served = times(SEARCHERS + 5, () => kv.withLock('l', () => {}));
    await elapse(50);
    served.push(kv.withLock('l', () => {}));
    await elapse(50);

    const startMs = clock.now();
    await finish(Promise.all([holder.release(), ...served]));
    expect(clock.now() - startMs).toBeLessThan(500);
    expect(watches.length).toBeLessThanOrEqual(3);
    expect(watches.filter((signal) => !signal!.aborted)).toEqual([]);
  });

  test('lists the queue once per second while its watch keeps failing', async () => {
    const { store, instance, elapse, finish } = await virtualInstances();
    const { kv, requests } = instance('a', { watch: failBefore(UNREACHABLE) });
    await finish(store.lock('l'));
    times(SEARCHERS + 1, () => track(kv.lock('l')));
    await elapse(2_500);
    expect(requests.filter(isListing)).toHaveLength(3);
  });

  test('passes a holder whose key has lost its lease, but not one that has written its key', async () => {
    const { kv, store, holder, dismissSearchers, elapse, finish } = await behindSearchers({ allowKeyOverlap: true });
    const waiter = track(kv.lock('l', { allowKeyOverlap: true }));
    await elapse(50);
    dismissSearchers();
    const { key, lease } = holder.guard as { key: string; lease: bigint };
    await finish(store.put(key, 'proclaimed', { lease }));
    await elapse(50);
    expect(waiter.isSettled).toBe(false);
    await finish(store.put(key, 'detached'));
    await elapse(50);
    expect(waiter.value).toMatchObject({ token: holder.token + SEARCHERS + 1 });
  });

  test('serves a waiter at once if the queue ahead of it is empty when it is listed', async () => {
    const { kv, inject, sleep, holder, dismissSearchers, elapse, finish } = await behindSearchers();
    inject(isListing, (send) => sleep(300).then(send));
    const waiter = track(kv.lock('l'));
    await elapse(50);
    dismissSearchers();
    await finish(holder.release());
    await elapse(400);
    expect(waiter.value).toBeDefined();
  });

  test('fails only the waiter whose listing is refused', async () => {
    const { kv, inject, holder, dismissSearchers, finish } = await behindSearchers();
    inject(isListing, failBefore(FULL));
    const [first, second] = [kv.lock('l'), kv.lock('l')];
    await expect(finish(first)).rejects.toBe(FULL);
    dismissSearchers();
    await finish(holder.release().then(() => second));
  });

  test('refuses a name with data that is older than the waiter, and only then', async () => {
    const { kv, store, inject, sleep, holder, dismissSearchers, elapse, finish } = await behindSearchers();
    inject(isListing, (send) => sleep(200).then(send));
    const before = kv.withLock('l', () => 'served');
    await elapse(50);
    await finish(store.put('l/m', ''));
    const after = track(kv.lock('l'));
    await elapse(50);
    for (const key of ['l/a', 'l/z']) await finish(store.put(key, ''));

    dismissSearchers();
    expect(await finish(holder.release().then(() => before))).toBe('served');
    await elapse(100);
    expect(after.error).toMatchObject({ message: expect.stringContaining('overlaps the key "l/m"') });
  });

  test('does not include the waiters of a namespace with the same name, or outlive its waiters', async () => {
    const { kv, requests, holder, dismissSearchers, elapse, finish } = await behindSearchers();
    await finish(kv.namespace('n/').withLock('l', () => {}));
    dismissSearchers();
    await finish(holder.release());
    await elapse(50);
    const reads = requests.filter(isReadOnly).length;
    await finish(kv.withLock('l', () => {}));
    expect([requests.filter(isListing), requests.filter(isReadOnly).length]).toEqual([[], reads]);
  });
});

test.each([2, SEARCHERS + 2])('%i waiters whose watches stay silent get the lock after a TTL each', async (count) => {
  const { store, instance, finish, elapse } = await virtualInstances();
  const { kv } = instance('a', {
    watch: (_request, options) => store.backend.watch({ key: Uint8Array.of(1) }, options),
  });
  const holder = await finish(store.lock('l'));
  const served = times(count, (i) => kv.withLock('l', () => i, { ttlSeconds: 1 }));
  await elapse(1_500);
  await finish(holder.release());
  expect(await finish(Promise.all(served))).toHaveLength(count);
});

describe('an observer of an election', () => {
  test('visits the candidates a bounded number of times while they lead in turn', async () => {
    const { store, finish, elapse } = await virtualInstances();
    const election = store.elect('e');
    const campaigns = times(40, (i) => election.campaign(`${i}`));
    await elapse(50);
    const view = election.observe();
    await finish(view.ready);

    const values = vi.spyOn(Map.prototype, 'values');
    const leaders: string[] = [];
    for (const [i, campaign] of campaigns.entries()) {
      const leadership = await finish(campaign);
      await finish(leadership.proclaim(`${i} leads`));
      leaders.push(view.current!.text());
      await finish(leadership.resign());
    }
    const scans = values.mock.contexts.filter((map) =>
      `${(map as Map<unknown, unknown>).keys().next().value}`.startsWith('e/'),
    );
    values.mockRestore();
    expect(leaders).toEqual(times(40, (i) => `${i} leads`));
    expect(scans.length).toBeLessThan(3);
  });

  test('sees an older key as the leader once it has its lease again', async () => {
    const { store, finish } = await virtualInstances();
    const lease = await finish(store.lease());
    const key = `e/${lease.id.toString(16)}`;
    await finish(store.put(key, 'detached'));
    await finish(store.elect('e').campaign('younger', { allowKeyOverlap: true }));
    const view = store.elect('e').observe();
    await finish(view.ready);
    expect(view.current!.text()).toBe('younger');
    await finish(store.put(key, 'older', { lease }));
    expect(textOf(view.current!.value)).toBe('older');
  });
});
