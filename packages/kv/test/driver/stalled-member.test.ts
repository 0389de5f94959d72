/** A follower whose disk is full or hung still hears the leader, but must not keep anybody waiting. */
import * as shared from '@dsys/core/service/internal';
import type { MemoryStorage } from '@dsys/wal';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { KvMember } from '../../src/driver/kv-member.ts';
import { serveEtcd } from '../../src/etcd-server.ts';
import { openKvIn } from '../../src/testing/index.ts';
import { connectTo } from '../etcd/scripted-etcd.ts';
import { bytes, clientOf } from '../etcd/server/harness.ts';
import { track, virtualCluster } from '../virtual-cluster.ts';

/** Returns a cluster, and the storage of its follower `a`. */
async function setUp() {
  const storages = new Map<string, MemoryStorage>();
  const cluster = await virtualCluster({}, async ({ clock } = {}) => {
    const started = await shared.startMemoryCluster<KvMember>(
      { listed: ['n1', 'n2', 'n3'], clock: clock!, ownsClock: false },
      (environment) => {
        storages.set(environment.id, environment.storage);
        return { started: openKvIn(environment), abandon: async () => {} };
      },
    );
    return { ...started, [Symbol.asyncDispose]: started.close };
  });
  const storage = storages.get(cluster.a.id)!;
  onTestFinished(() => {
    storage.disk.setFull(false);
    storage.unhang();
  });
  return { ...cluster, storage };
}

const reasonsOf = (member: KvMember) => member.health().reasons.map(({ code }) => code);

describe.each<[string, (storage: MemoryStorage) => void]>([
  ['full', (storage) => storage.disk.setFull(true)],
  ['hung', (storage) => storage.hang()],
])('with a %s disk', (_, fail) => {
  test.each([1, 4])('K15: a waiter with a TTL of %i s gives way within three TTLs', async (ttlSeconds) => {
    const { clock, leader, a, b, storage, finish, elapse } = await setUp();
    const held = await finish(leader.lock('l', { ttlSeconds }));
    const stalled = track(a.lock('l', { ttlSeconds }));
    await elapse(200);
    const next = b.withLock('l', () => clock.now(), { ttlSeconds });
    await elapse(200);
    fail(storage);
    await finish(held.release());
    const releasedMs = clock.now();
    expect((await finish(next)) - releasedMs).toBeLessThanOrEqual(3_000 * ttlSeconds);
    expect(stalled.isSettled).toBe(false);
  });
});

test('a stalled member is not ready, and continues its watches and renewals once its disk has space', async () => {
  const { leader, a, storage, finish, elapse } = await setUp();
  const { id } = await finish(a.backend.grantLease(60, 0n));
  const watched = track((await a.backend.watch({ key: bytes('k') })).next());
  storage.disk.setFull(true);
  await finish(leader.put('k', ''));
  await elapse(2_500);
  expect([a.backend.isStalled, await finish(a.backend.renewLease(id))]).toEqual([false, 60]);
  await elapse(1_500);
  expect([a.health().ready, reasonsOf(a), watched.isSettled]).toEqual([false, ['disk-full', 'stalled'], false]);
  await expect(a.backend.renewLease(id)).rejects.toThrow(`the member "${a.id}" is stalled`);
  storage.disk.setFull(false);
  await elapse(1_000);
  expect([reasonsOf(a), watched.isSettled, await finish(a.backend.renewLease(id))]).toEqual([[], true, 60]);
});

test('a waiter whose watch stays silent finds out within a TTL that it is first', async () => {
  const { clock, a, b, client, finish, elapse } = await virtualCluster();
  const held = await finish(b.lock('l'));
  const kv = client({ watch: (_, options) => a.backend.watch({ key: bytes('silent') }, options) });
  const acquired = kv.withLock('l', () => clock.now(), { ttlSeconds: 2 });
  await elapse(2_500);
  await finish(held.release());
  const releasedMs = clock.now();
  expect((await finish(acquired)) - releasedMs).toBeLessThanOrEqual(2_000);
});

test('the etcd endpoint of a stalled member ends watches and keep-alives, and its clients fail over', {
  tags: 'extended',
}, async () => {
  const { clock, leader, a, b, storage, finish, elapse } = await setUp();
  const servers = [await serve(a), await serve(b)];
  /** Runs the members while a promise waits for sockets. */
  async function withSockets<T>(promise: Promise<T>) {
    for (const outcome = track(promise); !outcome.isSettled; await new Promise(setImmediate)) await clock.settle();
    return promise;
  }
  async function serve(member: KvMember) {
    const server = await withSockets(serveEtcd(member, { listen: '127.0.0.1:0' }));
    onTestFinished(() => server.close());
    return server;
  }
  const [watcher, writer] = [await withSockets(connectTo(servers)), await withSockets(connectTo(servers))];
  const watch = await withSockets(watcher.backend.watch({ key: bytes('k') }));
  const raw = clientOf(servers[0]!.url);
  const keepAlive = raw.open('LeaseKeepAlive');
  keepAlive.send({ ID: 1n });
  await withSockets(keepAlive.next());
  await withSockets(raw.call('Lock', { name: bytes('l') }));
  const queue = await a.backend.watch({ key: bytes('l/'), end: bytes('l0') });
  const [waiter, health] = [raw.open('Lock'), raw.open('HealthWatch')];
  waiter.send({ name: bytes('l') });
  health.send({});
  expect(await withSockets(health.next())).toEqual({ status: 1 });
  await withSockets(queue.next());
  storage.disk.setFull(true);
  const { revision } = await finish(leader.put('k', ''));
  await elapse(4_000);
  const refusal = { code: 14, message: expect.stringContaining('stalled') };
  expect(await withSockets(keepAlive.status())).toEqual(refusal);
  expect(await withSockets(waiter.status())).toEqual(refusal);
  expect(await withSockets(health.next())).toEqual({ status: 2 });
  expect(await withSockets(raw.open('Watch').status())).toEqual(refusal);
  expect(await withSockets(watch.next())).toMatchObject({ revision });
  // The waiter has left the queue, which takes one revision.
  expect(await withSockets(writer.put('other', ''))).toMatchObject({ revision: revision + 2 });
});
