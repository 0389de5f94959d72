import { describe, expect, test } from 'vitest';
import type { RingNode } from '../../src/index.ts';
import type { Pool } from '../../src/pool/index.ts';
import { FailoverThrottle, Load } from '../../src/pool/overload.ts';
import { never } from './clock.ts';
import { codeOf, fail, KEY, KEYS, setUp } from './harness.ts';

/** Returns a function that gives a node's keys in turn. */
function rotatingKeys(pool: Pool<RingNode, string>): (id: string) => string {
  let count = 0;
  return (id) => {
    while (pool.owner(`key-${++count}`) !== id);
    return `key-${count}`;
  };
}

/** Opens a pool with failover whose node a is down. A period lasts 1 s. */
async function setUpFailover(ids = 'abc', options = {}) {
  const setup = await setUp({ nodes: [...ids], failover: true, ...options });
  const { pool, clock, down } = setup;
  const keyOf = (id: string) => KEYS.find((key) => pool.owner(key) === id)!;
  const succeed = (id: string) => pool.run(keyOf(id), String);
  await succeed('b');
  down.add('a');
  await clock.advance(3_000);

  const nextKeyOf = rotatingKeys(pool);
  /** Makes one call time out for each letter, by default each with another key. */
  async function timeOut(owners: string, keyFor = nextKeyOf): Promise<void> {
    for (const id of owners) void pool.run(keyFor(id), never, { timeoutMs: 1, failover: false }).catch(codeOf);
    await clock.advance(1);
  }
  /** Returns how many of 20 concurrent calls for a key of node a are served. */
  async function failOver(): Promise<number> {
    const results = await Promise.allSettled(Array.from({ length: 20 }, () => pool.run(keyOf('a'), String)));
    return results.filter(({ status }) => status === 'fulfilled').length;
  }
  /** Returns the nodes that serve the keys of node a. */
  async function servers(): Promise<string> {
    const ids = new Set<string>();
    for (let i = 0; i < 50; i++) ids.add(await pool.run(nextKeyOf('a'), String));
    return [...ids].sort().join('');
  }
  return { ...setup, keyOf, succeed, timeOut, failOver, servers };
}

describe('evidence of overload', () => {
  test.each([
    ['ab', 'bb', 20],
    ['ab', 'bbb', 0],
    ['abc', 'bbb', 20],
    ['abc', 'bbbccc', 0],
    ['abcde', 'bbbccc', 20],
  ])('with the nodes %s, after timeouts on %s, %d of 20 calls fail over', async (ids, timeouts, served) => {
    const { timeOut, failOver } = await setUpFailover(ids);
    await timeOut(timeouts);
    expect(await failOver()).toBe(served);
  });

  test.each([
    ['abcde', 'de'],
    ['abcdef', 'bcdef'],
  ])('with the nodes %s, of which b and c are slow, calls fail over to %s', async (ids, expected) => {
    const { timeOut, servers } = await setUpFailover(ids);
    await timeOut('bbbccc');
    expect(await servers()).toBe(expected);
  });

  test.each([
    [4_000, 0],
    [5_000, 20],
  ])('if the third timeout comes %d ms later, %d calls fail over', async (gapMs, served) => {
    const { clock, timeOut, failOver } = await setUpFailover('ab');
    await timeOut('bb');
    await clock.advance(gapMs);
    await timeOut('b');
    expect(await failOver()).toBe(served);
  });

  test('with half of the nodes ejected, a single timeout is no evidence, so the call is retried', async () => {
    const { pool, clock, down, log, keyOf } = await setUpFailover('abcd');
    down.add('d');
    await clock.advance(3_000);
    expect(log).toEqual(expect.arrayContaining(['eject a', 'eject d']));

    const hangOnB = (id: string) => (id === 'b' ? never() : id);
    const call = pool.run(keyOf('b'), hangOnB, { idempotent: true, timeoutMs: 1 }).catch(codeOf);
    await clock.advance(1);
    expect(await call).toBe('c');
  });

  test('a slow node still counts after its ejection', async () => {
    const { clock, down, timeOut, servers } = await setUpFailover('abcde');
    await timeOut('bbb');
    down.add('b');
    await clock.advance(3_000);
    await timeOut('ccc');
    expect(await servers()).toBe('de');
  });

  test('repeated timeouts of one key are no evidence', async () => {
    const { keyOf, timeOut, failOver } = await setUpFailover('ab');
    await timeOut('bbb', keyOf);
    expect(await failOver()).toBe(20);
  });

  test('a key counts again once its timeout has expired', async () => {
    const { clock, keyOf, timeOut, failOver } = await setUpFailover('ab');
    await timeOut('b', keyOf);
    await clock.advance(5_000);
    await timeOut('b', keyOf);
    await timeOut('bb');
    expect(await failOver()).toBe(0);
  });

  test('connection errors, and timeouts with a success between them, are no evidence', async () => {
    const { pool, keyOf, succeed, timeOut, failOver } = await setUpFailover('ab');
    await timeOut('bb');
    await succeed('b');
    await timeOut('bb');
    await pool.run(keyOf('b'), fail).catch(codeOf);
    expect(await failOver()).toBe(20);
  });

  test('the retries of keys that hang everywhere are no evidence', async () => {
    const { pool, clock, failOver } = await setUpFailover();
    const nextKeyOf = rotatingKeys(pool);
    for (let i = 0; i < 3; i++) void pool.run(nextKeyOf('b'), never, { idempotent: true, timeoutMs: 1 }).catch(codeOf);
    await clock.advance(2);
    expect(await failOver()).toBe(20);
  });
});

describe('congestion', () => {
  /** Has b and c answer a call between their timeouts. */
  async function congest(timeouts: string) {
    const setup = await setUpFailover();
    const { pool, clock, keyOf, succeed, timeOut } = setup;
    await timeOut('bc');
    await Promise.all([succeed('b'), succeed('c')]);
    await clock.advance(1_000);
    await timeOut(timeouts);
    async function attemptsOf(call: () => unknown): Promise<number> {
      let attempts = 0;
      void pool.run(keyOf('b'), () => ++attempts && call(), { idempotent: true, timeoutMs: 1 }).catch(codeOf);
      await clock.advance(2);
      return attempts;
    }
    return { ...setup, attemptsOf };
  }

  test.each([
    ['bbc', 0, 2],
    ['bbcc', 4_000, 1],
    ['bbcc', 5_000, 2],
  ])(
    'after further timeouts on %s and %d ms, a call that times out has %d attempts',
    async (timeouts, ms, attempts) => {
      const { clock, attemptsOf } = await congest(timeouts);
      await clock.advance(ms);
      expect(await attemptsOf(never)).toBe(attempts);
    },
  );

  test('connection errors and the keys of ejected nodes still fail over', async () => {
    const { attemptsOf, failOver } = await congest('bbcc');
    expect([await attemptsOf(fail), await failOver()]).toEqual([2, 20]);
  });

  test('it also ends if the congested nodes are replaced', async () => {
    const { pool, clock, attemptsOf } = await congest('bbcc');
    pool.setNodes([]);
    pool.setNodes(['b', 'c']);
    await clock.advance(5_000);
    expect(await attemptsOf(never)).toBe(2);
  });

  test('nodes that answer nothing are not congested, so their calls are retried', async () => {
    const { pool, clock, keyOf, timeOut } = await setUpFailover('abcd');
    await timeOut('bbbccc');
    const call = pool.run(keyOf('b'), (id) => (id === 'd' ? id : never()), { idempotent: true, timeoutMs: 1 });
    await clock.advance(1);
    expect(await call).toBe('d');
  });
});

describe('throttled failover', () => {
  test('a slow node gets its own keys, but neither retries nor the keys of an ejected node', async () => {
    const { pool, keyOf, timeOut } = await setUpFailover();
    await timeOut('bbbccc');
    const tried: string[] = [];
    await pool.run(keyOf('b'), (id) => tried.push(id) && fail(), { idempotent: true }).catch(codeOf);
    expect(tried).toEqual(['b']);
    await expect(pool.run(KEY, String)).rejects.toThrow('failover is throttled');
  });

  test('a node takes more calls as it answers them, however many streams it has', async () => {
    const { pool, clock, keyOf, timeOut, failOver } = await setUpFailover('ab');
    await timeOut('bbb');
    await pool.run(keyOf('b'), (_, { hold }) => hold());
    expect([await failOver(), await failOver()]).toEqual([2, 4]);
    await clock.advance(1_000);
    expect(await failOver()).toBe(8);
    await clock.advance(2_000);
    expect(await failOver()).toBe(1);
  });

  test('a node that was slow in an earlier overload takes any number of calls', async () => {
    const { clock, timeOut, failOver } = await setUpFailover('abcd');
    await timeOut('bbb');
    await clock.advance(5_000);
    await timeOut('cccddd');
    expect(await failOver()).toBe(20);
  });

  test('with bounded loads, calls stay on their owner if no other node has room', async () => {
    const { succeed, timeOut } = await setUpFailover('abc', { bounded: { epsilon: 0.25 } });
    await timeOut('bbbccc');
    expect((await Promise.all([...'bbbbbb'].map(succeed))).join('')).toBe('bbbbbb');
  });

  test.each([
    [true, 'bcd', ['eject a']],
    [true, 'bbbccc', ['eject a']],
    [true, 'bbbcccd', []],
    [false, 'bbbcccd', ['eject a']],
  ])('with failover %s and timeouts on %s, bad rounds give the events %j', async (failover, timeouts, events) => {
    const { pool, clock, log, failCall } = await setUp({ failover, nodes: [...'abcd'] });
    const ownedBy = (id: string) => KEYS.filter((key) => pool.owner(key) === id);
    const nextKeyOf = rotatingKeys(pool);
    for (const id of timeouts) void pool.run(nextKeyOf(id), never, { timeoutMs: 1 }).catch(codeOf);
    for (const key of ownedBy('a').slice(0, 3)) await failCall(key).then(() => clock.advance(200));
    expect(log).toEqual(events);
  });

  test('the wait of an ejected node does not grow', async () => {
    const { pool, clock, down, failRounds, failCall, timeOut } = await setUpFailover();
    down.clear();
    await clock.advance(2_000);
    await failRounds(3);
    await clock.advance(2_000);
    await timeOut('bbbccc');
    await failCall();
    await clock.advance(1_000);
    expect(await pool.run(KEY, String)).toBe('a');
  });

  test.each([
    [4_999, 1],
    [5_000, 20],
  ])('after %d ms with room for every call, %d of 20 calls fail over', async (quietMs, served) => {
    const { pool, clock, keyOf, succeed, timeOut, failOver } = await setUpFailover('ab');
    await timeOut('bbb');
    await succeed('b');
    await clock.advance(1_000);
    await pool.run(keyOf('a'), String);
    await clock.advance(quietMs - 1_000);
    expect(await failOver()).toBe(served);
  });

  test('refused calls prolong it, but for at most five minutes', async () => {
    const { clock, timeOut, failOver } = await setUpFailover('ab');
    await timeOut('bbb');
    let seconds = 0;
    for (; seconds < 400 && (await failOver()) < 20; seconds += 4) await clock.advance(4_000);
    expect(seconds).toBe(300);
  });

  test('a timeout during close() starts no timer', async () => {
    const { pool, clock } = await setUp();
    void pool.run(KEY, never, { timeoutMs: 1 }).catch(codeOf);
    await Promise.all([pool.close(), clock.advance(10)]);
    expect(clock.timers.size).toBe(0);
  });

  test.each(['idle', 'closed'])('it leaves no timer in a pool that is %s', async (state) => {
    const { pool, clock } = await setUp({ nodes: ['a'], probe: undefined });
    for (const [i, timeoutMs] of [1, 1, 1, 5].entries()) void pool.run(KEYS[i]!, never, { timeoutMs }).catch(codeOf);
    await clock.advance(1);
    if (state === 'closed') void pool.close();
    await clock.advance(state === 'closed' ? 10 : 5_000);
    expect(clock.timers.size).toBe(0);
  });
});

test('successes before the first timeout give no node room', () => {
  const nodes = [0, 1].map(() => ({ state: 'healthy', load: new Load() }));
  const throttle = new FailoverThrottle({ clock: { wakeAfter: () => () => {} }, timeoutMs: 100 }, () => nodes);
  for (let i = 0; i < 100; i++) nodes[1].load.recordSuccess();
  nodes[1].load.pending = 50;

  for (const key of 'xyz') throttle.recordTimeout(nodes[1].load, key);
  nodes[1].load.recordSuccess();
  expect(nodes[1].load.hasRoom).toBe(false);
});
