import { getEventListeners } from 'node:events';
import { describe, expect, test, vi } from 'vitest';
import { libmemcachedWeighted } from '../../src/compat/index.ts';
import { Jump, Maglev, Rendezvous, Ring, type RingNode } from '../../src/index.ts';
import { openPool } from '../../src/pool/index.ts';
import { errorWith, never, TestClock } from './clock.ts';
import { codeOf, fail, IDS, KEY, KEYS, ring, setUp } from './harness.ts';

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

  test('failover works even if most nodes are down', async () => {
    const { pool, clock, down, get } = await setUp({ nodes: ['a', 'b'], failover: true });
    down.add('a');
    await clock.advance(3_000);
    expect([await get(), pool.owner(KEY)]).toEqual(['b', 'a']);
    pool.setNodes(IDS);
    await clock.advance();
    down.add('c');
    await clock.advance(3_000);
    expect(await get()).toBe('b');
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

  test('a call always gets the same signal', async () => {
    const { pool } = await setUp();
    expect(new Set(await pool.run(KEY, (_, context) => [context.signal, context.signal])).size).toBe(1);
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

  test('calls that share a signal add one listener, and their abort is no failure', async () => {
    const { pool, get } = await setUp({ isFailure: () => true });
    const caller = new AbortController();
    const { signal } = caller;
    const calls = KEYS.map((key) => pool.run(key, never, { signal }).catch(codeOf));
    await get({ signal });
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    caller.abort(errorWith('stop'));
    expect(new Set(await Promise.all([...calls, get({ signal })]))).toEqual(new Set(['stop']));
    expect(getEventListeners(signal, 'abort')).toHaveLength(0);
    expect(pool.status().nodes.map(({ failures }) => failures)).toEqual([0, 0, 0]);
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

  test('bounded loads share the calls among the nodes that are not ejected', async () => {
    const { pool, clock, down } = await setUp({ bounded: { epsilon: 0.25 } });
    down.add('c');
    await clock.advance(3_000);
    for (let i = 0; i < 40; i++) void pool.run(KEY, never);
    expect(pool.status().nodes.map(({ inFlight }) => inFlight)).toEqual([25, 15, 0]);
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

  test('a probe whose timer has just fired does not start after its node is removed', async () => {
    let probes = 0;
    const { pool, clock } = await setUp({ nodes: ['a'], probe: () => ++probes });
    for (const { wake } of [...clock.timers]) wake();
    pool.setNodes([]);
    await clock.advance(5_000);
    expect(probes).toBe(1);
  });

  test.each([1, 2])('a node that is removed as a reset ends is not reset or probed again (%d due)', async (due) => {
    for (let microtasks = 0; microtasks < 8; microtasks++) {
      const endings: (() => void)[] = [];
      const { pool, clock } = await setUp({ reset: () => new Promise<void>((resolve) => endings.push(resolve)) });
      if (due === 2) pool.setNodes(['a', 'b']);
      pool.setNodes(['a']);
      endings[0]!();
      for (let i = 0; i < microtasks; i++) await undefined;
      pool.setNodes([]);
      const resets = endings.length;
      await clock.advance();
      expect([endings.length, clock.timers.size]).toEqual([resets, 0]);
    }
  });

  test('a list that only adds a node is a change', async () => {
    const { pool, clock } = await setUp({ nodes: ['a'] });
    const changes: unknown[] = [];
    pool.on('change', ({ added }) => changes.push(added));
    for (let i = 0; i < 2; i++) pool.setNodes(['a', 'b']);
    await clock.advance();
    expect(changes).toEqual([['b']]);
  });

  test('a failing source warns once if nothing listens for errors, and not after close', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    try {
      const clock = new TestClock();
      await openPool({ nodes: never, open: String, clock }).close();
      await setUp({ nodes: fail });
      expect(warn).toHaveBeenCalledTimes(0);
      openPool({ nodes: fail, open: String, clock });
      await clock.advance(1_000);
      expect(warn).toHaveBeenCalledTimes(1);
    } finally {
      warn.mockRestore();
    }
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

  test('after a failed first poll, ready and the calls wait for a quick retry', async () => {
    const polls = [fail, () => IDS];
    const { pool, clock, get } = await setUp({ nodes: () => polls.shift()!() });
    const calls = [get(), pool.ready.then(() => get())];
    await clock.advance(100);
    expect(await Promise.all(calls)).toEqual(['a', 'a']);
  });

  test.each([
    ['has failed', fail, 'the node source failed (Error: ECONNRESET)'],
    ['is slow', never, 'the node list has not arrived yet; await pool.ready first'],
  ])('a call that times out before the first list reports that the source %s', async (_, nodes, message) => {
    const { pool, clock } = await setUp({ nodes });
    const call = pool.run(KEY, never, { timeoutMs: 1_000 }).catch((error) => error);
    await clock.advance(1_000);
    expect(await call).toMatchObject({ code: 'no-node-up', message });
  });

  test('while every poll fails, the pause doubles, and ready resolves after five polls', async () => {
    const clock = new TestClock();
    const times: unknown[] = [];
    const { pool } = await setUp({ nodes: () => times.push(clock.nowMs) && fail(), clock });
    void pool.ready.then(() => times.push('ready'));
    await clock.advance(16_300);
    expect(times).toEqual([0, 100, 300, 700, 1_500, 'ready', 3_100, 6_300, 11_300, 16_300]);
    expect(pool.status().sourceError).toContain('ECONNRESET');
    await expect(pool.run(KEY, never)).rejects.toThrow('the node source failed');
  });

  test('after an empty list, the next poll comes after 100 ms', async () => {
    const polls = [IDS, [], IDS, []];
    const { pool, clock, get } = await setUp({ nodes: () => polls.shift()! });
    await clock.advance(5_100);
    expect(await get()).toBe('a');
    await clock.advance(4_999);
    expect(pool.status()).toMatchObject({ up: 3, sourceError: undefined });
  });

  test.each(['ends', 'throws', 'yields an invalid list'])('ready resolves if an iterable %s at once', async (end) => {
    const source = new TestClock();
    async function* lists() {
      await source.sleep(1);
      if (end === 'ends') return;
      yield end === 'throws' ? await fail() : ['a', 'a'];
      await never();
    }
    const { pool, get } = await setUp({ nodes: lists() });
    await source.advance(1);
    await pool.ready;
    expect([await get(), pool.status().sourceError === undefined]).toEqual(['no-node-up', end === 'ends']);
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

  test.each([
    ['abc', ''],
    ['abcd', 'd'],
    ['ab', 'ab'],
  ])('when abc becomes empty and then %s, it resets "%s"', async (ids, expected) => {
    const resets: string[] = [];
    const { pool, clock, get } = await setUp({ reset: (id) => resets.push(id) });
    for (const list of [[], [], [...ids]]) {
      pool.setNodes(list);
      await clock.advance();
    }
    expect([resets.sort().join(''), await get({ failover: true })]).toEqual([expected, pool.owner(KEY)]);
  });

  test('a node that was ejected before an empty list is reset after it', async () => {
    const resets: string[] = [];
    const { pool, clock, failRounds } = await setUp({ reset: (id) => resets.push(id) });
    await failRounds(3);
    pool.setNodes([]);
    pool.setNodes(IDS);
    await clock.advance();
    expect(resets).toEqual(['a']);
  });

  test('a reset that an empty list interrupts is repeated, and an unchanged list repeats none', async () => {
    const server = new TestClock();
    const resets: string[] = [];
    const { pool } = await setUp({ reset: (id) => resets.push(id) && server.sleep(10) });
    for (const list of [['a'], [], ['a'], ['a']]) {
      pool.setNodes(list);
      await server.advance(1);
    }
    await server.advance(30);
    expect([resets, pool.status().up]).toEqual([['a', 'a'], 1]);
  });

  test.each([
    ['probe', 3, 0],
    ['probe', 6, 1],
    ['open', 1, 1],
  ])('if %s fails %d times at start-up, the node is reset %d times', async (hook, failures, expected) => {
    let [calls, resets] = [0, 0];
    const { clock, log } = await setUp({
      nodes: ['a'],
      [hook]: () => (calls++ < failures ? fail() : 'a'),
      reset: () => resets++,
    });
    await clock.advance(6_000);
    expect([log.at(-1), resets]).toEqual(['readmit a', expected]);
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
    const { clock, log, get, failRounds } = await setUp({ ...options, reset: () => resets.shift()!() });
    await failRounds(3);
    await clock.advance(2_999);
    expect(await get()).toBe('node-down');
    await clock.advance(1);
    expect(log).toEqual(['eject a', 'error in reset', 'readmit a']);
  });
});

test.each([
  [{ timeout: 5 }, 'Did you mean "timeoutMs"'],
  [{ healthCheck: never }, 'Did you mean "probe"'],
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
