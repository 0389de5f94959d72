import { expect, test } from 'vitest';
import type { RunContext } from '../../src/pool/index.ts';
import { never } from './clock.ts';
import { codeOf, fail, KEY, numberedClients, setUp } from './harness.ts';

const stream = (_: string, { hold, signal }: RunContext) => ({ release: hold(), signal });

test('a held call outlives its timeout, and counts once until its last hold is released', async () => {
  const { pool, clock } = await setUp();
  const inFlight = () => pool.status().nodes[0]!.inFlight;
  const call = pool.run(KEY, (_, { hold, signal }) => ({ first: hold(), hold, signal }));
  expect(inFlight()).toBe(1);
  const { first, hold, signal } = await call;
  const second = hold();
  await clock.advance(5_000);
  first();
  first();
  expect([inFlight(), signal.aborted]).toEqual([1, false]);
  second();
  expect(pool.status().nodes[0]).toMatchObject({ inFlight: 0, failures: 0 });
});

test('a hold that is released inside the callback leaves the call in flight until it returns', async () => {
  const { pool } = await setUp();
  const call = pool.run(KEY, (_, { hold }) => hold()());
  expect(pool.status().nodes[0]!.inFlight).toBe(1);
  await call;
  expect(pool.status().nodes[0]!.inFlight).toBe(0);
});

test.each([
  ['ECONNRESET', fail, 'after its call had ended'],
  ['timeout', never, 'exceeded its timeout'],
])('a call that ends with %s is released, and a later hold throws', async (code, failing, message) => {
  const { pool, clock } = await setUp();
  const later: (() => void)[] = [];
  const call = pool.run(KEY, (_, { hold }) => later.push(hold(), hold) && failing()).catch(codeOf);
  await clock.advance(2_100);
  expect([await call, pool.status().nodes[0]!.inFlight]).toEqual([code, 0]);
  const [release, hold] = later;
  expect(hold).toThrow(message);
  release!();
  expect(pool.status().nodes[0]!.inFlight).toBe(0);
});

test('hold throws after its call has returned', async () => {
  const { pool } = await setUp();
  expect(await pool.run(KEY, (_, { hold }) => hold)).toThrow('before the callback returns');
});

test('held calls count for bounded loads', async () => {
  const { pool } = await setUp({ bounded: { epsilon: 0.25 } });
  for (let i = 0; i < 12; i++) await pool.run(KEY, stream);
  expect(pool.status().nodes.map(({ inFlight }) => inFlight)).toEqual([5, 5, 2]);
});

test("a removed node's client closes when its streams have finished", async () => {
  const { pool, clock, log } = await setUp();
  const streams = [await pool.run(KEY, stream), await pool.run(KEY, stream)];
  pool.setNodes(['b', 'c']);
  for (const { release } of streams) {
    await clock.advance(4_000);
    expect(log).toEqual([]);
    release();
  }
  await clock.advance();
  expect([log, streams[1]!.signal.aborted]).toEqual([['close a'], false]);
});

test('at drainTimeoutMs, the signal of a held call aborts, and its client closes', async () => {
  const { pool, clock, log } = await setUp({ nodes: ['a'], drainTimeoutMs: 800 });
  const { signal } = await pool.run(KEY, stream);
  const closed = pool.close();
  await clock.advance(799);
  expect([log, signal.aborted]).toEqual([[], false]);
  await clock.advance(1);
  await closed;
  expect([log, signal.reason.message]).toEqual([['close a'], expect.stringContaining('drainTimeoutMs (800)')]);
});

test.each([
  ['an empty list', []],
  ['a list without it', ['b']],
])('a node that returns after %s keeps its stream, and closes the old client after it', async (_, between) => {
  const { pool, clock, log, get } = await setUp({ nodes: ['a'], open: numberedClients() });
  const { release, signal } = await pool.run(KEY, stream);
  for (const list of [between, between, ['a']]) {
    pool.setNodes(list);
    await clock.advance(100);
  }
  await clock.advance(30_000);
  expect([signal.aborted, await get(), log.includes('close a1')]).toEqual([false, 'a2', false]);
  release();
  await clock.advance();
  expect(log.at(-1)).toBe('close a1');
});

test.each(['is removed again', 'is closed'])('a stream that outlived a removal ends if its node %s', async (end) => {
  const { pool, clock } = await setUp({ nodes: ['a'] });
  const { signal } = await pool.run(KEY, stream);
  pool.setNodes([]);
  await clock.advance(9_000);
  pool.setNodes(['a']);
  if (end === 'is closed') void pool.close();
  else pool.setNodes([]);
  await clock.advance(9_999);
  expect(signal.aborted).toBe(false);
  await clock.advance(1);
  expect([signal.aborted, pool.status().nodes, clock.timers.size]).toEqual([true, [], 0]);
});

test('a node that returns with another address does not postpone the deadline of its stream', async () => {
  const nodeAt = (port: number) => ({ id: 'a', port });
  const { pool, clock } = await setUp({ nodes: [nodeAt(1)] });
  const { signal } = await pool.run(KEY, stream);
  for (const list of [[], [nodeAt(2)]]) {
    pool.setNodes(list);
    await clock.advance(5_000);
  }
  expect(signal.aborted).toBe(true);
});

test.each(['is released', 'is drained'])('a replaced client stays open until its stream %s', async (end) => {
  let isSilent = false;
  const probe = (client: string): unknown => (isSilent && client !== 'a3' ? never() : true);
  const { pool, clock, log, get } = await setUp({ nodes: ['a'], open: numberedClients(), probe });
  const { release, signal } = await pool.run(KEY, stream);
  isSilent = true;
  await clock.advance(60_000);
  expect([log.splice(0), await get(), signal.aborted]).toEqual([['eject a', 'close a2', 'readmit a'], 'a3', false]);
  expect(pool.status().nodes[0]!.inFlight).toBe(1);
  if (end === 'is released') release();
  else void pool.close();
  await clock.advance(10_000);
  expect([log, signal.aborted]).toEqual(
    end === 'is released' ? [['close a1'], false] : [['close a3', 'close a1'], true],
  );
});
