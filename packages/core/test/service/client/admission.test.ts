/** The window and the budget of a queue of calls, time slices of reads, and the bound on cached results. */
import { expect, test } from 'vitest';
import { heapLimitBytes } from '../../../src/driver/configuration/heap.ts';
import { systemClock } from '../../../src/driver/time/clock.ts';
import { Admission } from '../../../src/service/client/admission.ts';
import { CallQueue, type CallWindow } from '../../../src/service/client/call-queue.ts';
import { QueryScheduler } from '../../../src/service/member/calls/query-scheduler.ts';
import { ResultEviction } from '../../../src/service/member/calls/result-eviction.ts';
import { decodeCommand } from '../../../src/sessions/commands.ts';
import { manualTime, observed } from '../fakes.ts';

/** Calls are numbered from 0, and have 100 bytes. `finish` completes the oldest one in flight after some time. */
function queueOf(window: CallWindow = { maxCalls: 1 }) {
  const { clock, advance } = manualTime();
  const admission = new Admission(clock, 200);
  const queue = new CallQueue(admission, window);
  const started: number[] = [];
  const inFlight: (() => void)[] = [];
  let count = 0;
  function call(atMs = 60_000, signal?: AbortSignal) {
    const number = count++;
    const start = () => {
      started.push(number);
      return new Promise((resolve) => inFlight.push(() => resolve(number)));
    };
    return observed(queue.run(start, { atMs, signal }, 100));
  }
  async function finish(afterMs = 0) {
    await advance(afterMs);
    inFlight.shift()!();
    await advance();
  }
  return { clock, advance, admission, queue, started, call, finish };
}

test.each([{ maxCalls: 2 }, { maxCalls: 9, maxBytes: 200 }])(
  'calls beyond the window %j wait in order, and share one timer',
  async (window) => {
    const { clock, started, call, finish } = queueOf(window);
    for (let i = 0; i < 5; i++) call();
    expect([started, clock.pending.wakers]).toEqual([[0, 1], 1]);
    await finish();
    expect(started).toEqual([0, 1, 2]);
  },
);

test('a full budget refuses calls until one has started, but not those of an empty queue', async () => {
  const { advance, admission, queue, call, finish } = queueOf();
  for (let i = 0; i < 3; i++) call();
  expect([admission.warnings(), new CallQueue(admission, { maxCalls: 1 }).refusal()]).toEqual([[], null]);
  expect(queue.refusal()).toMatchObject({ name: 'NotApplied', code: 'overloaded' });
  await finish();
  expect([queue.refusal(), admission.warnings()]).toMatchObject([null, [{ code: 'overloaded' }]]);
  await advance(5_000);
  expect(admission.warnings()).toEqual([]);
});

test('by default, the callers of a process share 40 % of its heap', () => {
  const [first, second] = [new Admission(systemClock()), new Admission(systemClock())];
  const bytes = Math.ceil(heapLimitBytes()! / 5);
  for (const admission of [first, second]) admission.charge(bytes);
  expect(first.refusal()?.code).toBe('overloaded');
  second.release(bytes);
  expect(first.refusal()).toBeNull();
  first.release(bytes);
});

test('waiting calls that time out, are aborted or are closed never start, and free their memory', async () => {
  const { clock, advance, queue, started, call, finish } = queueOf();
  const controller = new AbortController();
  const calls = [call(10), call(10), call(), call(500, controller.signal)];
  controller.abort();
  await advance(10);
  calls.push(call());
  await finish();
  queue.close();
  calls.push(call());
  await finish();
  expect(calls.map((outcome) => outcome()).join()).toBe(
    '0,NotApplied timeout,2,NotApplied aborted,NotApplied closed,NotApplied closed',
  );
  expect([started, queue.refusal(), clock.pending.wakers]).toEqual([[0, 2], null, 0]);
});

test.each([
  ['is dropped if calls are slow', [100, 100], 350, 'NotApplied timeout'],
  ['starts if only one call was slow', [1, 199], 350, 'pending'],
  ['starts once a call was fast again', [100, 100, 1], 350, 'pending'],
  ['starts if it has half of its time left', [100, 100], 400, 'pending'],
])('a call that is near its deadline %s', async (_, latencies, atMs, expected) => {
  const { call, finish } = queueOf();
  for (const _ of latencies) call();
  const last = call(atMs);
  for (const ms of latencies) await finish(ms);
  expect(last()).toBe(expected);
});

test.each(['timeout', 'aborted'])('a call behind a patient one still ends with %s', async (code) => {
  const { advance, call } = queueOf({ maxCalls: 0 });
  const controller = new AbortController();
  const calls = [call(100), call(), code === 'timeout' ? call(200) : call(60_000, controller.signal)];
  await advance(100);
  controller.abort();
  await advance(100);
  expect(calls.map((outcome) => outcome())).toEqual(['NotApplied timeout', 'pending', `NotApplied ${code}`]);
});

test('a new call does not overtake waiting ones, also after one of them was aborted', async () => {
  let isOpen = false;
  const { clock, advance, admission, started, call } = queueOf({ maxCalls: 9, isOpen: () => isOpen });
  const controller = new AbortController();
  for (const signal of [undefined, controller.signal, undefined]) call(60_000, signal);
  controller.abort();
  await advance(10);
  isOpen = true;
  call();
  await advance(10);
  expect([started, admission.warnings(), clock.pending.wakers]).toEqual([[0, 2, 3], [], 0]);
});

test('a burst that expires at once is rejected over several turns', async () => {
  const { clock, advance, admission, queue, call } = queueOf({ maxCalls: 1, isOpen: () => clock.now() >= 10 });
  const calls = Array.from({ length: 2_049 }, () => call(10));
  let wasEmpty = true;
  clock.wakeAfter(10, () => (wasEmpty = queue.isEmpty));
  await advance(10);
  expect([wasEmpty, admission.warnings().length]).toEqual([false, 1]);
  expect(new Set(calls.map((outcome) => outcome()))).toEqual(new Set(['NotApplied timeout']));
});

test('reads yield to the event loop after 10 ms, and wait while the state is being encoded', async () => {
  let [now, isEncoding] = [0, false];
  const turns: (() => void)[] = [];
  const clock = {
    now: () => now,
    wakeAfter: () => () => undefined,
    nextTurn(turn: () => void) {
      turns.push(turn);
      return () => undefined;
    },
  };
  const queries = new QueryScheduler(new Admission(clock), { barrier: async () => undefined }, () => isEncoding);
  for (let i = 0; i < 9; i++) void queries.run(() => (now += 5), { atMs: 1_000, signal: undefined });
  await manualTime().advance();
  expect([now, turns.length]).toEqual([10, 1]);
  turns.shift()!();
  expect(now).toBe(20);
  isEncoding = true;
  turns.shift()!();
  expect(now).toBe(20);
});

test.each([
  ['idle results beyond 8 MiB are dropped, oldest first', 'n1', 4, 60_000, 7, [1]],
  ['results are kept for a minute', 'n1', 4, 59_999, 7, []],
  ['a session with a new command is not idle', 'n1', 4, 60_000, 8, []],
  ['results beyond 256 MiB are dropped at every tick', 'n1', 128, 0, 7, [1, 1]],
  ['a follower drops nothing', 'n2', 128, 0, 7, []],
])('%s', async (_, leader, mebibytes, elapsedMs, laterSequence, expected) => {
  const { clock } = manualTime();
  const cached = [1, 2, 3].map((session) => ({ session, lastSequence: 7, bytes: mebibytes * 2 ** 20 }));
  cached.unshift({ session: 9, lastSequence: 7, bytes: 0 }); // It still fits after a larger one was dropped.
  const sent: unknown[] = [];
  const forwarder = { submit: async (command: Uint8Array) => sent.push(decodeCommand(command)) as never };
  const eviction = new ResultEviction({ id: 'n1', leader, clock, machine: { cachedResults: () => cached }, forwarder });
  await eviction.tick();
  clock.advance(elapsedMs);
  cached[3]!.lastSequence = laterSequence;
  if (eviction.isPending()) await eviction.tick();
  expect(sent).toEqual(expected.map((session) => ({ type: 'keepAlive', session, firstUnanswered: 8 })));
});

test('a read shares neither the barrier of a stale read, nor one that was requested before it', async () => {
  const { clock, advance } = manualTime();
  const barriers: unknown[] = [];
  const barrier = (_: unknown, isStale?: boolean) => new Promise<void>(() => barriers.push(isStale));
  const queries = new QueryScheduler(new Admission(clock), { barrier }, () => false);
  for (const turn of [[true, false, false], [false]]) {
    for (const isStale of turn) void queries.run(() => 0, { atMs: 100, signal: undefined }, isStale);
    await advance();
  }
  expect(barriers).toEqual([true, false, false]);
});
