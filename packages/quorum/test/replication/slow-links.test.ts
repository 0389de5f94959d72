/** The store on lossless links of limited bandwidth. Calls and background transfers complete, and little is sent twice. */
import { createClientHandler, rpcTransport } from '@dsys/core/clients';
import { mbits, type NarrowTransport, narrowed } from '@dsys/scenario-kit/narrow-links';
import { memoryNetwork, requestReply } from '@dsys/transport';
import { describe, expect, onTestFinished, test } from 'vitest';
import { clientAdapter, openStore } from '../../src/clients/index.ts';
import { scenario, THREE } from '../service/scenario.ts';

/** The limit also covers the value's header. */
const MAX_BYTES = (256 << 10) - 8;
const EXTENDED = { tags: 'extended' };
const PREFIXES = { 'newest/': 'last-write-wins', 'atomic/': 'linearizable' };

async function narrowStore(rate: number, lanes: 1 | 2, nodeOptions = {}, ids = THREE) {
  const shape = { bytesPerMs: mbits(rate), lanes };
  const transports: NarrowTransport[] = [];
  const s = scenario({ prefixes: PREFIXES, nodeOptions }, (transport, clock) => {
    transports.push(narrowed(transport, clock, shape));
    return transports.at(-1)!;
  });
  await s.startAll(ids);
  const sentBytes = () => transports.reduce((sum, each) => sum + each.sentBytes(), 0);

  function connect(options = {}) {
    const network = memoryNetwork();
    const join = (id: string) => narrowed(network.join(id), s.clock, shape);
    for (const id of ids)
      requestReply(join(id), { boot: 1, onRequest: createClientHandler(clientAdapter(s.db(id).node)) });
    const transport = rpcTransport(requestReply(join('client'), { boot: 1 }));
    const client = openStore({
      nodes: Object.fromEntries(ids.map((id) => [id, ''])),
      transport,
      clock: s.clock,
      ...options,
    });
    onTestFinished(() => client.close());
    return client;
  }

  /** Makes calls at once, and returns the errors and outcomes of those that fail. */
  async function failures(count: number, call: (key: string) => Promise<unknown>): Promise<string[]> {
    const outcomeOf = (i: number) => call(`k${i}`).then((result) => Object(result).outcome ?? 'found', String);
    const outcomes = await s.run(Promise.all(Array.from({ length: count }, (_, i) => outcomeOf(i))));
    return outcomes.filter((outcome) => outcome !== 'found' && outcome !== 'stored');
  }

  /** Makes small calls that need every replica, until the condition holds. Returns the bytes that were sent meanwhile. */
  async function serveUntil(isDone: () => boolean): Promise<number> {
    const before = sentBytes();
    for (const endMs = s.clock.now() + 60_000; !isDone(); await s.advance(500)) {
      expect(s.clock.now()).toBeLessThan(endMs);
      await s.run(Promise.all(['n1', 'n2'].map((id) => s.db(id).delete('absent', { w: 3 }))));
    }
    await s.advance(5_000);
    return sentBytes() - before;
  }

  const isolate = (id: string) => s.peers.lose(({ from, to }) => from === id || to === id);
  return {
    ...s,
    shape,
    sentBytes,
    connect,
    failures,
    serveUntil,
    isolate,
    status: (id: string) => s.db(id).node.status(),
  };
}

type Store = Awaited<ReturnType<typeof narrowStore>>;

interface Caller {
  put(key: string, value: Uint8Array): Promise<unknown>;
  get(key: string): Promise<unknown>;
}

const CALLERS: [string, (s: Store, options?: object) => Caller][] = [
  ['a member', (s) => s.db('n1')],
  ['a node', (s) => s.db('n1').node],
  ['a remote client', (s, options) => s.connect(options)],
];

async function expectBurstSentOnce(s: Store, db: Caller, count: number, length: number) {
  expect(await s.failures(count, (key) => db.put(key, new Uint8Array(length)))).toEqual([]);
  expect(await s.failures(count, (key) => db.get(key))).toEqual([]);
  // Each value goes to two replicas, and returns from both.
  expect(s.sentBytes() / (count * length)).toBeLessThan(4.8);
}

test.each(CALLERS)('%s writes and reads for longer than the request timeout', async (_, callerOf) => {
  const s = await narrowStore(1, 1);
  await expectBurstSentOnce(s, callerOf(s), 30, 20_000);
});

test("a remote client's caller may reuse its buffer while a write waits", async () => {
  const s = await narrowStore(100, 2);
  const [client, buffer] = [s.connect(), new Uint8Array(70_000)];
  await s.run(Promise.all([1, 2, 3, 4].map((i) => client.put(`k${i}`, buffer.fill(i)))));
  const found = await s.run(client.get('k3'));
  expect(found.outcome === 'found' && found.values[0]![0]).toBe(3);
});

test.each(['store', 'found'])('a large "%s" message that is lost is sent again', async (type) => {
  const s = await narrowStore(100, 2);
  const put = () => s.run(s.db('n1').put('key', new Uint8Array(50_000), { w: 3 }));
  if (type === 'found') await put();
  let losses = 0;
  s.peers.lose(({ frame }) => frame.length > 50_000 && losses++ === 0);
  await put();
  expect(losses).toBeGreaterThan(2);
});

test('a request that needs a failed replica does not wait for a slow one', async () => {
  const s = await narrowStore(1, 1);
  const { node } = s.db('n1');
  s.isolate('n3');
  for (let i = 0; i < 25; i++) void node.put(`k${i}`, new Uint8Array(20_000));
  expect(await s.isPendingAfter(2_100, node.put('key', new Uint8Array(1), { w: 3 }))).toBe(false);
});

test('a request to replicas that fail during an upload ends after the request timeout', async () => {
  const s = await narrowStore(100, 2);
  const put = (key: string) => s.db('n1').node.put(key, new Uint8Array(50_000));
  await s.failures(5, put);
  s.isolate('n1');
  expect(await s.isPendingAfter(2_100, put('key'))).toBe(false);
});

describe.each(CALLERS)('through %s', EXTENDED, (_, callerOf) => {
  test.each([
    [400, 20_000],
    [30, MAX_BYTES],
  ])('%i values of %i bytes are written and read at 10 Mbit/s', async (count, length) => {
    const s = await narrowStore(10, 1);
    await expectBurstSentOnce(s, callerOf(s), count, length);
  });
});

describe.each([1, 2] as const)('on %i lanes', EXTENDED, (lanes) => {
  describe.each(CALLERS)('through %s', (_, callerOf) => {
    test.each([
      [100, {}, {}],
      [10, {}, {}],
      [1, { requestTimeoutMs: 10_000 }, { timeoutMs: 30_000, attemptTimeoutMs: 15_000 }],
    ])('values of the maximum size are written and read at %i Mbit/s with %o', async (rate, nodeOptions, options) => {
      const s = await narrowStore(rate, lanes, nodeOptions, [...THREE, 'n4', 'n5']);
      const db = callerOf(s, options);
      for (const key of ['a', 'b', 'c', 'd', 'newest/a', 'atomic/a']) {
        expect(await s.failures(1, () => db.put(key, new Uint8Array(MAX_BYTES)))).toEqual([]);
        expect(await s.failures(1, () => db.get(key))).toEqual([]);
      }
    });

    test('small calls work after a value of the maximum size has timed out at 1 Mbit/s', async () => {
      const s = await narrowStore(1, lanes);
      const db = callerOf(s);
      expect(await s.failures(1, () => db.put('large', new Uint8Array(MAX_BYTES)))).toHaveLength(1);
      for (let i = 0; i < 20; i++, await s.advance(500))
        expect(await s.failures(3, (key) => db.put(`newest/${key}`, new Uint8Array(10)))).toEqual([]);
    });
  });

  const COUNT = 60;
  const fill = async (s: Store, options = {}) =>
    expect(await s.failures(COUNT, (key) => s.db('n1').put(key, new Uint8Array(MAX_BYTES), options))).toEqual([]);

  test('anti-entropy repairs a replica while requests continue', async () => {
    const s = await narrowStore(10, lanes);
    s.isolate('n3');
    await fill(s);
    s.peers.lose(null);
    expect(await s.serveUntil(() => s.status('n3').keys === COUNT)).toBeLessThan(2 * COUNT * MAX_BYTES);
  });

  test('hints are delivered once while requests continue', async () => {
    const ids = [...THREE, 'n4'];
    const s = await narrowStore(10, lanes, { antiEntropyIntervalMs: 86_400_000 }, ids);
    s.isolate('n3');
    await s.advance(5_000);
    await fill(s, { sloppyQuorum: true });
    s.peers.lose(null);
    const hints = () => ids.reduce((sum, id) => sum + s.status(id).hints, 0);
    const count = hints();
    expect(count).toBeGreaterThan(COUNT / 2);
    expect(await s.serveUntil(() => hints() === 0)).toBeLessThan(1.2 * count * MAX_BYTES);
  });

  test('a new node receives its keys while requests continue', async () => {
    const s = await narrowStore(10, lanes);
    await fill(s);
    await s.run(s.db('n1').members.add('n4', 'n4'));
    const started = s.start('n4', ['n1', 'n4']);
    // Each of the three old replicas may send a key.
    expect(await s.serveUntil(() => s.states('n1').includes('n4 active'))).toBeLessThan(3 * COUNT * MAX_BYTES);
    await s.run(started);
  });
});
