/** How a client's calls wait: for locks, behind each other, and under overload. */
import { expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/index.ts';
import { shardOf } from '../../src/replicated/shards/store.ts';
import { deadlineIn, pause } from '../../src/service/deadline.ts';
import { Coordinator } from '../../src/shards/coordinator.ts';
import type { Links, ShardRequest } from '../../src/shards/links.ts';
import { openShard, PlainShard } from './plain-shard.ts';

const ROUND_TRIP_MS = 10;
const TRANSACTION = { id: '', home: 2, deadline: { ms: 100, clockEpoch: 0 }, timeoutMs: 100 };
const ALL_KEYS = Array.from({ length: 2_400 }, (_, i) => `k${i}`);
const keysOn = (shard: number, count: number) => ALL_KEYS.filter((key) => shardOf(key, 3) === shard).slice(0, count);

/** `cy` and `dan` are on shard 0, `fay` is on shard 1, and `ada` on shard 2. Nothing sweeps the shards. */
function client(maxQueuedBytes?: number) {
  const shards = [0, 1, 2].map((shard) => new PlainShard(openShard(shard, 3)));
  const clock = new ManualClock();
  const closing = new AbortController();
  const sent: ShardRequest[] = [];
  const stalled = new Set<number>();
  const send: Links['send'] = async (shard, request) => {
    sent.push(request);
    await (stalled.has(shard) ? new Promise(() => undefined) : pause(clock, ROUND_TRIP_MS));
    return shards[shard][request.kind](request.name, ...request.args);
  };
  const coordinator = new Coordinator(
    { shardCount: 3, clock, signal: closing.signal, send },
    1_000,
    1_000,
    maxQueuedBytes,
  );
  /** The number of calls by their outcome. */
  const outcomes: Record<string, number> = {};
  return {
    first: shards[0].state,
    sent,
    stalled,
    closing,
    outcomes,
    call(keys: string[], { times = 1, timeoutMs = 30_000, signal = undefined, padding = '' } = {}) {
      const request = { kind: 'call', name: 'append', args: [keys.map(() => null), false, padding] } as const;
      for (let i = 0; i < times; i++)
        void coordinator
          .run(keys, request, deadlineIn(clock, timeoutMs, signal))
          .then(
            () => 'ok',
            ({ name, code }) => (name === 'NotApplied' ? code : name),
          )
          .then((outcome) => (outcomes[outcome] = (outcomes[outcome] ?? 0) + 1));
    },
    /** Locks `cy` for another client, and returns a function that unlocks it. */
    lock() {
      const { ticket } = shards[0].call('$lock', ['cy'], null, TRANSACTION);
      return () => shards[0].call('$finish', ticket, null);
    },
    async advance(ms: number) {
      await clock.settle();
      for (let passed = 0; passed < ms; passed += ROUND_TRIP_MS) {
        clock.advance(ROUND_TRIP_MS);
        await clock.settle();
      }
    },
  };
}

test.each([
  ['a participant', ['cy', 'ada']],
  ['its home', ['cy']],
])('a call that times out at %s gives up its place', async (_, keys) => {
  const { first, call, lock, advance, outcomes } = client();
  lock();
  call(keys, { timeoutMs: 100, times: 2 });
  await advance(50);
  expect(first.waiters.size).toBeGreaterThan(0);
  await advance(100);
  expect([outcomes, first.waiters.size, first.decisions.size]).toEqual([{ timeout: 2 }, 0, 0]);
});

test.each([0, 1])('a call that is aborted during its lock request leaves nothing (other locks: %i)', async (locks) => {
  const { first, call, lock, advance, outcomes } = client();
  const controller = new AbortController();
  if (locks > 0) lock();
  call(['cy', 'ada'], { signal: controller.signal });
  await advance(ROUND_TRIP_MS);
  controller.abort();
  await advance(0);
  expect(outcomes).toEqual({ aborted: 1 });
  await advance(ROUND_TRIP_MS);
  expect(first.locks.size + first.waiters.size).toBe(locks + 1);
  await advance(ROUND_TRIP_MS);
  expect([first.locks.size, first.waiters.size]).toEqual([locks, 0]);
});

test('a burst of transactions on one key costs no more requests than a sequence, and none can be refused', async () => {
  const { call, advance, outcomes, sent } = client();
  for (const key of keysOn(2, 20)) call(['cy', key]);
  await advance(450);
  expect([outcomes, sent.length]).toEqual([{ ok: 20 }, 1 + 3 * 20]);
  expect(sent.filter(({ isInternal }) => !isInternal)).toEqual([]);
});

test('calls that list their keys in any order, or twice, do not deadlock', async () => {
  const { call, advance, outcomes } = client();
  for (const keys of ['cy dan', 'dan cy', 'cy dan', 'dan cy dan']) call([...keys.split(' '), 'ada']);
  await advance(100);
  expect(outcomes).toEqual({ ok: 4 });
});

test('transactions that share only a key of their home run concurrently, up to the window', async () => {
  const { first, call, advance, outcomes } = client();
  for (const key of keysOn(0, 75)) call([key, 'ada']);
  await advance(2 * ROUND_TRIP_MS);
  expect(first.locks.size).toBe(64);
  await advance(3 * ROUND_TRIP_MS);
  expect(outcomes).toEqual({ ok: 75 });
});

test('calls on a locked key share one poller, and do not delay other keys', async () => {
  const { call, lock, advance, outcomes, sent } = client();
  const unlock = lock();
  call(['cy'], { timeoutMs: 100 });
  call(['cy'], { times: 1_100 });
  call(['dan']);
  await advance(300);
  expect(outcomes).toEqual({ ok: 1, timeout: 1 });
  expect(sent.length).toBeLessThan(2 * 1_100 + 30);
  unlock();
  await advance(100);
  expect(outcomes).toEqual({ ok: 1_101, timeout: 1 });
});

test('a stalled call holds back its key only for the transaction timeout, and only on its own shards', async () => {
  const { call, advance, outcomes, stalled } = client();
  stalled.add(2);
  call(['cy', 'ada'], { times: 2 });
  call(['cy', 'fay']);
  await advance(990);
  expect(outcomes).toEqual({ ok: 1 });
  stalled.clear();
  await advance(50);
  expect(outcomes).toEqual({ ok: 2 });
});

test('a key that is offered four times its capacity still completes calls at its capacity', async () => {
  const { call, advance, outcomes } = client();
  for (let i = 0; i < 100; i++) {
    call(['cy', 'ada'], { times: 2, timeoutMs: 200 });
    await advance(ROUND_TRIP_MS);
  }
  expect(outcomes).toEqual({ ok: 49, timeout: expect.any(Number) });
});

test('past the budget, calls are refused until the backlog drains, except on other shards', async () => {
  const { call, advance, outcomes } = client(300_000);
  for (const round of [1, 2]) {
    call(['cy', 'ada'], { times: 10, padding: 'x'.repeat(100_000) });
    call(['fay']);
    await advance(100);
    expect(outcomes).toEqual({ ok: 5 * round, overloaded: 6 * round });
  }
});

test('closing rejects the waiting calls and later ones', async () => {
  const { call, advance, outcomes, stalled, closing } = client();
  stalled.add(2);
  call(['cy', 'ada'], { times: 3 });
  call(['ada'], { times: 512 + 4 });
  closing.abort();
  call(['fay']);
  await advance(0);
  expect(outcomes).toEqual({ closed: 7 });
});
