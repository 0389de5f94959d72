/** The life cycle of jobs on virtual time: deployments, downtime, retries, hung runs and shutdown. */
import { describe, expect, test } from 'vitest';
import type { EveryOptions, Run } from '../../src/api/index.ts';
import { cron } from '../../src/recipes/jobs/cron.ts';
import { aborted } from '../suite/recipes.ts';
import { track } from '../virtual-cluster.ts';
import { FULL, failAfter, failBefore, puts, UNKNOWN, virtualInstances } from '../virtual-instances.ts';

const HOUR_MS = 3_600_000;
const RETRIED = { maxAttempts: 3, retryDelayMs: 100 };
const succeed = () => {};
const fail = () => Promise.reject(new Error('no route'));
const hang = () => new Promise(() => {});

async function setUp() {
  const world = await virtualInstances();
  const runs: (Run & { on: string; atMs: number })[] = [];
  /** Starts an instance that has the job. */
  function deploy(on: string, when: number | string, work: (run: Run) => unknown = succeed, given: EveryOptions = {}) {
    const instance = world.instance(on);
    const errors: unknown[] = [];
    const options = { ttlSeconds: 2, onError: (error: unknown) => errors.push(error), ...given };
    const job = (run: Run) => {
      runs.push({ ...run, on, atMs: world.wallNow() });
      return work(run);
    };
    const schedule =
      typeof when === 'number'
        ? instance.kv.every('job', when, job, options)
        : cron(instance.kv, 'job', when, job, { ...options, timeZone: 'Europe/Berlin' });
    return { ...instance, errors, schedule };
  }
  const lastRun = async () => (await world.finish(world.store.listJobs()))[0]!.lastRun;
  return { ...world, runs, deploy, lastRun };
}

describe('cron', () => {
  test('a new job waits for its time without requests, and then runs on one instance', async () => {
    const { runs, deploy, setWall, elapse } = await setUp();
    setWall('2027-07-01T00:59:45Z');
    const instances = ['a', 'b'].map((name) => deploy(name, '0 3 * * *'));
    await elapse(14_900);
    expect(instances[0]!.requests).toHaveLength(5);
    expect(instances[0]!.metricsText()).not.toContain('last_success_seconds{');
    await elapse(1_000);
    const atMs = Date.parse('2027-07-01T01:00Z');
    expect(runs).toMatchObject([{ atMs, scheduledMs: atMs, tick: atMs / 1000, attempt: 1 }]);
    for (const { metricsText, logged } of instances) {
      expect(metricsText()).toContain(`dsys_kv_job_last_success_seconds{name="job"} ${atMs / 1000}\n`);
      expect([...logged('info'), ...logged('warn'), ...logged('error')]).toEqual([]);
    }
  });

  test.each<[EveryOptions, number[], number]>([
    [{}, [4], 1],
    [{ missedTicks: 'all' }, [2, 3, 4], 0],
    [{ missedTicks: 'all', maxLatenessMs: 25 * HOUR_MS }, [3, 4], 1],
    [{ maxLatenessMs: HOUR_MS - 1 }, [], 0],
  ])('after three nights of downtime, %j runs the ticks of the days %j', async (options, days, skips) => {
    const { runs, deploy, setWall, elapse } = await setUp();
    setWall('2027-07-01T12:00Z');
    const before = deploy('a', '0 3 * * *', succeed, options);
    await elapse(100);
    await before.crash();
    setWall('2027-07-04T02:00Z');
    const after = deploy('a', '0 3 * * *', succeed, options);
    await elapse(100);
    expect(runs.map(({ scheduledMs }) => new Date(scheduledMs).getUTCDate())).toEqual(days);
    expect(after.logged('info')).toHaveLength(skips);
  });

  test.each([24 * HOUR_MS, '0 2 * * *'])(
    'a change from the schedule %s does not count as a missed tick',
    async (old) => {
      const { runs, deploy, setWall, elapse } = await setUp();
      setWall('2027-06-30T23:59:59Z');
      const before = deploy('old', old);
      await elapse(1_100);
      await before.crash();
      setWall('2027-07-01T12:00Z');
      deploy('new', '0 3 * * *');
      await elapse(100);
      expect(runs.at(-1)).toMatchObject({ on: 'old' });
    },
  );

  test('an instance that started with a clock a year ahead runs once the clock is corrected', async () => {
    const { runs, store, deploy, setWall, elapse, finish, wallNow } = await setUp();
    setWall('2028-07-01T12:00Z');
    deploy('a', '0 3 * * *');
    await elapse(100);
    setWall('2027-07-01T00:59:49Z');
    await elapse(11_100);
    expect(runs).toHaveLength(1);
    const sinceMs = wallNow();
    deploy('b', '0 3 * * *');
    await elapse(100);
    expect(await finish(store.getJson('job/.schedule'))).toMatchObject({ sinceMs });
  });
});

test.each([
  [60_000, 0],
  [60_001, 1],
])('a claim that is %i ms ahead causes %i reports', async (startMs, reports) => {
  const { store, deploy, elapse, finish } = await setUp();
  await finish(store.putJson('job/last-tick', { version: 1, startMs }));
  const { errors } = deploy('a', HOUR_MS);
  await elapse(50);
  expect(errors).toHaveLength(reports);
});

describe('at least once', () => {
  test('a failing tick is retried with backoff and new tokens up to the limit, before any later tick', async () => {
    const { runs, deploy, elapse } = await setUp();
    const options = { maxAttempts: 4, retryDelayMs: 300, maxRetryDelayMs: 700 };
    const [a] = ['a', 'b'].map((name) => deploy(name, 1_000, ({ tick }) => tick === 0 && fail(), options));
    await elapse(1_950);
    expect(runs.map(({ tick, attempt, atMs }) => `${tick}.${attempt} at ${atMs}`)).toEqual([
      '0.1 at 0',
      '0.2 at 300',
      '0.3 at 900',
      '0.4 at 1600',
      '1.1 at 1600',
    ]);
    expect(runs.slice(1).every(({ token }, i) => token > runs[i]!.token)).toBe(true);
    expect(a!.logged('error')[0]).toMatchObject({
      message: 'job run failed',
      node: 'a',
      job: 'job',
      attempt: 1,
      token: runs[0]!.token,
      outcome: 'failed',
      error: 'no route',
      stack: expect.stringContaining('Error: no route'),
    });
    expect(a!.metricsText()).toContain('dsys_kv_job_runs_total{name="job",outcome="failed"} 2\n');
  });

  test.each([
    [3, 3, 2],
    [1, 3, 1],
    [3, 1, 1],
  ])(
    'if a run with maxAttempts %i crashes, an instance with %i reports it, and the tick has %i runs',
    async (first, second, count) => {
      const { runs, deploy, elapse, lastRun } = await setUp();
      const a = deploy('a', HOUR_MS, hang, { maxAttempts: first });
      await elapse(100);
      const b = deploy('b', HOUR_MS, succeed, { maxAttempts: second });
      expect(await lastRun()).toMatchObject({ instance: 'a', outcome: 'running' });
      await a.crash();
      await elapse(4_000);
      expect([runs.length, b.errors]).toMatchObject([count, [{ name: 'JobError', code: 'crashed' }]]);
      expect(await lastRun()).toMatchObject({ attempt: count, outcome: count === 1 ? 'crashed' : 'succeeded' });
    },
  );

  test('a run that returns early at a shutdown is retried by the next deployment', async () => {
    const { runs, deploy, elapse, finish, lastRun } = await setUp();
    const a = deploy('a', HOUR_MS, ({ signal }) => aborted(signal), RETRIED);
    await elapse(100);
    await finish(a.kv.close());
    expect([await lastRun(), a.errors]).toMatchObject([{ outcome: 'aborted', durationMs: 100 }, []]);
    deploy('b', HOUR_MS, succeed, RETRIED);
    await elapse(1_000);
    expect(runs).toMatchObject([{ on: 'a' }, { on: 'b', tick: 0, attempt: 2 }]);
  });

  test('a retry does not move back a claim that an older release made after the crash', async () => {
    const { runs, store, deploy, elapse, finish, setWall, lastRun } = await setUp();
    const a = deploy('a', HOUR_MS, hang, RETRIED);
    await elapse(100);
    await a.crash();
    const lock = await finish(store.lock('job'));
    expect(await lastRun()).toMatchObject({ outcome: 'crashed' });
    setWall(HOUR_MS);
    await finish(
      store.putJson('job/last-tick', { version: 1, startMs: HOUR_MS, token: lock.token }).then(lock.release),
    );
    deploy('b', HOUR_MS, succeed, RETRIED);
    await elapse(1_000);
    expect(runs.map(({ tick }) => tick)).toEqual([0, 0]);
  });

  test('a run that has lost its lock cannot overwrite the record of its successor', async () => {
    const { runs, store, deploy, elapse, finish, sleep, lastRun } = await setUp();
    const a = deploy('a', HOUR_MS, () => sleep(1_000), RETRIED);
    deploy('b', HOUR_MS, succeed, RETRIED);
    await elapse(100);
    await finish(store.delete(runs[0]!.guard.key!));
    await elapse(2_000);
    expect(await lastRun()).toMatchObject({ instance: 'b', attempt: 2, outcome: 'succeeded' });
    expect([runs.length, a.errors]).toMatchObject([2, [{ code: 'key-deleted' }]]);
  });
});

describe('unknown outcomes', () => {
  const FAULTS = {
    'applied without a response': [failAfter(UNKNOWN), []],
    'applied with the response "no space"': [failAfter(FULL), [FULL]],
    'refused by a full store': [failBefore(FULL), [FULL]],
    lost: [failBefore(UNKNOWN), []],
  } as const;

  describe.each(['running', 'succeeded'])('the record "%s"', (outcome) => {
    test.each(Object.entries(FAULTS))('is %s, and the tick runs once', async (_, [fault, errors]) => {
      const { runs, deploy, elapse, lastRun } = await setUp();
      const a = deploy('a', HOUR_MS, succeed, RETRIED);
      a.inject(puts(outcome), fault);
      await elapse(500);
      expect([runs, await lastRun(), a.errors]).toMatchObject([[{ attempt: 1 }], { outcome: 'succeeded' }, errors]);
    });
  });

  test('a claim that is applied just before its retry runs the tick that it claimed', async () => {
    const { runs, deploy, elapse, setWall } = await setUp();
    const a = deploy('a', HOUR_MS);
    a.inject(puts('running'), async (sendFirst) => {
      setWall(HOUR_MS);
      a.inject(puts('running'), (send) => sendFirst().then(send));
      throw UNKNOWN;
    });
    await elapse(500);
    expect([runs.map(({ tick }) => tick), a.errors]).toEqual([[0, 1], []]);
  });

  test('a crash is reported once, even if the first attempt to record it has a conflict', async () => {
    const { store, deploy, elapse } = await setUp();
    const a = deploy('a', HOUR_MS, hang, RETRIED);
    await elapse(50);
    await a.crash();
    const b = deploy('b', HOUR_MS, succeed, RETRIED);
    b.inject(puts('crashed'), (send) => store.updateJson('job/last-tick', (claim) => claim).then(send));
    await elapse(3_000);
    expect([b.errors, b.requests.filter(puts('running')).length]).toMatchObject([[{ code: 'crashed' }], 1]);
  });

  test('a claim whose response arrives after a shutdown is recorded as aborted, without a run', async () => {
    const { runs, deploy, elapse, lastRun } = await setUp();
    const a = deploy('a', HOUR_MS);
    a.inject(puts('running'), (send) => send().finally(() => void a.schedule.close()));
    await elapse(100);
    expect([runs, await lastRun()]).toMatchObject([[], { outcome: 'aborted' }]);
  });
});

describe('hung runs', () => {
  test('a run that outlasts three periods is reported, and again whenever its duration doubles', async () => {
    const { runs, deploy, elapse, sleep } = await setUp();
    const a = deploy('a', 4_000, ({ tick }) => tick === 0 && sleep(25_000), { ttlSeconds: 60 });
    await elapse(11_900);
    expect([a.errors, runs.length]).toEqual([[], 1]);
    await elapse(37_000);
    expect(a.errors).toMatchObject([{ code: 'overdue' }, { code: 'overdue' }]);
    expect(a.logged('error')).toMatchObject(
      [12_000, 24_000].map((durationMs) => ({ message: 'job run is overdue', durationMs })),
    );
  });

  test('at its timeout, a run is aborted, and keeps the lock until it has stopped', async () => {
    const { runs, deploy, elapse, sleep } = await setUp();
    const stopSlowly = ({ signal }: Run) =>
      aborted(signal)
        .then(() => sleep(1_500))
        .then(failBefore(Object.assign(new Error('aborted'), { name: 'AbortError' })));
    const a = deploy('a', HOUR_MS, stopSlowly, { ...RETRIED, runTimeoutMs: 500 });
    deploy('b', HOUR_MS, succeed, RETRIED);
    await elapse(2_500);
    expect(runs).toMatchObject([{ on: 'a' }, { on: 'b', atMs: 2_100 }]);
    expect([a.errors, a.logged('error')]).toMatchObject([[{ code: 'timed-out' }], [{ outcome: 'timed-out' }]]);
  });

  test('the lease of a run that ignores its timeout expires, and the instance takes part again', async () => {
    const { runs, deploy, elapse, lastRun } = await setUp();
    const a = deploy('a', 1_000, ({ tick }) => tick === 0 && hang(), { runTimeoutMs: 500 });
    await elapse(3_500);
    expect([runs.length, await lastRun()]).toMatchObject([1, { outcome: 'timed-out', durationMs: 2_500 }]);
    await elapse(2_000);
    expect([runs.at(-1), a.errors]).toMatchObject([{ tick: 5 }, [{ code: 'timed-out' }]]);
  });
});

describe('draining', () => {
  test.each(['kv', 'schedule'] as const)(
    '%s.close() lets a run finish with all recipes, and starts no other',
    async (target) => {
      const { runs, deploy, elapse, finish, sleep, wallNow, lastRun } = await setUp();
      const work = (): Promise<unknown> => sleep(5_000).then(() => a.kv.withLock('inner', () => a.kv.increment('n')));
      const a = deploy('a', 1_000, work, { drainMs: 20_000 });
      await elapse(100);
      await finish(a[target].close());
      expect([wallNow(), runs.length, await lastRun()]).toMatchObject([5_000, 1, { outcome: 'succeeded' }]);
    },
  );

  test.each([
    [undefined, 4_000, 7_000],
    [500, 500, 500],
  ])(
    'with drainTimeoutMs %s, a run is aborted after %i ms, and close returns after %i ms',
    async (drainTimeoutMs, abortMs, closeMs) => {
      const { runs, deploy, elapse, finish, wallNow } = await setUp();
      const a = deploy('a', HOUR_MS, hang, { drainMs: 4_000 });
      await elapse(0);
      const times = [aborted(runs[0]!.signal), a.kv.close({ drainTimeoutMs })].map((event) => event.then(wallNow));
      expect(() => a.kv.every('late', 1, succeed)).toThrow('closed');
      expect(await finish(Promise.all(times))).toEqual([abortMs, closeMs]);
    },
  );

  test.each([succeed, fail])('a job that waits for its next tick or retry does not delay close (%#)', async (work) => {
    const { deploy, elapse, lastRun } = await setUp();
    const a = deploy('a', HOUR_MS, work, { drainMs: 4_000, maxAttempts: 2 });
    await elapse(100);
    const closed = track(a.kv.close());
    await elapse(50);
    expect([closed.isSettled, await lastRun()]).toMatchObject([true, { attempt: 1 }]);
  });

  test.each([new Error('cleanup failed'), null, Object.create(null)])(
    'an error during a shutdown is reported (%#)',
    async (error) => {
      const { deploy, elapse, finish } = await setUp();
      const a = deploy('a', HOUR_MS, ({ signal }) => aborted(signal).then(failBefore(error)));
      await elapse(100);
      await finish(a.schedule.close());
      expect(a.errors).toEqual([error]);
    },
  );
});

describe('records', () => {
  /** Format version 1. Never change these samples. */
  const FROZEN = {
    '.dsys/claims/job': '{"version":1,"startMs":1000,"token":7}',
    'job/.last-run':
      '{"version":1,"instance":"a","token":7,"scheduledMs":1000,"attempt":1,"maxAttempts":1,"startedMs":1000,"durationMs":0,"outcome":"failed","error":"no route","lastSuccessMs":0}',
    'job/.schedule': '{"version":1,"schedule":"every 1000 ms","sinceMs":-1}',
    'job/last-tick': '{"version":1,"startMs":1000,"token":7}',
  };

  test('a job writes and reads format version 1', async () => {
    const { store, deploy, elapse, finish, lastRun } = await setUp();
    deploy('a', 1_000, ({ tick }) => tick === 1 && fail());
    await elapse(1_100);
    const { entries } = await finish(store.list({ prefix: '' }));
    expect(Object.fromEntries(entries.map((entry) => [entry.key, entry.text()]))).toEqual(FROZEN);
    expect({ version: 1, ...(await lastRun()) }).toEqual(JSON.parse(FROZEN['job/.last-run']));
  });

  test.each(['', 'null', '{"version":2,"startMs":0}', '{"version":1,"startMs":"0"}', '{"version":1,"startMs":9e15}'])(
    'the claim %j stops the job with an error, and is not overwritten',
    async (value) => {
      const { runs, store, deploy, elapse, finish } = await setUp();
      await finish(store.put('job/last-tick', value));
      const a = deploy('a', 1_000);
      await elapse(50);
      expect([runs, `${a.errors[0]}`]).toEqual([[], expect.stringContaining('does not hold a claim')]);
    },
  );

  test('listings include the jobs of older releases, and ignore damaged records and other keys', async () => {
    const { store, finish } = await setUp();
    const keys = {
      'new/.schedule': FROZEN['job/.schedule'],
      'old/last-tick': FROZEN['job/last-tick'],
      'old/.last-run': FROZEN['job/.last-run'].replace('"no route"', '5'),
      'last-tick': FROZEN['job/last-tick'],
      'other/last-tick': 'yesterday',
    };
    for (const [key, value] of Object.entries(keys)) await finish(store.put(key, value));
    expect(await finish(store.listJobs())).toEqual([
      { name: 'new', schedule: 'every 1000 ms', lastTickMs: null, lastRun: null },
      { name: 'old', schedule: null, lastTickMs: 1_000, lastRun: null },
    ]);
    expect(await finish(store.listLocks())).toEqual([]);
  });
});
