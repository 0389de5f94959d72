/** The work that live queries cause on a member and on a client. */
import { expect, test, vi } from 'vitest';
import { whenAborted } from '../../src/service/deadline.ts';
import { LiveEvaluator } from '../../src/service/live/evaluator.ts';
import { memberSource } from '../../src/service/live/member-source.ts';
import { type Polled, Polling } from '../../src/service/live/polling.ts';
import { type NextResult, subscriptionOf } from '../../src/service/live/subscription.ts';
import { manualTime, observed } from './fakes.ts';

const RESULT = Uint8Array.of(0, 1);
const QUERY = Uint8Array.of(1);
const never = () => new AbortController().signal;

test("a member's subscription has one read barrier, and continues when another subscriber leaves", async () => {
  const { clock, advance } = manualTime();
  const liveQueries = new LiveEvaluator(clock, never());
  const [barrier, run] = [vi.fn(), vi.fn(() => RESULT)];
  const subscribe = () => memberSource({ barrier, liveQueries } as never, QUERY, run, vi.fn());
  const source = subscribe();
  await source(never());
  const second = observed(source(never()));
  await advance(5);
  const other = observed(subscribe()(never()));
  await advance(5);
  expect([other(), barrier.mock.calls.length, run.mock.calls.length]).toEqual([RESULT, 2, 3]);
  run.mockReturnValue(QUERY);
  liveQueries.stateChanged();
  await advance(5);
  expect([second(), await source(AbortSignal.abort())]).toEqual([QUERY, null]);
  await advance(5);
  liveQueries.stateChanged();
  await advance();
  expect(clock.pending.wakers).toBe(0);
});

test('subscribers that resume with a digest share one evaluation while the state is unchanged', async () => {
  const { clock, advance } = manualTime();
  const evaluator = new LiveEvaluator(clock, never());
  const run = vi.fn(() => RESULT);
  const { digest } = (await evaluator.next(QUERY, () => RESULT, '', never()))!;
  void evaluator.next(QUERY, run, digest, never());
  await advance(5);
  const behind = observed(evaluator.next(QUERY, run, 'older', never()));
  await advance(5);
  expect(behind()).toMatchObject({ result: RESULT, digest });
  expect(run).toHaveBeenCalledTimes(1);
});

test('evaluation pauses after 10 ms of work, and skips a query whose subscriber has left meanwhile', async () => {
  const { clock, advance } = manualTime();
  const evaluator = new LiveEvaluator(clock, never());
  const leaving = new AbortController();
  const times: number[] = [];
  function run() {
    times.push(clock.now());
    clock.stall(5);
    return RESULT;
  }
  for (const [i, signal] of [never(), never(), leaving.signal, never()].entries())
    void evaluator.next(Uint8Array.of(i), run, '', signal);
  await advance();
  leaving.abort();
  await advance(40);
  expect(times).toEqual([0, 5, 50]);
});

test('a client starts with a plain query, and has at most 500 long polls', async () => {
  const { clock, advance } = manualTime();
  const polling = new Polling(clock);
  const ending = new AbortController();
  const long: ((polled: Polled) => void)[] = [];
  const poll = (_: string, waitMs: number) =>
    new Promise<Polled>((resolve) => (waitMs === 0 ? resolve({ result: RESULT }) : long.push(resolve)));
  const sources = Array.from({ length: 502 }, () => polling.source(poll, 100));
  const first = observed(Promise.all(sources.map((source) => source(ending.signal))));
  await clock.settle();
  expect(first()).toHaveLength(502);
  const second = sources.map((source) => observed(source(ending.signal)));
  expect(long).toHaveLength(500);
  long[0]!({ result: QUERY, digest: 'd' });
  await advance(1_000);
  expect(long).toHaveLength(501);
  ending.abort();
  await advance();
  expect(second.slice(0, 2).map((outcome) => outcome())).toEqual([QUERY, null]);
});

test.each<[string, NextResult]>([
  ['arrives', (signal) => whenAborted(signal).then(() => RESULT)],
  ['fails', (signal) => whenAborted(signal).then(() => Promise.reject(new Error('aborted')))],
])('a result that %s after close ends the iteration', async (_, nextResult) => {
  const subscription = subscriptionOf('count', nextResult, never(), undefined);
  const next = subscription.next();
  subscription.close();
  expect(await next).toEqual({ done: true, value: undefined });
});
