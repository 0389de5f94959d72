/** Jobs that are due together, whose keys are deleted, or that would otherwise fail silently. */
import { ManualClock } from '@dsys/core/driver';
import { NotApplied } from '@dsys/core/service';
import { describe, expect, test } from 'vitest';
import { describeError } from '../../src/recipes/background.ts';
import { cron } from '../../src/recipes/jobs/cron.ts';
import { StartLimiter } from '../../src/recipes/jobs/start-limiter.ts';
import { aborted } from '../suite/recipes.ts';
import { skewedClock } from '../virtual-cluster.ts';
import { failBefore, puts, virtualInstances } from '../virtual-instances.ts';

const HOUR_MS = 3_600_000;
const NAMES = Array.from({ length: 40 }, (_, i) => `job-${i}`);
const idle = () => {};

describe('many jobs on one tick', () => {
  test('only 32 start at a time, and another instance can run the others', async () => {
    const { instance, store, until, finish, elapse } = await virtualInstances();
    let grants = 0;
    const slow = instance('a', {
      async grantLease(ttlSeconds, id, options) {
        grants++;
        await aborted(options!.signal!);
        return store.backend.grantLease(ttlSeconds, id, options);
      },
    });
    const schedules = NAMES.map((name) => slow.kv.every(name, HOUR_MS, idle));
    await elapse(500);
    await finish(schedules[32]!.close());
    expect(grants).toBe(32);
    await finish(schedules[0]!.close());
    await until(() => grants === 33);
    const [{ kv }, ran] = [instance('b'), [] as string[]];
    for (const name of NAMES) kv.every(name, HOUR_MS, () => ran.push(name));
    await elapse(500);
    expect(ran.sort()).toEqual(NAMES.toSorted());
  });

  test.each(['run', 'wait for a lock', 'wait for a retry'])('jobs that %s do not delay others', async (state) => {
    const { instance, store, finish, elapse } = await virtualInstances();
    const { kv } = instance();
    if (state === 'wait for a lock') await finish(Promise.all(NAMES.map((name) => store.lock(name))));
    const job = state === 'run' ? ({ signal }) => aborted(signal) : failBefore(new Error('down'));
    for (const name of NAMES) kv.every(name, HOUR_MS, job, { maxAttempts: 2, retryDelayMs: HOUR_MS });
    await elapse(500);
    expect(await finish(new Promise((resolve) => kv.every('last', HOUR_MS, resolve)))).toMatchObject({ tick: 0 });
  });

  test('synchronous work is spread over turns of the event loop', async () => {
    const [clock, turns] = [new ManualClock(), [] as (() => void)[]];
    let nowMs = 0;
    const limiter = new StartLimiter({
      ...skewedClock(clock, 1),
      now: () => nowMs,
      nextTurn: (turn) => turns.push(turn) as never,
    });
    for (let i = 0; i < 5; i++) void limiter.inSlice(async () => (nowMs += 5));
    for (const expectedMs of [10, 20, 25]) {
      await clock.settle();
      expect(nowMs).toBe(expectedMs);
      turns.pop()?.();
    }
  });
});

describe('deleted keys', () => {
  test.each(['app/cache/', 'app/', ''])('a job that deletes the prefix "%s" runs each tick once', async (prefix) => {
    const { instance, store, sleep, elapse } = await virtualInstances();
    const ticks: number[] = [];
    for (const name of 'abc')
      instance(name)
        .kv.namespace('app/')
        .every('cache', 1_000, async ({ tick }) => {
          ticks.push(tick);
          await sleep(100);
          await store.delete({ prefix });
          await sleep(200);
        });
    await elapse(2_900);
    expect(ticks).toEqual([0, 1, 2]);
  });

  test.each(['this', 'an earlier'])('a new instance restores the deleted claim of %s release', async (release) => {
    const { instance, store, finish, elapse } = await virtualInstances();
    if (release !== 'this') await finish(store.putJson('job/last-tick', { version: 1, startMs: 0, token: 1 }));
    const first = instance('a').kv.every('job', HOUR_MS, idle);
    await elapse(200);
    await finish(first.close().then(() => store.delete({ prefix: 'job' })));
    instance('b').kv.every('job', HOUR_MS, idle);
    await elapse(200);
    expect(await finish(store.listJobs())).toMatchObject([{ name: 'job', lastTickMs: 0, lastRun: null }]);
  });

  test('clearing the store between ticks loses none, and is logged', async () => {
    const { instance, store, finish, elapse } = await virtualInstances();
    const [{ kv, logged }, ticks] = [instance(), [] as number[]];
    kv.every('job', 1_000, ({ tick }) => ticks.push(tick), { missedTicks: 'all' });
    await elapse(500);
    await finish(store.delete({ prefix: '' }));
    await elapse(2_000);
    expect(ticks).toEqual([0, 1, 2]);
    expect(logged('warn')).toMatchObject([{ message: 'restored the deleted keys of a job', job: 'job' }]);
  });

  test.each([
    ['read', (request) => request.success?.length === 4],
    ['write', puts('.dsys/')],
  ])('a client that may not %s the copy runs the job without it', async (_, selects) => {
    const { instance, store, finish } = await virtualInstances();
    const { kv, inject, logged } = instance();
    inject(selects, failBefore(new NotApplied('rejected', 'etcdserver: permission denied')));
    await finish(new Promise((resolve) => kv.every('job', HOUR_MS, resolve)));
    expect([logged('warn'), logged('error')]).toMatchObject([[{ key: '.dsys/claims/job' }], []]);
    expect(await finish(store.count({ prefix: '.dsys/' }))).toBe(0);
  });
});

describe('warnings', () => {
  test("a name that overlaps the application's keys is reported once, and a nested recipe is not", async () => {
    const { instance, finish, elapse } = await virtualInstances();
    const { kv, logged } = instance();
    const app = kv.namespace('app/');
    await finish(Promise.all([app.put('cache/home', ''), app.lock('a/b'), app.semaphore('a/s', 1).acquire()]));
    for (const name of ['a', 'cache']) cron(app, name, '0 3 * * *', idle);
    await elapse(200);
    expect(logged('error')).toMatchObject([{ job: 'app/cache', error: expect.stringContaining('app/cache/home') }]);
  });

  test('a tick that exceeds maxLatenessMs is logged at once, and only once', async () => {
    const { instance, setWall, elapse } = await virtualInstances();
    const { kv, logged } = instance();
    setWall(600);
    kv.every('job', 2_000, idle, { maxLatenessMs: 500 });
    for (const ms of [200, 2_000]) {
      await elapse(ms);
      expect(logged('warn')).toMatchObject([{ message: 'job skipped late ticks', firstSkippedMs: 0 }]);
    }
  });
});

test("the log and the run's record have the causes of an error", async () => {
  const { instance, finish, elapse } = await virtualInstances();
  const { kv, logged } = instance();
  const cause = new AggregateError([new Error('IPv6 refused'), new Error('IPv4 refused')], 'failed');
  kv.every('job', HOUR_MS, failBefore(new TypeError('fetch failed', { cause })));
  await elapse(200);
  const expected = { error: 'fetch failed: IPv6 refused: IPv4 refused' };
  expect([logged('error'), await finish(kv.listJobs())]).toMatchObject([[expected], [{ lastRun: expected }]]);
});

test('an error that is its own cause is described once', () => {
  const error = new Error('loop');
  expect(describeError(Object.assign(error, { cause: error }))).toBe('loop');
});

test.each([[[0, 5]], [[5, 0]]])(
  'instances that start together with clocks ahead by %j ticks leave no gap between the ticks that run',
  async (skews) => {
    const { instance, store, finish, elapse } = await virtualInstances();
    const ticks: number[] = [];
    const lock = await finish(store.lock('report'));
    for (const skew of skews) {
      const { kv } = instance(`ahead-${skew}`, {}, skew * 10_000);
      kv.every('report', 10_000, ({ tick }) => ticks.push(tick), { missedTicks: 'all' });
    }
    await elapse(200);
    await finish(lock.release());
    await elapse(1_000);
    expect(ticks).toEqual([0, 1, 2, 3, 4, 5]);
  },
);
