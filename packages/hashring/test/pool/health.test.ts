import { describe, expect, test } from 'vitest';
import type { RingNode } from '../../src/index.ts';
import { never, type TestClock } from './clock.ts';
import { codeOf, fail, IDS, KEY, KEYS, keysOf, numberedClients, setUp } from './harness.ts';

type Setup = Awaited<ReturnType<typeof setUp>>;
const NO_PROBE = { probe: undefined };

/** Returns the time until node a serves again, in steps of 100 ms. */
async function timeUntilServed({ pool, clock }: Setup): Promise<number> {
  const startMs = clock.nowMs;
  while (!(await pool.run(KEY, () => true, { failover: false }).catch(() => false))) {
    expect(clock.nowMs - startMs).toBeLessThan(60_000);
    await clock.advance(100);
  }
  return clock.nowMs - startMs;
}

describe('ejection by calls', () => {
  test('three consecutive bad rounds eject a node, and a success starts the count again', async () => {
    const { pool, log, get, failRounds } = await setUp(NO_PROBE);
    await failRounds(2);
    expect(await get()).toBe('a');
    await failRounds(3);
    expect(log).toEqual([]);
    await failRounds(1);
    expect([log, await get(), pool.status().up]).toEqual([['eject a'], 'node-down', 2]);
    expect(pool.status().nodes[0]).toMatchObject({ state: 'ejected', calls: 7, failures: 6, inFlight: 0 });
  });

  test('successes before the first failure do not excuse its round', async () => {
    const { log, get, failRounds } = await setUp();
    await get();
    await failRounds(3);
    expect(log).toEqual(['eject a']);
  });

  test('a reset connection that fails many calls at once is one round', async () => {
    const { clock, log, failCall } = await setUp({ unhealthyThreshold: 2 });
    await Promise.all(keysOf('a').map(failCall));
    await clock.advance(5_000);
    expect(log).toEqual([]);
  });

  test.each([
    [60_000, 200],
    [100, 20],
  ])('with a probe interval of %d ms, a round lasts %d ms', async (probeIntervalMs, roundMs) => {
    const { clock, log, failCall } = await setUp({ probeIntervalMs, unhealthyThreshold: 1 });
    await failCall();
    await clock.advance(roundMs - 1);
    expect(log).toEqual([]);
    await clock.advance(1);
    expect(log).toEqual(['eject a']);
  });

  test.each([
    { failover: true, keys: 2, successes: 4, events: ['eject a'] },
    { failover: true, keys: 2, successes: 5, events: [] },
    { failover: true, keys: 1, successes: 3, events: [] },
    { failover: false, keys: 9, successes: 1, events: [] },
  ])(
    'with failover $failover, a round with $keys failing keys and $successes successes gives the events $events',
    async ({ failover, keys, successes, events }) => {
      const { clock, log, get, failCall } = await setUp({ failover, unhealthyThreshold: 1 });
      for (const key of keysOf('a').slice(0, keys)) await Promise.all([key, key, key].map(failCall));
      for (let i = 0; i < successes; i++) await get();
      await clock.advance(200);
      expect(log).toEqual(events);
    },
  );

  test.each([
    ['passes', []],
    ['has failed once', ['eject a']],
    ['is missing', ['eject a']],
  ])('if the probe %s, bad rounds of two keys give the events %j', async (probe, events) => {
    const { clock, down, log, failRounds } = await setUp(probe === 'is missing' ? NO_PROBE : {});
    if (probe === 'has failed once') down.add('a');
    await clock.advance(1_000);
    await failRounds(2);
    await failRounds(2);
    expect(log).toEqual(events);
  });

  test('while the probes pass, calls eject at most half of the nodes', async () => {
    const { log, failRounds } = await setUp();
    for (const id of IDS) await failRounds(3, id);
    expect(log).toEqual(['eject a']);
  });

  test('a call that has failed on one node is no evidence against the next', async () => {
    const { pool, clock, log } = await setUp({ ...NO_PROBE, failover: true, unhealthyThreshold: 1 });
    await pool.run(KEY, fail, { idempotent: true }).catch(codeOf);
    await clock.advance(200);
    expect([log, pool.status().nodes.map(({ failures }) => failures)]).toEqual([['eject a'], [1, 1, 1]]);
  });

  test.each([
    ['abc', 1],
    ['abcde', 2],
  ])('without a probe, one key that fails on all of %s ejects only %d, so failover continues', async (ids, count) => {
    const { pool, clock, log, ping, failCall } = await setUp({
      ...NO_PROBE,
      nodes: [...ids],
      failover: true,
      probeIntervalMs: 60_000,
    });
    await pool.runMany(KEYS, ping);
    for (let i = 0; i < 15; i++) {
      await failCall();
      await clock.advance(200);
    }
    expect(log).toHaveLength(count);
    await expect(Promise.all(KEYS.map((key) => pool.run(key, ping)))).resolves.toHaveLength(KEYS.length);
  });

  test.each([
    [undefined, []],
    [(error: unknown) => error instanceof SyntaxError, ['eject a']],
  ])("an application's error ejects only if isFailure accepts it (%#)", async (isFailure, events) => {
    const { pool, clock, log } = await setUp({ isFailure, unhealthyThreshold: 1 });
    await expect(pool.run(KEY, () => JSON.parse('{'))).rejects.toThrow(SyntaxError);
    await clock.advance(200);
    expect(log).toEqual(events);
    expect(pool.status().nodes[0]).toMatchObject({
      failures: events.length,
      lastError: isFailure && expect.stringContaining('SyntaxError'),
    });
  });

  test("an application's error does not excuse a round", async () => {
    const { pool, clock, log, get, failCall } = await setUp({ unhealthyThreshold: 1 });
    await failCall();
    await pool.run(KEY, () => JSON.parse('{')).catch(codeOf);
    await clock.advance(200);
    expect([log, await get()]).toEqual([['eject a'], 'node-down']);
    await expect(pool.run(KEY, never)).rejects.toMatchObject({
      message: expect.stringContaining('failover is off'),
      cause: { code: 'ECONNRESET' },
    });
  });

  test.each([
    ['TimeoutError', ['eject a']],
    ['AbortError', []],
  ])("a caller's abort with a reason named %s gives the events %j", async (name, events) => {
    const { pool, clock, log } = await setUp({ unhealthyThreshold: 1 });
    const caller = new AbortController();
    const call = pool.run(KEY, never, { signal: caller.signal });
    caller.abort(new DOMException('stopped', name));
    await expect(call).rejects.toThrow('stopped');
    await clock.advance(200);
    expect(log).toEqual(events);
  });

  test.each([
    ['a timeout on a silent node', 200, never, never],
    ['a timeout on a node that answers other calls', 2_000, never, () => 'ok'],
    ['a connection error on a node that answers other calls', 200, fail, () => 'ok'],
  ])('after %s, the round lasts %d ms', async (_, roundMs, failing, other) => {
    const { pool, clock, log } = await setUp({ unhealthyThreshold: 1 });
    void pool.run(KEY, () => clock.sleep(2_100).then(failing), { timeoutMs: 2_001 }).catch(codeOf);
    void pool.run(KEY, other, { timeoutMs: 9_000 });
    await clock.advance(2_099 + roundMs);
    expect(log).toEqual([]);
    await clock.advance(2);
    expect(log).toEqual(['eject a']);
  });

  test('late responses do not keep a node up whose calls all time out', async () => {
    const { pool, clock, log } = await setUp();
    for (const key of keysOf('a').slice(0, 12)) {
      void pool.run(key, () => clock.sleep(2_500)).catch(codeOf);
      await clock.advance(700);
    }
    expect(log).toEqual(['eject a']);
  });

  test('results of calls from before an ejection neither readmit the node nor eject it again', async () => {
    const { pool, clock, log, get, failRounds } = await setUp({ timeoutMs: 5_000, unhealthyThreshold: 1 });
    void pool.run(KEY, () => clock.sleep(300));
    void pool.run(KEY, never).catch(codeOf);
    await failRounds(1);
    await clock.advance(2_000);
    expect(log).toEqual(['eject a']);
    await get();
    await clock.advance(9_000);
    expect(log).toEqual(['eject a', 'readmit a']);
  });
});

describe('probes', () => {
  test('three consecutive probes that return false eject a node even if its calls succeed', async () => {
    const results = [true, false, false, true, false, false, false];
    const { clock, log, get } = await setUp({ nodes: ['a'], probe: () => results.shift() ?? false });
    for (let i = 0; i < 6; i++) {
      expect(await get()).toBe('a');
      await clock.advance(1_000);
    }
    expect(await get()).toBe('no-node-up');
    await clock.advance(5_000);
    expect(log).toEqual(['eject a']);
  });

  test('after failed probes, two consecutive good ones readmit the node without a trial call', async () => {
    const { clock, down, log } = await setUp();
    down.add('a');
    await clock.advance(3_000);
    for (const isDown of [false, true, false]) {
      down[isDown ? 'add' : 'delete']('a');
      await clock.advance(1_000);
    }
    expect(log).toEqual(['eject a']);
    await clock.advance(1_000);
    expect(log).toEqual(['eject a', 'readmit a']);
  });

  test('one probe that times out does not eject a node that is up', async () => {
    const results = [true, never()];
    const { clock, log } = await setUp({ nodes: ['a'], probe: () => results.shift() });
    await clock.advance(9_000);
    expect(log).toEqual([]);
  });

  test('a probe that an ejection interrupts does not replace the reason for the ejection', async () => {
    const results = [true, true, true];
    const { pool, clock, failRounds } = await setUp({ probe: () => results.shift() ?? never() });
    await clock.advance(1_000);
    await failRounds(3);
    await clock.advance(500);
    expect(pool.status().nodes[0]!.lastError).toContain('ECONNRESET');
    await clock.advance(2_500);
    expect(pool.status().nodes[0]!.lastError).toContain('the probe of node "a" exceeded');
  });
});

describe('readmission', () => {
  test('if no probe has failed, two good probes are followed by one trial call', async () => {
    const { clock, log, get, failRounds } = await setUp();
    await failRounds(3);
    await clock.advance(1_999);
    expect(await get()).toBe('node-down');
    await clock.advance(5_000);
    expect(log).toEqual(['eject a']);
    expect(await Promise.all([get(), get()])).toEqual(['a', 'node-down']);
    expect(await Promise.all([get(), get()])).toEqual(['a', 'a']);
  });

  test.each([
    ['passes', {}, ['eject a', 'readmit a']],
    ['fails', {}, ['eject a']],
    ['is missing', NO_PROBE, ['eject a']],
  ])(
    'if no call comes for the trial within 8 s, only a good probe readmits (it %s)',
    async (probe, options, events) => {
      const { clock, down, log, failRounds } = await setUp(options);
      await failRounds(3);
      await clock.advance(9_999);
      expect(log).toEqual(['eject a']);
      if (probe === 'fails') down.add('a');
      await clock.advance(1);
      expect(log).toEqual(events);
    },
  );

  test.each(['before', 'after'])('if a probe fails %s an ejection by calls, no trial is needed', async (when) => {
    const { clock, down, log, failRounds } = await setUp();
    down.add('a');
    if (when === 'before') await clock.advance(1_000);
    await failRounds(3);
    if (when === 'after') await clock.advance(1_000);
    down.clear();
    await clock.advance(2_000);
    expect(log).toEqual(['eject a', 'readmit a']);
  });

  test("a trial call that is aborted or gets an application's error is repeated", async () => {
    const { pool, clock, log, get, failRounds } = await setUp(NO_PROBE);
    await failRounds(3);
    await clock.advance(1_000);
    const caller = new AbortController();
    await expect(pool.run(KEY, () => caller.abort('stop'), { signal: caller.signal })).rejects.toBe('stop');
    await expect(pool.run(KEY, () => JSON.parse('{'))).rejects.toThrow(SyntaxError);
    expect(log).toEqual(['eject a']);
    expect(await Promise.all([get(), get()])).toEqual(['a', 'node-down']);
  });

  test.each([
    ['no probe', NO_PROBE, [1, 2, 4, 8, 16, 16]],
    ['a probe and failover', { failover: true }, [2, 2, 4, 8, 16, 16]],
    ['a probe but no failover', {}, [2, 1, 1, 1]],
  ])('with %s, failing trial calls are this many seconds apart: %#', async (_, options, gaps) => {
    const { pool, clock, failRounds } = await setUp(options);
    await failRounds(3);
    const trial = () => pool.run(KEY, fail, { failover: false }).catch(codeOf);
    for (const seconds of gaps) {
      await clock.advance(seconds * 1_000 - 1);
      expect(await trial()).toBe('node-down');
      await clock.advance(1);
      expect(await trial()).toBe('ECONNRESET');
    }
  });

  test.each([
    [true, [1_000, 2_000, 4_000, 1_000]],
    [false, [1_000, 1_000, 1_000, 1_000]],
  ])('with failover %s, a flapping node stays out for %j ms, the last after 16 s up', async (failover, times) => {
    const setup = await setUp({ ...NO_PROBE, failover });
    const measured: number[] = [];
    for (const upMs of [0, 0, 15_000, 16_000]) {
      await setup.clock.advance(upMs);
      await setup.failRounds(3);
      measured.push(await timeUntilServed(setup));
    }
    expect(measured).toEqual(times);
  });

  test('with a probe, the backoff does not grow while most nodes are ejected', async () => {
    const { pool, clock, down } = await setUp({ nodes: ['a'], failover: true });
    for (let i = 0; i < 3; i++) {
      down.add('a');
      await clock.advance(3_000);
      expect(pool.status().up).toBe(0);
      down.clear();
      await clock.advance(2_000);
      expect(pool.status().up).toBe(1);
    }
  });

  test('a pool without a probe has no timers while its nodes are healthy', async () => {
    const { clock, get } = await setUp({ ...NO_PROBE, failover: true });
    await get();
    await clock.advance(100);
    expect(clock.timers.size).toBe(0);
  });

  test('failed probes do not lengthen the backoff', async () => {
    const setup = await setUp({ failover: true });
    setup.down.add('a');
    await setup.clock.advance(20_000);
    setup.down.clear();
    expect(await timeUntilServed(setup)).toBe(2_000);
  });
});

describe('new nodes', () => {
  test('calls wait for the first good probe, which is retried after 200 ms', async () => {
    const results = [false, false, true];
    const { pool, clock, log, get } = await setUp({ nodes: ['a'], probe: () => results.shift() });
    const call = get();
    await clock.advance(399);
    expect(pool.status().nodes).toMatchObject([{ state: 'opening', calls: 0 }]);
    await clock.advance(1);
    expect([await call, log]).toEqual(['a', []]);
  });

  test.each([
    ['three failed probes', 400, fail],
    ['one timeout', 2_000, never],
  ])('after %s, waiting calls fail over, even if they are not idempotent', async (_, waitMs, failing) => {
    const { clock, log, get } = await setUp({ failover: true, probe: (id) => id !== 'a' || failing() });
    const call = get({ timeoutMs: 9_000 });
    await clock.advance(waitMs);
    expect([log, await call]).toEqual([['eject a'], 'b']);
  });

  test('a call that has waited for its timeout fails over, or reports the state of the node', async () => {
    const { clock, get } = await setUp({ failover: true, probe: (id) => id !== 'a' || never() });
    const calls = [get({ timeoutMs: 50 }), get({ timeoutMs: 50, failover: false })];
    await clock.advance(50);
    expect(await Promise.all(calls)).toEqual(['b', 'node-down']);
  });

  test('nodes that have never passed a probe get no calls', async () => {
    const { pool, clock, down, ping } = await setUp({ nodes: ['a', 'b'], failover: true });
    down.add('c').add('d').add('e');
    pool.setNodes([...'abcde']);
    const calls = KEYS.map((key) => pool.run(key, ping));
    await clock.advance(400);
    expect(new Set(await Promise.all(calls))).toEqual(new Set('ab'));
  });

  test('nodes that have never worked do not keep calls from ejecting another', async () => {
    const { pool, clock, log, failCall } = await setUp({ probe: (id) => id !== 'c', unhealthyThreshold: 1 });
    await failCall();
    await clock.advance(200);
    expect([log, pool.status().up]).toEqual([['eject c', 'eject a'], 1]);
  });

  test.each([
    [{}, 2_000],
    [NO_PROBE, 1_000],
  ])('a node whose open failed is opened again (%o), and serves after %d ms', async (options, delayMs) => {
    let opens = 0;
    const setup = await setUp({ ...options, nodes: ['a'], open: () => (opens++ === 0 ? fail() : 'a') });
    expect(await timeUntilServed(setup)).toBe(delayMs);
    expect(setup.log).toEqual(['error in open', 'eject a', 'readmit a']);
  });
});

describe('reopening', () => {
  /** Opens a pool of one node, and has its probes eject it. They then behave as `probe` says. */
  async function ejected(probe: (client: string) => unknown, open: (node: RingNode) => string | Promise<string>) {
    const results = [true, false, false, false];
    const setup = await setUp({ nodes: ['a'], open, probe: (client) => results.shift() ?? probe(client) });
    await setup.clock.advance(3_000);
    return setup;
  }
  const hangsOnFirst = (client: string): unknown => client !== 'a1' || never();

  test('three probes that time out while the node is ejected replace its client', async () => {
    const { clock, log, get } = await ejected(hangsOnFirst, numberedClients());
    await clock.advance(9_999);
    expect(log).toEqual(['eject a']);
    await clock.advance(1_001);
    expect([log, await get()]).toEqual([['eject a', 'close a1', 'readmit a'], 'a2']);
  });

  test('a new client gets three probes too', async () => {
    const { clock, log } = await ejected(never, numberedClients());
    await clock.advance(18_999);
    expect(log).toEqual(['eject a', 'close a1']);
    await clock.advance(1);
    expect(log).toEqual(['eject a', 'close a1', 'close a2']);
  });

  test.each([true, false])('a probe that returns %s between timeouts keeps the client', async (result) => {
    let probes = 0;
    const { clock, log } = await ejected(() => (probes++ % 3 === 2 ? result : never()), numberedClients());
    await clock.advance(30_000);
    expect(log).toEqual(['eject a']);
  });

  test('if open returns the same client again, it is not closed', async () => {
    const { pool, clock, log } = await ejected(never, () => 'shared');
    await clock.advance(30_000);
    expect(log).toEqual(['eject a']);
    await pool.close();
    expect(log).toEqual(['eject a', 'close shared']);
  });

  test('if the new client cannot be opened, the old one is probed again', async () => {
    let opens = 0;
    const { clock, log, get } = await ejected(
      () => opens > 1 || never(),
      () => (opens++ === 0 ? 'a1' : fail()),
    );
    await clock.advance(12_000);
    expect([log, await get()]).toEqual([['eject a', 'error in open', 'readmit a'], 'a1']);
  });

  /** Has calls eject node a, and then makes a call every 500 ms. Returns the clients that got these trial calls. */
  async function trials(options: object, call: (client: string, clock: TestClock) => unknown): Promise<string> {
    const { pool, clock, failRounds } = await setUp({ ...options, open: numberedClients() });
    await failRounds(3);
    const clients: string[] = [];
    while (clients.length < 5) {
      expect(clock.nowMs).toBeLessThan(60_000);
      void pool.run(KEY, (client) => clients.push(client) && call(client, clock)).catch(codeOf);
      await clock.advance(500);
    }
    return clients.join(' ');
  }

  test.each([{}, NO_PROBE])(
    'from the third trial call that times out, each replaces the client (%o)',
    async (options) => {
      expect(await trials(options, never)).toBe('a1 a1 a1 a2 a3');
    },
  );

  test('a client that answers its trial calls late is kept', async () => {
    expect(await trials(NO_PROBE, (_, clock) => clock.sleep(2_500))).toBe('a1 a1 a1 a1 a1');
  });

  test('three resets that time out replace the client', async () => {
    const { clock, log, failRounds } = await setUp({ ...NO_PROBE, open: numberedClients(), reset: hangsOnFirst });
    await failRounds(3);
    await clock.advance(21_000);
    expect(log.slice(-3)).toEqual(['error in reset', 'close a1', 'readmit a']);
  });
});
