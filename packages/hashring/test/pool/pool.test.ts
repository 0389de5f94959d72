import { getEventListeners } from 'node:events';
import { describe, expect, test } from 'vitest';
import { libmemcachedWeighted } from '../../src/compat/index.js';
import { Jump, Maglev, Rendezvous, Ring, type RingNode } from '../../src/index.js';
import { idOf } from '../../src/node.js';
import { isConnectionError, openPool, PoolError, type PoolOptions, type RunOptions } from '../../src/pool/index.js';
import { errorWith, never, TestClock } from './clock.js';

const IDS = ['a', 'b', 'c'];
const KEYS = Array.from({ length: 60 }, (_, i) => `user:${i}`);
const ring = Ring.of(IDS);
/** A key whose preference list is a, b, c. */
const KEY = KEYS.find((key) => ring.owners(key, { n: 3 }).join() === 'a,b,c')!;
const codeOf = (error: { code: string }): string => error.code;
const fail = (): Promise<never> => Promise.reject(errorWith('ECONNRESET'));

/** Opens a pool whose clients are the node IDs. */
async function setUp(options: Partial<PoolOptions<RingNode, string>> = {}) {
  const clock = new TestClock();
  const down = new Set<string>();
  const log: string[] = [];
  const ping = async (id: string): Promise<string> => (down.has(id) ? fail() : id);
  const pool = openPool<RingNode, string>({
    nodes: IDS,
    open: idOf,
    close: (id) => log.push(`close ${id}`),
    probe: ping,
    clock,
    ...options,
  });
  for (const event of ['eject', 'readmit'] as const) pool.on(event, ({ node }) => log.push(`${event} ${idOf(node)}`));
  pool.on('error', ({ during }) => log.push(`error in ${during}`));
  await clock.advance();
  const get = (callOptions?: RunOptions) => pool.run(KEY, ping, callOptions).catch(codeOf);
  async function failCalls(count: number): Promise<void> {
    for (let i = 0; i < count; i++) await pool.run(KEY, fail).catch(codeOf);
  }
  return { pool, clock, down, log, ping, get, failCalls };
}

describe('health', () => {
  test('three consecutive failures eject a node, and two consecutive good probes readmit it', async () => {
    const { pool, clock, down, log, get, failCalls } = await setUp();
    for (const [failures, result] of [
      [2, 'a'],
      [2, 'a'],
      [3, 'node-down'],
    ] as const) {
      await failCalls(failures);
      expect(await get()).toBe(result);
    }
    expect(pool.status().up).toBe(2);
    expect(pool.status().nodes[0]).toMatchObject({ state: 'ejected', calls: 9, failures: 7, inFlight: 0 });
    await clock.advance(1_000);
    down.add('a');
    await clock.advance(1_000);
    down.clear();
    await clock.advance(1_000);
    expect(await get()).toBe('node-down');
    await clock.advance(1_000);
    expect(await get()).toBe('a');
    expect(log).toEqual(['eject a', 'readmit a']);
  });

  test('three probes that return false eject a node even if its calls succeed', async () => {
    const { clock, log, get } = await setUp({ probe: (id) => id !== 'a' });
    for (let i = 0; i < 3; i++) {
      expect(await get()).toBe('a');
      await clock.advance(1_000);
    }
    await clock.advance(5_000);
    expect(log).toEqual(['eject a']);
  });

  test.each([
    [undefined, []],
    [(error: unknown) => error instanceof SyntaxError, ['eject a']],
  ])("an application's error ejects only if isFailure accepts it (%#)", async (isFailure, events) => {
    const { pool, log } = await setUp({ isFailure });
    for (let i = 0; i < 3; i++) await expect(pool.run(KEY, () => JSON.parse('{'))).rejects.toThrow(SyntaxError);
    expect(log).toEqual(events);
  });

  test('without a probe, one trial call follows each backoff, and an aborted trial is repeated', async () => {
    const { pool, clock, get, failCalls } = await setUp({ probe: undefined });
    await failCalls(3);
    await clock.advance(1_000);
    await failCalls(1);
    await clock.advance(1_999);
    expect(await get()).toBe('node-down');
    await clock.advance(1);
    const caller = new AbortController();
    await expect(pool.run(KEY, () => caller.abort('stop'), { signal: caller.signal })).rejects.toBe('stop');
    expect(await Promise.all([get(), get()])).toEqual(['a', 'node-down']);
    expect(await Promise.all([get(), get()])).toEqual(['a', 'a']);
  });

  test('results of calls from before an ejection neither readmit the node nor eject it again', async () => {
    const { pool, clock, log, failCalls } = await setUp({ timeoutMs: 5_000 });
    void pool.run(KEY, () => clock.sleep(10));
    for (let i = 0; i < 3; i++) void pool.run(KEY, never).catch(codeOf);
    await failCalls(3);
    await clock.advance(10);
    expect(log).toEqual(['eject a']);
    await clock.advance(6_000);
    expect(log).toEqual(['eject a', 'readmit a']);
  });

  test('a probe that an ejection interrupts does not replace the reason for the ejection', async () => {
    const { pool, clock, failCalls } = await setUp({ probe: never });
    await clock.advance(1_000);
    await failCalls(3);
    await clock.advance(500);
    expect(pool.status().nodes[0]!.lastError).toContain('ECONNRESET');
    await clock.advance(2_500);
    expect(pool.status().nodes[0]!.lastError).toContain('the probe of node "a" exceeded');
  });

  test.each([
    [1_000, []],
    [9_000, ['eject a']],
  ])('if a burst times out and the server answers every %d ms, the events are %j', async (stepMs, events) => {
    const { pool, clock, log } = await setUp();
    const calls = KEYS.map((_, i) => pool.run(KEY, () => clock.sleep((i + 1) * stepMs)).catch(codeOf));
    await clock.advance(2_100);
    expect([await calls.at(-1), log]).toEqual(['timeout', events]);
  });

  test('a node whose open failed is opened again, and serves after two probes', async () => {
    let opens = 0;
    const { clock, log, get } = await setUp({ nodes: ['a'], open: () => (opens++ === 0 ? fail() : 'a') });
    await clock.advance(2_999);
    expect(await get()).toBe('no-node-up');
    await clock.advance(1);
    expect(log).toEqual(['error in open', 'eject a', 'readmit a']);
  });

  test.each([
    [new TypeError('fetch failed', { cause: errorWith('UND_ERR_SOCKET') }), true],
    [new Error('Connection is closed.'), true],
    [new PoolError('node-down', 'from another pool', errorWith('ECONNRESET')), false],
    [errorWith('ENOENT'), false],
    [null, false],
  ])('isConnectionError(%s) is %s', (error, expected) => {
    expect(isConnectionError(error)).toBe(expected);
  });
});

describe('calls', () => {
  test('failover retries only idempotent calls, up to maxAttempts, and a call can opt out', async () => {
    const { down, get } = await setUp({ failover: true, maxAttempts: 2, unhealthyThreshold: 9 });
    down.add('a');
    expect(await get()).toBe('ECONNRESET');
    expect(await get({ idempotent: true })).toBe('b');
    expect(await get({ idempotent: true, failover: false })).toBe('ECONNRESET');
    down.add('b');
    expect(await get({ idempotent: true })).toBe('ECONNRESET');
  });

  test("isUnsent lets any call fail over, but not after a timeout or an application's error", async () => {
    const { pool, clock, down, get } = await setUp({ failover: true, isUnsent: () => true });
    down.add('a');
    expect(await get()).toBe('b');
    const results = [never, () => Promise.reject(errorWith('WRONGTYPE'))].map((onOwner) =>
      pool.run(KEY, (id) => (id === 'a' ? onOwner() : id)).catch(codeOf),
    );
    await clock.advance(2_100);
    expect(await Promise.all(results)).toEqual(['timeout', 'WRONGTYPE']);
  });

  test('failover works with half of the nodes up, and is suspended with fewer', async () => {
    const { pool, clock, down, get } = await setUp({ nodes: ['a', 'b'], failover: true });
    down.add('a').add('c');
    await clock.advance(3_000);
    expect([await get(), pool.owner(KEY)]).toEqual(['b', 'a']);
    pool.setNodes(IDS);
    await clock.advance(3_000);
    expect(await get()).toBe('node-down');
  });

  test('a timeout aborts the signal, but a response that arrived during a stall is accepted', async () => {
    const { pool, clock } = await setUp();
    const signals: AbortSignal[] = [];
    const results = [() => clock.sleep(5_000), never].map((call) =>
      pool.run(KEY, (_, { signal }) => signals.push(signal) && call()).catch(codeOf),
    );
    await clock.advance(100);
    clock.stall(5_000);
    await clock.advance(200);
    expect(await Promise.all(results)).toEqual([undefined, 'timeout']);
    expect(signals.map(({ aborted }) => aborted)).toEqual([false, true]);
  });

  test('each call times out after its own timeout, never earlier and at most 5 % later', async () => {
    const { pool, clock } = await setUp({ unhealthyThreshold: 99 });
    const ratios: number[] = [];
    for (const timeoutMs of [1_000, 1_000, 1_000, 200, 1_000]) {
      const startMs = clock.nowMs;
      void pool.run(KEY, never, { timeoutMs }).catch(() => ratios.push((clock.nowMs - startMs) / timeoutMs));
      await clock.advance(40);
    }
    await clock.advance(2_000);
    expect(ratios.filter((ratio) => ratio >= 1 && ratio <= 1.05)).toHaveLength(5);
  });

  test('a signal that is first read after the timeout is already aborted', async () => {
    const { pool, clock } = await setUp();
    const reasons: string[] = [];
    void pool
      .run(KEY, (_, context) => clock.sleep(3_000).then(() => reasons.push(context.signal.reason.code)))
      .catch(codeOf);
    await clock.advance(3_000);
    expect(reasons).toEqual(['timeout']);
  });

  test('calls that share a signal add one listener, and their abort ejects no node', async () => {
    const { pool, get } = await setUp({ isFailure: () => true });
    const caller = new AbortController();
    const { signal } = caller;
    const calls = KEYS.map((key) => pool.run(key, never, { signal }).catch(codeOf));
    await get({ signal });
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    caller.abort(errorWith('stop'));
    expect(new Set(await Promise.all([...calls, get({ signal })]))).toEqual(new Set(['stop']));
    expect([getEventListeners(signal, 'abort').length, pool.status().up]).toEqual([0, 3]);
  });

  test('runMany reports a failed group, or spreads it over the next owners with failover', async () => {
    const { pool, down, ping } = await setUp();
    down.add('a');
    const groups = await pool.runMany(KEYS, ping);
    expect(groups.map(({ node, status }) => `${node} ${status}`).sort()).toEqual([
      'a rejected',
      'b fulfilled',
      'c fulfilled',
    ]);
    for (const { node, keys } of groups) expect(keys).toEqual(KEYS.filter((key) => ring.owner(key) === node));
    for (const group of await pool.runMany(KEYS, ping, { failover: true, idempotent: true }))
      for (const key of group.keys) expect(group).toMatchObject({ value: ring.owners(key, { n: 1, skip: down })[0] });
  });

  test("a hash tag and a compatibility mode determine a key's node", async () => {
    const placement = (nodes: RingNode[]) => Ring.of(nodes, { dialect: libmemcachedWeighted() });
    const nodes = IDS.map((id) => `${id}:11211`);
    const { pool, ping } = await setUp({ nodes, placement, hashTag: '{}' });
    expect(await Promise.all(KEYS.map((key) => pool.run(`cart:{${key}}`, ping)))).toEqual(
      placement(nodes).ownerMany(KEYS),
    );
  });

  test('bounded loads spread a hot key by weight', async () => {
    const { pool } = await setUp({ nodes: ['a', 'b', { id: 'c', weight: 2 }], bounded: { epsilon: 0.25 } });
    for (let i = 0; i < 40; i++) void pool.run('/live', never);
    // The bounds are ⌈1.25 · 40 / 4⌉ = 13 at weight 1, and 25 at weight 2.
    expect(pool.status().nodes.map(({ inFlight }) => inFlight)).toEqual([13, 2, 25]);
  });
});

describe('node lists', () => {
  test.each([
    [500, 500, undefined],
    [5_000, 800, 'timeout'],
  ])('with a call of %d ms, a removed client closes after %d ms', async (callMs, closeMs, outcome) => {
    const { pool, clock, log } = await setUp({ drainTimeoutMs: 800 });
    void pool.run(KEY, () => clock.sleep(1));
    const call = pool.run(KEY, () => clock.sleep(callMs)).catch(codeOf);
    pool.setNodes(['b', 'c']);
    await clock.advance(closeMs - 1);
    expect(log).toEqual([]);
    await clock.advance(1);
    expect([log, await call]).toEqual([['close a'], outcome]);
  });

  test.each([
    ['open', 'succeeds'],
    ['open', 'fails'],
    ['probe', 'succeeds'],
    ['probe', 'fails'],
  ])('if %s %s after its node was removed, no reset, event or timer follows', async (hook, outcome) => {
    const server = new TestClock();
    const late = () => server.sleep(1).then(outcome === 'fails' ? fail : () => 'b');
    const resets: string[] = [];
    const { pool, clock, log } = await setUp({
      nodes: ['a'],
      [hook]: late,
      close: undefined,
      reset: (id) => resets.push(id),
      unhealthyThreshold: 1,
    });
    pool.setNodes(['b']);
    await clock.advance(1_000);
    resets.length = 0;
    pool.setNodes([]);
    await server.advance(1);
    expect([log, resets, clock.timers.size]).toEqual([[], [], 0]);
  });

  test('a new address replaces the client, even if changed in place, and a new weight does not', async () => {
    const nodeOf = (weight: number) => ({
      id: 'a',
      weight,
      tcp: { port: 1 },
      url: new URL('redis://a'),
      value: Uint8Array.of(1),
    });
    const { pool, clock } = await setUp({ nodes: [nodeOf(1)] });
    const replaced: number[] = [];
    pool.on('change', ({ removed }) => replaced.push(removed.length));
    const node = nodeOf(2);
    for (const each of [nodeOf(1), node]) pool.setNodes([each]);
    node.tcp.port = 2;
    pool.setNodes([node]);
    await clock.advance();
    expect(replaced).toEqual([0, 1]);
  });

  test('calls wait for the first list, which stays when the source becomes invalid and fails', async () => {
    const source = new TestClock();
    async function* lists() {
      await source.sleep(1);
      yield IDS;
      yield ['b', 'b'];
      await fail();
    }
    const { pool, clock, log, get } = await setUp({ nodes: lists() });
    const early = [get({ timeoutMs: 10 }), get()];
    await clock.advance(10);
    await source.advance(1);
    await pool.ready;
    expect(await Promise.all([...early, get()])).toEqual(['no-node-up', 'a', 'a']);
    expect(log).toEqual(['error in nodes', 'error in nodes']);
  });

  test('a function is polled again after a failure, an empty list gives no-node-up, and close stops it', async () => {
    const polls = [() => IDS, fail, () => [], never];
    const { pool, clock, get } = await setUp({ nodes: () => polls.shift()!() });
    for (const result of ['a', 'a', 'no-node-up']) {
      expect(await get()).toBe(result);
      await clock.advance(5_000);
    }
    await pool.close();
    await clock.advance();
    expect([clock.timers.size, await get()]).toEqual([0, 'closed']);
    expect(() => pool.setNodes(IDS)).toThrow('closed');
  });
});

describe('reset', () => {
  const strategies = { Ring, Rendezvous, Maglev, Jump };
  test.each([
    ['Ring', 'abcd', 'd'],
    ['Ring', 'ab', 'ab'],
    ['Ring', 'cba', ''],
    ['Rendezvous', '0abc', '0'],
    ['Rendezvous', 'ab', 'ab'],
    ['Maglev', 'abc', ''],
    ['Maglev', 'abcd', 'abcd'],
    ['Jump', 'abcd', 'd'],
    ['Jump', 'dabc', 'abcd'],
  ] as const)('when a %s of abc becomes %s, it resets "%s"', async (name, ids, expected) => {
    const resets: string[] = [];
    const { pool, clock } = await setUp({
      nodes: [],
      reset: (id) => resets.push(id),
      placement: (nodes) => (strategies[name] as typeof Ring).of(nodes),
    });
    for (const list of [IDS, [...ids]]) {
      pool.setNodes(list);
      await clock.advance();
    }
    expect(resets.sort().join('')).toBe(expected);
  });

  test('calls wait for a reset that started after the latest list change', async () => {
    const server = new TestClock();
    const { pool, get } = await setUp({ reset: () => server.sleep(10) });
    pool.setNodes(['a', 'b']);
    const call = get();
    pool.setNodes(['a']);
    await server.advance(19);
    expect(pool.status().nodes).toMatchObject([{ state: 'resetting', calls: 0 }]);
    await server.advance(1);
    expect(await call).toBe('a');
  });

  test.each([{}, { probe: undefined }])('a failed reset keeps the node ejected until a retry (%o)', async (options) => {
    const resets = [fail, () => {}];
    const { clock, log, get, failCalls } = await setUp({ ...options, reset: () => resets.shift()!() });
    await failCalls(3);
    await clock.advance(2_999);
    expect(await get()).toBe('node-down');
    await clock.advance(1);
    expect(log).toEqual(['eject a', 'error in reset', 'readmit a']);
  });
});

test.each([
  [{ timeout: 5 }, 'Did you mean "timeoutMs"'],
  [{ timeoutMs: 0 }, 'timeoutMs'],
  [{ open: undefined }, 'open'],
  [{ nodes: 'a,b' }, 'nodes'],
  [{ hashTag: true }, 'hashTag'],
  [{ failover: 'false' }, 'failover'],
  [{ bounded: true }, 'epsilon'],
  [{ bounded: { epsilon: 1 }, failover: false }, 'failover'],
  [{ placement: Jump.of, failover: true }, 'owners()'],
  [{ placement: () => Ring.of(['x']) }, 'the given nodes'],
])('openPool rejects %o', async (options, message) => {
  await expect(setUp(options as object)).rejects.toThrow(message);
});
