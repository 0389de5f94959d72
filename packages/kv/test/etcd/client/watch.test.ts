import { expect, onTestFinished, test, vi } from 'vitest';
import type { ChangeStream } from '../../../src/backend.ts';
import * as caller from '../../../src/etcd/client/caller.ts';
import { Connection } from '../../../src/etcd/client/connection.ts';
import { MAX_QUEUE_BYTES } from '../../../src/etcd/client/watch.ts';
import type { MessageInit } from '../../../src/etcd/proto/index.ts';
import { connectTo, type ScriptedCall, scriptedEtcd, until } from '../scripted-etcd.ts';

const key = Uint8Array.of(1);
const eventsAt = (revisions: number[], value = key) =>
  revisions.map((mod_revision) => ({ kv: { key, value, mod_revision } }));

interface Subscription {
  readonly call: ScriptedCall<'Watch'>;
  readonly start: number;
  isCancelled: boolean;
  send(response: MessageInit<'WatchResponse'>): void;
}

/** A server that creates every watch, and leaves the events to the test. The cluster is at revision 10. */
async function setUp({ version = '3.5.18', maxResponseBytes = 2 ** 28 } = {}) {
  const state = { memberRevision: 10, clusterRevision: 10, clusterId: 1n };
  const subscriptions: Subscription[] = [];
  const byId = new Map<bigint, Subscription>();
  const server = await scriptedEtcd(
    {
      Range: (call) => call.reply({ header: { revision: state.clusterRevision } }),
      Watch(call, { create_request, cancel_request }) {
        if (cancel_request) byId.get(cancel_request.watch_id)!.isCancelled = true;
        if (!create_request) return;
        const [watch_id, start] = [BigInt(subscriptions.length), create_request.start_revision];
        const subscription: Subscription = {
          call,
          start,
          isCancelled: false,
          send: (response) => call.send({ watch_id, ...response }),
        };
        subscriptions.push(subscription);
        byId.set(watch_id, subscription);
        subscription.send({ created: true, header: { revision: state.memberRevision, cluster_id: state.clusterId } });
      },
    },
    { version },
  );
  const kv = await connectTo([server], { maxResponseBytes });
  const subscription = (index: number) => until(() => subscriptions[index]);
  return { kv, state, subscription, subscriptions, server };
}

async function read(watch: ChangeStream, count: number) {
  const revisions: number[] = [];
  while (revisions.length < count)
    revisions.push(...(await watch.next())!.changes.map(({ entry }) => entry.modRevision));
  return revisions;
}

test('a watch that has had no event resumes from where it was created', async () => {
  const { kv, state, subscription } = await setUp();
  const watch = await kv.backend.watch({ key });
  state.memberRevision = state.clusterRevision = 20;
  (await subscription(0)).call.disconnect();
  expect((await subscription(1)).start).toBe(11);
  expect([watch.createdAt, watch.progress]).toEqual([10, 10]);
});

test("a watch that is opened on a lagging member starts after the cluster's revision", async () => {
  const { kv, state, subscription } = await setUp();
  state.memberRevision = 4;
  const watch = await kv.backend.watch({ key });
  expect([watch.createdAt, (await subscription(0)).start]).toEqual([10, 11]);
});

test('a replayed batch advances a watch to its last event, and not to the revision in its header', async () => {
  const { kv, subscription } = await setUp();
  const watch = await kv.backend.watch({ key, fromRevision: 2 });
  const first = await subscription(0);
  first.send({ header: { revision: 10 }, events: eventsAt([2, 3]) });
  expect(await watch.next()).toMatchObject({ revision: 3 });
  first.call.disconnect();
  expect((await subscription(1)).start).toBe(4);
});

test('a revision whose fragments are interrupted is delivered once and complete', async () => {
  const { kv, state, subscription } = await setUp();
  const watch = await kv.backend.watch({ key });
  const first = await subscription(0);
  first.send({ events: eventsAt([11, 12]), fragment: true });
  expect(await read(watch, 1)).toEqual([11]);
  state.memberRevision = state.clusterRevision = 12;
  first.call.disconnect();
  const second = await subscription(1);
  expect(second.start).toBe(12);
  second.send({ events: eventsAt([12]), fragment: true });
  second.send({ events: eventsAt([12, 12]) });
  expect(await read(watch, 1)).toEqual([12, 12, 12]);
});

test('a lagging member neither repeats events nor moves the progress back', async () => {
  const { kv, state, subscription, server } = await setUp();
  const watch = await kv.backend.watch({ key });
  const first = await subscription(0);
  first.send({ header: { revision: 15 } });
  await until(() => watch.progress === 15);
  state.clusterRevision = 15;
  first.call.disconnect();
  const second = await subscription(1);
  await until(() => server.received.at(-1) === 'Range');
  second.send({ header: { revision: 12 } });
  second.send({ events: eventsAt([14, 15, 16]) });
  expect([second.start, await read(watch, 1)]).toEqual([16, [16]]);
});

test.each(['3.4.35', '3.5.17'])(
  'on etcd %s, which can lose deletes, a watch resumes one revision early',
  async (version) => {
    const { kv, subscription } = await setUp({ version });
    const watch = await kv.backend.watch({ key, fromRevision: 5 });
    const first = await subscription(0);
    first.send({ events: eventsAt([7]) });
    await read(watch, 1);
    first.call.disconnect();
    const second = await subscription(1);
    second.send({ events: eventsAt([7, 8]) });
    expect([first.start, second.start, await read(watch, 1)]).toEqual([5, 7, [8]]);
  },
);

test.each([
  ['has gone back in time', { memberRevision: 3, clusterRevision: 3 }],
  ['has another ID', { clusterId: 2n }],
])('a watch fails with Compacted if the cluster %s', async (_, change) => {
  const { kv, state, subscription } = await setUp();
  const watch = await kv.backend.watch({ key });
  Object.assign(state, change);
  (await subscription(0)).call.disconnect();
  await expect(watch.next()).rejects.toMatchObject({ name: 'Compacted', message: expect.stringContaining('restored') });
});

test('a watch with endsOnReconnect ends after a lost connection, although the revision has not gone back', async () => {
  const { kv, state, subscription } = await setUp();
  const watch = await kv.backend.watch({ key, endsOnReconnect: true });
  state.memberRevision = state.clusterRevision = 20;
  const first = await subscription(0);
  first.send({ events: eventsAt([11]) });
  expect(await read(watch, 1)).toEqual([11]);
  first.call.disconnect();
  expect(await watch.next()).toBeNull();
  const second = await subscription(1);
  await until(() => second.isCancelled);
});

test('a watch that the server cancels resumes, and a compacted one fails after its queued events', async () => {
  const { kv, state, subscription } = await setUp();
  const watch = await kv.backend.watch({ key });
  state.memberRevision = state.clusterRevision = 30;
  const first = await subscription(0);
  first.send({ events: eventsAt([11]) });
  first.send({ canceled: true, cancel_reason: 'stalled' });
  const second = await subscription(1);
  second.send({ canceled: true, compact_revision: 30 });
  await kv.get('k');
  expect([second.start, await read(watch, 1)]).toEqual([12, [11]]);
  await expect(watch.next()).rejects.toMatchObject({ name: 'Compacted', compactRevision: 30 });
});

test('a watch that is not read stops receiving at its queue limit, without delaying another watch', async () => {
  const { kv, state, subscription } = await setUp();
  const [slow, fast] = [await kv.backend.watch({ key }), await kv.backend.watch({ key })];
  state.memberRevision = state.clusterRevision = 14;
  const first = await subscription(0);
  const value = new Uint8Array(MAX_QUEUE_BYTES / 2);
  for (const revision of [11, 12, 13]) first.send({ events: eventsAt([revision], value) });
  (await subscription(1)).send({ events: eventsAt([14]) });
  expect(await read(fast, 1)).toEqual([14]);
  await until(() => first.isCancelled);
  expect(slow.progress).toBe(10);
  expect(await read(slow, 1)).toEqual([11, 12]);
  expect((await subscription(2)).start).toBe(13);
});

test('endless fragments of one revision end the watch at maxResponseBytes', async () => {
  const { kv, subscription } = await setUp({ maxResponseBytes: 4_096 });
  const watch = await kv.backend.watch({ key });
  const first = await subscription(0);
  for (let i = 0; i < 5; i++) first.send({ events: eventsAt([11], new Uint8Array(1_000)), fragment: true });
  await expect(watch.next()).rejects.toThrow('revision 11 exceed maxResponseBytes');
});

test('closing a watch cancels it on the server, and closing the client fails the others', async () => {
  const { kv, subscriptions } = await setUp();
  const [first, second] = [await kv.backend.watch({ key }), await kv.backend.watch({ key })];
  const [ended, failed] = [first.next(), second.next().catch((error) => error)];
  first.close();
  await until(() => subscriptions[0]!.isCancelled);
  await kv.close();
  expect([await ended, await failed]).toMatchObject([null, { name: 'NotApplied', code: 'closed' }]);
});

test('an event outside the range of its watch fails that watch', async () => {
  const { kv, subscription } = await setUp();
  const watch = await kv.backend.watch({ key: Uint8Array.of(2) });
  (await subscription(0)).send({ events: eventsAt([11]) });
  await expect(watch.next()).rejects.toThrow('a key outside its range');
});

test('a watch resumes through a proxy that confirms it without a cluster ID', async () => {
  const { kv, state, subscription } = await setUp();
  const watch = await kv.backend.watch({ key });
  state.clusterId = 0n;
  (await subscription(0)).call.disconnect();
  (await subscription(1)).send({ events: eventsAt([11]) });
  expect(await read(watch, 1)).toEqual([11]);
});

test('a watch that is denied tries a new token, and fails if that is denied too', async () => {
  let tokens = 0;
  const cancel_reason = 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
  const server = await scriptedEtcd({
    Authenticate: (call) => call.reply({ token: `token${++tokens}` }),
    Watch(call, { create_request }) {
      if (!create_request) return;
      const isPermitted = call.headers.token !== 'token1' && create_request.key[0] === 1;
      call.send(isPermitted ? { created: true } : { created: true, canceled: true, cancel_reason });
    },
  });
  const kv = await connectTo([server], { username: 'user', password: 'password' });
  await kv.backend.watch({ key, fromRevision: 1 });
  expect(tokens).toBe(2);
  await expect(kv.backend.watch({ key: Uint8Array.of(2), fromRevision: 1 })).rejects.toMatchObject({
    code: 'rejected',
  });
});

test('the backoff of an interrupted watch starts over after an event, or after 5 s without one', async () => {
  const { kv, subscription } = await setUp();
  const backoff = vi.spyOn(caller, 'backoffMs').mockReturnValue(0);
  const now = vi.spyOn(performance, 'now').mockReturnValue(Math.ceil(performance.now()));
  onTestFinished(() => void vi.restoreAllMocks());
  const watch = await kv.backend.watch({ key });

  for (let i = 0; i < 4; i++) {
    const { call, send } = await subscription(i);
    if (i === 2) now.mockReturnValue(performance.now() + 5_000);
    if (i === 3) await Promise.all([send({ events: eventsAt([11]) }), read(watch, 1)]);
    // A round trip ensures that the client has seen the creation of its watch.
    await kv.get('key');
    call.disconnect();
  }
  await subscription(4);
  expect(backoff.mock.calls.flat()).toEqual([0, 1, 0, 0]);
});

test('before its stream IDs run out, a connection is replaced without failing a call or interrupting a watch', async () => {
  const request = vi.spyOn(Connection.prototype, 'request');
  onTestFinished(() => request.mockRestore());
  const { kv, subscription, subscriptions, server } = await setUp();
  const watch = await kv.backend.watch({ key });

  // Skip all but the last five stream IDs.
  request.mock.contexts[0].session.setNextStreamID(2 ** 31 - 9);
  const reads = Array.from({ length: 10 }, () => kv.get('k', { timeoutMs: 10_000 }));
  expect(await Promise.all(reads)).toEqual(Array(10).fill(null));
  expect(server.sessions.size).toBe(2);

  (await subscription(0)).send({ header: { revision: 11 }, events: eventsAt([11]) });
  expect(await read(watch, 1)).toEqual([11]);
  expect(subscriptions).toHaveLength(1);
});
