/** Every method and recipe of the API keeps the order of writes, watches and releases that `write.ts` and `lease.ts` state. */
import { describe, expect, test } from 'vitest';
import type { Kv, KvNamespace, Lock } from '../../src/api/index.ts';
import { take } from '../iteration.ts';
import { track } from '../virtual-cluster.ts';
import { virtualInstances } from '../virtual-instances.ts';

/** Each changes the key `app/slow`, which has the value `old`. */
const WRITES: [string, (kv: KvNamespace) => Promise<unknown>][] = [
  ['put', (kv) => kv.put('app/slow', 'new')],
  ['delete', (kv) => kv.delete('app/slow')],
  ['compareAndSet', (kv) => kv.compareAndSet('app/slow', 'old', 'new')],
  ['txn', (kv) => kv.txn({ do: [{ put: 'app/slow', value: 'new' }] })],
  ['a put with a TTL', (kv) => kv.put('app/slow', 'new', { ttlSeconds: 60 })],
  ['a put in a namespace', (kv) => kv.namespace('app/').put('slow', 'new')],
];

/** Starts an instance whose writes of `app/slow` take half a second. */
async function withSlowWrites() {
  const instances = await virtualInstances();
  const { instance, store, finish, sleep } = instances;
  await finish(store.put('app/slow', 'old'));
  const { kv } = instance('a', {
    async execute(request, options) {
      const written = request.type === 'txn' ? request.success[0] : request;
      if (written && written.type !== 'range' && Buffer.from(written.key ?? []).includes('app/slow')) await sleep(500);
      return store.backend.execute(request, options);
    },
  });
  return { ...instances, kv, nextHolderReads: () => finish(store.withLock('l', () => store.getText('app/slow'))) };
}

describe('the release of a lock', () => {
  test.each(WRITES)('does not overtake %s', async (_, write) => {
    const { kv, finish, nextHolderReads } = await withSlowWrites();
    const lock = await finish(kv.lock('l'));
    void write(kv);
    void lock.release();
    expect(await nextHolderReads()).not.toBe('old');
  });

  test.each<[string, (kv: Kv) => Promise<unknown>]>([
    ['an update', (kv) => kv.update('app/slow', () => 'new')],
    ['a put', (kv) => kv.put('app/slow', 'new')],
  ])('K61: does not overtake a write that still waits in the queue: %s', async (_, write) => {
    const { kv, finish, nextHolderReads } = await withSlowWrites();
    const lock = await finish(kv.lock('l'));
    // At most 1,000 writes of several steps run at once.
    for (let i = 0; i < 1_001; i++) void kv.increment('busy');
    void write(kv);
    void lock.release();
    expect(await nextHolderReads()).toBe('new');
  });

  test('K62: goes ahead of the later writes that still wait', async () => {
    const { store, finish } = await virtualInstances();
    const lock = await finish(store.lock('l'));
    const write = () => store.put('k', '', { previous: true });
    void write();
    const released = lock.release();
    // At most 1,000 writes are in flight, so some still wait after the first has been applied.
    const later = Array.from({ length: 2_100 }, write);
    const deletions = take(store.watch({ prefix: 'l/', fromRevision: lock.token + 1 }), 1);
    const [[deletion], last] = await finish(Promise.all([deletions, later.at(-1)!, released]));
    expect(deletion!.revision).toBeLessThan(last.revision);
  });
});

test.each<[string, (kv: Kv, work: () => void) => unknown]>([
  ['withLock', (kv, work) => kv.withLock('l', work)],
  ['a run of a job', (kv, work) => kv.every('l', 3_600_000, work)],
  [
    'a leadership',
    async (kv, work) => {
      const leadership = await kv.elect('l').campaign('');
      work();
      await leadership.resign();
    },
  ],
  [
    'a store that holds a lock',
    async (kv, work) => {
      await kv.lock('l');
      work();
      await kv.close({ drainTimeoutMs: 0 });
    },
  ],
])('the end of %s does not overtake a write that the holder has started', async (_, hold) => {
  const { kv, until, nextHolderReads } = await withSlowWrites();
  let hasWritten = false;
  void hold(kv, () => {
    void kv.put('app/slow', 'new');
    hasWritten = true;
  });
  await until(() => hasWritten);
  expect(await nextHolderReads()).toBe('new');
});

test("the release of a semaphore's permit does not overtake a write that the holder has started", async () => {
  const { kv, store, finish } = await withSlowWrites();
  const permit = await finish(kv.semaphore('s', 1).acquire());
  void kv.put('app/slow', 'new');
  void permit.release();
  expect(await finish(store.semaphore('s', 1).withPermit(() => store.getText('app/slow')))).toBe('new');
});

test('a grant whose reply is late counts from the start of its request', async () => {
  const { instance, store, finish, sleep, until } = await virtualInstances();
  const { kv } = instance('a', {
    grantLease: (...args) => store.backend.grantLease(...args).finally(() => sleep(900)),
  });
  const { id, signal } = await finish(kv.lease({ ttlSeconds: 3, keepAlive: false }));
  await until(() => signal.aborted);
  expect(await finish(store.backend.listLeases())).toEqual([id]);
});

describe('if watches are slow to open', () => {
  async function withSlowWatches() {
    const instances = await virtualInstances();
    const { instance, store, finish, sleep } = instances;
    await finish(store.put('app/slow', 'old'));
    const { kv } = instance('a', { watch: (...args) => sleep(500).then(() => store.backend.watch(...args)) });
    return { ...instances, kv };
  }

  test.each(WRITES)('a watch still reports %s that follows it', async (_, write) => {
    const { kv, finish, elapse } = await withSlowWatches();
    const events = track(take(kv.watch({ key: 'app/slow' }), 1));
    await finish(write(kv));
    await elapse(100);
    expect(events.value).toHaveLength(1);
  });

  test('K63: a mirror still gets a change between its listing and its watch', async () => {
    const { kv, store, finish, elapse } = await withSlowWatches();
    const mirror = kv.mirror('app/');
    await finish(mirror.ready);
    await finish(store.put('app/slow', 'new'));
    await elapse(600);
    expect(mirror.getText('app/slow')).toBe('new');
  });

  test.each<[string, (kv: Kv) => Promise<Lock>]>([
    ['a lock', (kv) => kv.lock('l')],
    ['a permit', (kv) => kv.semaphore('l', 1).acquire()],
  ])('the holder of %s still notices that its key was deleted before its watch opened', async (_, acquire) => {
    const { kv, store, finish, elapse } = await withSlowWatches();
    const { signal } = await finish(acquire(kv));
    await finish(store.delete({ prefix: 'l/' }));
    await elapse(600);
    expect(signal.reason).toMatchObject({ code: 'key-deleted' });
  });
});
