/** Calls over lossless links of limited bandwidth. They complete, and little is sent twice. They use only the control lane. */
import { createClientHandler, openClient, rpcTransport } from '@dsys/core/clients';
import { defineService, NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { withSessions } from '@dsys/core/sessions';
import { RaftNode } from '@dsys/raft/driver';
import { defineSharded } from '@dsys/raft/shards';
import { memoryNetwork, requestReply } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { shardedHandlersOf, shardService } from '../../../packages/core/src/replicated/shards/definition.ts';
import { clientOf } from '../../../packages/core/src/shards/client.ts';
import { Connections } from '../../../packages/core/src/shards/connections.ts';
import { startShardMember } from '../../../packages/core/src/shards/member.ts';
import { narrowLinks } from './narrow-cluster.ts';
import { IDS } from './virtual-cluster.ts';

type Links = ReturnType<typeof narrowLinks>;

const MIB = 2 ** 20;
/** The limit also covers a call's name and headers. */
const MAX_BYTES = MIB - 64;
const EXTENDED = { tags: 'extended' };
const RAISED_MS = 120_000;

const uploads = defineService({
  state: { count: 0 },
  commands: { put: (state, _: Uint8Array) => ++state.count },
  queries: { zeros: (_, length: number) => new Uint8Array(length) },
});

const files = defineSharded({
  initial: () => ({ bytes: new Uint8Array(0) }),
  commands: {
    upload: (_, bytes: Uint8Array) => bytes.length,
    fill([first], length: number) {
      first.bytes = new Uint8Array(length);
    },
  },
});

async function service(links: Links, timeoutMs?: number) {
  const cluster = await links.startCluster<typeof uploads.commands, typeof uploads.queries>({ ...uploads, timeoutMs });
  return { ...cluster, client: await links.run(cluster.connect(timeoutMs)) };
}

/** The key `ada` is on shard 0, and `bob` on shard 1. */
async function shards({ startCluster, clock, run, advance }: Links, timeoutMs = 30_000) {
  const handlers = shardedHandlersOf(files);
  const clusters = [await startCluster(shardService(handlers, 0, 2)), await startCluster(shardService(handlers, 1, 2))];
  const connect = () => new Connections(2, clock, timeoutMs, (shard) => clusters[shard]!.connect(timeoutMs));
  const connections = connect();
  for (const [shard, { members }] of clusters.entries())
    await run(
      Promise.all(members.map((member) => startShardMember(member as never, shard, connect(), () => undefined))),
    );
  await advance(500);
  return { clusters, db: clientOf<typeof files>(handlers, connections, timeoutMs === RAISED_MS ? 60_000 : 5_000) };
}

async function nodes({ narrow, clock, run }: Links, timeoutMs?: number) {
  const [peers, clients] = [memoryNetwork(), memoryNetwork()];
  for (const id of IDS) {
    const stateMachine = withSessions({
      apply: (entries) => entries.map(() => new Uint8Array(0)),
      async *snapshot() {},
      async restore() {},
    });
    const members = IDS.map((each) => ({ id: each, address: each }));
    const parts = { transport: narrow(peers.join(id)), storage: openMemory(), stateMachine, clock };
    const node = await run(RaftNode.bootstrap({ cluster: 'test', id, members, log: () => undefined, ...parts }));
    onTestFinished(() => run(node.close()));
    requestReply(narrow(clients.join(id)), { boot: 1, onRequest: createClientHandler(node) });
  }
  const link = narrow(clients.join('c1'));
  const transport = rpcTransport(requestReply(link, { boot: 1 }));
  const client = openClient({ nodes: { n1: '', n2: '', n3: '' }, transport, clock, ...(timeoutMs && { timeoutMs }) });
  await run(client.propose(new Uint8Array(1)));
  return { client, link };
}

interface Uploader {
  put(length: number): Promise<unknown>;
  sentBytes(): number;
}

const CALLERS: Record<string, (links: Links, timeoutMs?: number) => Promise<Uploader>> = {
  async 'a follower'(links, timeoutMs) {
    const { follower, sentBytes } = await service(links, timeoutMs);
    return { put: (length) => follower.call.put(new Uint8Array(length)), sentBytes: () => sentBytes(follower.id) };
  },
  async 'connect()'(links, timeoutMs) {
    const { client, sentBytes } = await service(links, timeoutMs);
    return { put: (length) => client.call.put(new Uint8Array(length)), sentBytes: () => sentBytes('c1') };
  },
  async 'a client of shards'(links, timeoutMs) {
    const { db, clusters } = await shards(links, timeoutMs);
    return {
      put: (length) => db.at('ada').upload(new Uint8Array(length)),
      sentBytes: () => clusters[0]!.sentBytes('c1'),
    };
  },
  async 'openClient()'(links, timeoutMs) {
    const { client, link } = await nodes(links, timeoutMs);
    async function put(length: number) {
      const { outcome } = await client.propose(new Uint8Array(length));
      if (outcome === 'failed') throw new NotApplied('timeout', outcome);
      if (outcome === 'unknown') throw new OutcomeUnknown('timeout', outcome);
    }
    return { put, sentBytes: link.sentBytes };
  },
};

describe.each(Object.entries(CALLERS))('through %s', (_, open) => {
  async function expectSentOnce(links: Links, count: number, length: number, timeoutMs?: number) {
    const { put, sentBytes } = await open(links, timeoutMs);
    expect(await links.outcomes(count, () => put(length))).toEqual({ ok: count });
    expect(sentBytes() / (count * length)).toBeLessThan(1.2);
  }

  test('an upload of 5 s is applied, and sent once', () => expectSentOnce(narrowLinks(2), 60, 20_000));

  test('450 calls of 20 kB are sent once at 10 Mbit/s', EXTENDED, () => expectSentOnce(narrowLinks(10), 450, 20_000));

  test.each([10, 100])('a call of the maximum size completes at %i Mbit/s', EXTENDED, (rate) =>
    expectSentOnce(narrowLinks(rate), 1, MAX_BYTES),
  );

  test('a call of the maximum size completes at 1 Mbit/s with a raised timeout', EXTENDED, () =>
    expectSentOnce(narrowLinks(1), 1, MAX_BYTES, RAISED_MS),
  );

  test('small calls work after a call of the maximum size at 1 Mbit/s', EXTENDED, async () => {
    const links = narrowLinks(1);
    const { put } = await open(links);
    await links.outcomes(1, () => put(MAX_BYTES));
    expect(await links.outcomes(10, () => put(10))).toEqual({ ok: 10 });
  });

  test('calls that the link cannot carry in time are not sent', EXTENDED, async () => {
    const links = narrowLinks(2);
    const { put } = await open(links, 10_000);
    const counts = await links.outcomes(300, () => put(20_000));
    expect(Object.keys(counts)).toEqual(expect.not.arrayContaining(['OutcomeUnknown timeout']));
    expect(counts['ok']).toBeGreaterThan(80);
  });
});

test.each([
  [1, MIB],
  [50, 20_000],
])('%i results of %i bytes that take 4 s are sent once', async (count, length) => {
  const links = narrowLinks(2);
  const { client, sentBytes } = await service(links);
  expect(await links.outcomes(count, () => client.query.zeros(length))).toEqual({ ok: count });
  expect(sentBytes()).toBeLessThan(1.2 * count * length);
});

test('a result of the maximum size arrives at 10 Mbit/s', EXTENDED, async () => {
  const links = narrowLinks(10);
  const { client } = await service(links);
  expect((await links.run(client.query.zeros(16 * MIB - 64))).length).toBe(16 * MIB - 64);
});

test("twenty clients that share a follower's link send little twice", EXTENDED, async () => {
  const links = narrowLinks(10);
  const { connect, sentBytes } = await service(links);
  const clients = await links.run(Promise.all(Array.from({ length: 20 }, () => connect())));
  expect(await links.outcomes(800, (i) => clients[i % 20]!.call.put(new Uint8Array(20_000)))).toEqual({ ok: 800 });
  // A call crosses four links.
  expect(sentBytes() / (800 * 20_000)).toBeLessThan(4.5);
});

test.each([
  [1, 10],
  [200, 1_000],
  [2, 500_000],
])('%i calls of %i bytes leave a silent member within 3 s on a fast link', async (count, length) => {
  const links = narrowLinks(1_000);
  const { client, network, follower } = await service(links);
  const burst = () => links.outcomes(count, () => client.call.put(new Uint8Array(length)));
  await burst();
  network.lose(({ from, to }) => from === follower.id || to === follower.id);
  const sinceMs = links.clock.now();
  expect(await burst()).toEqual({ ok: count });
  expect(links.clock.now() - sinceMs).toSatisfy((ms: number) => ms > 2_000 && ms < 3_000);
});

test('a first large call that pings its member leaves it within 5 s if it is cut off from the others', async () => {
  const links = narrowLinks(1_000);
  const { connect, network, follower } = await service(links);
  const client = await links.run(connect(30_000, true));
  await links.run(client.call.put(new Uint8Array(1)));
  network.lose(({ from, to }) => IDS.includes(from) && IDS.includes(to) && [from, to].includes(follower.id));
  const sinceMs = links.clock.now();
  await links.run(client.call.put(new Uint8Array(500_000)));
  expect(links.clock.now() - sinceMs).toSatisfy((ms: number) => ms > 2_000 && ms < 5_000);
});

test('a call of the maximum size that pings its member is sent once at 1 Mbit/s', EXTENDED, async () => {
  const links = narrowLinks(1);
  const { connect, sentBytes } = await service(links, RAISED_MS);
  const client = await links.run(connect(RAISED_MS, true));
  await links.run(client.call.put(new Uint8Array(MAX_BYTES)));
  expect(sentBytes('c2') / MAX_BYTES).toBeCloseTo(1, 1);
});

test.each([
  [10, undefined],
  [1, RAISED_MS],
])('a transaction on a value of the maximum size completes at %i Mbit/s', EXTENDED, async (rate, timeoutMs) => {
  const links = narrowLinks(rate);
  const { db } = await shards(links, timeoutMs);
  for (let i = 0; i < 3; i++)
    expect(await links.outcomes(1, () => db.at('ada', 'bob').fill(MIB / 2 - 200 - i))).toEqual({ ok: 1 });
});

test('recovery releases a lock whose value takes over 5 s to transfer', EXTENDED, async () => {
  const links = narrowLinks(0.5);
  const { db, clusters } = await shards(links);
  const committed = db
    .at('ada', 'bob')
    .fill(500_000)
    .catch(() => undefined);
  await links.advance(1_000);
  await links.run(Promise.all([db.close(), committed]));
  const locks = () => (clusters[0]!.follower.status() as unknown as { shard: { locks: unknown[] } }).shard.locks.length;
  expect(locks()).toBe(1);
  await links.advance(45_000);
  expect(locks()).toBe(0);
});
