/** The recipes that run in the background, under faults and on virtual time. */
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { describe, expect, test, vi } from 'vitest';
import type { Run } from '../../src/api/index.ts';
import type { KvBackend } from '../../src/backend.ts';
import { Compacted, WatchStalled } from '../../src/errors.ts';
import { take } from '../iteration.ts';
import { pausable, skewedClock, track, virtualCluster } from '../virtual-cluster.ts';

function recorder() {
  const errors: unknown[] = [];
  const ticks: number[] = [];
  const options = { ttlSeconds: 3, onError: (error: unknown) => errors.push(error) };
  const job = ({ tick }: Run) => void ticks.push(tick);
  /** The ticks that ran, counted from the first. */
  const offsets = () => ticks.map((tick) => tick - ticks[0]!);
  return { errors, ticks, options, job, offsets };
}

/** Starts a cluster, and advances its time to the start of a second. */
async function aligned(...args: Parameters<typeof virtualCluster>) {
  const world = await virtualCluster(...args);
  await world.until(() => world.clock.now() % 1_000 === 0);
  const sleep = (ms: number) => new Promise<void>((resolve) => world.clock.wakeAfter(ms, resolve));
  return { ...world, sleep };
}

describe('every', () => {
  test('three instances with skewed clocks run each tick once', async () => {
    const { clock, client, elapse } = await aligned();
    const { errors, ticks, options, job, offsets } = recorder();
    const first = clock.now() / 1_000;
    for (const skewMs of [0, 0, 300]) client({}, skewedClock(clock, 1, skewMs)).every('job', 1_000, job, options);
    await elapse(4_500);
    expect([ticks[0], offsets(), errors]).toEqual([first, [0, 1, 2, 3, 4], []]);
  });

  test('ticks that pass during a long run are skipped, and the current one starts after it', async () => {
    const { a, b, elapse, sleep } = await aligned();
    const { ticks, options, offsets } = recorder();
    const job = ({ tick }: Run) => ticks.push(tick) === 1 && sleep(4_500);
    for (const kv of [a, b]) kv.every('job', 1_000, job, options);
    await elapse(6_500);
    expect(offsets()).toEqual([0, 4, 5, 6]);
  });

  test('ticks that pass during an outage are skipped, and the outage is reported', async () => {
    const { cluster, a, elapse } = await aligned({ timeoutMs: 1_000 });
    const { errors, options, job, offsets } = recorder();
    a.every('job', 1_000, job, options);
    await elapse(1_500);
    cluster.partition(a.id);
    await elapse(5_000);
    cluster.heal();
    await elapse(4_000);
    expect(offsets().slice(0, 2)).toEqual([0, 1]);
    expect(offsets()[2]).toBeGreaterThanOrEqual(6);
    expect(offsets().at(-1)).toBe(10);
    expect(errors[0]).toBeInstanceOf(NotApplied);
  });

  test('if an instance crashes during a run, another continues after the lease, without repeating the tick', async () => {
    const { cluster, a, b, finish, elapse } = await aligned();
    const { options, job, offsets } = recorder();
    a.every('job', 1_000, (run) => new Promise(() => job(run)), options);
    await elapse(100);
    b.every('job', 1_000, job, options);
    await finish(cluster.crash(a.id));
    await elapse(4_700);
    expect(offsets()).toEqual([0, 3, 4]);
  });

  test('a claim with an unknown outcome still runs its tick exactly once', async () => {
    const { a, client, elapse } = await aligned();
    const { errors, options, job, offsets } = recorder();
    let claims = 0;
    const execute: KvBackend['execute'] = async (request, call) => {
      const isClaim = request.type === 'txn' && request.failure[0]?.type === 'txn';
      // The first claim is applied, and the second is not.
      if (isClaim && ++claims === 2) throw new OutcomeUnknown('timeout', 'No response');
      const response = await a.backend.execute(request, call);
      if (isClaim && claims === 1) throw new OutcomeUnknown('timeout', 'No response');
      return response;
    };
    client({ execute }).every('job', 1_000, job, options);
    await elapse(2_500);
    expect([offsets(), errors, claims]).toEqual([[0, 1, 2], [], 4]);
  });

  test('a job that throws is reported and not repeated, even if onError throws too', async () => {
    const { a, elapse } = await aligned();
    const logged = vi.spyOn(console, 'error').mockImplementation(() => {});
    const { job, offsets } = recorder();
    const failing = (run: Run) => {
      job(run);
      throw new Error('failed');
    };
    a.every('job', 1_000, failing, { onError: (error) => Promise.reject(error) });
    await elapse(1_500);
    const calls = logged.mock.calls.length;
    logged.mockRestore();
    expect([offsets(), calls]).toEqual([[0, 1], 2]);
  });

  test('close aborts the running job, waits for it, and releases the lock', async () => {
    const { a, b, finish, elapse, sleep } = await aligned();
    const { errors, options } = recorder();
    let signal: AbortSignal | undefined;
    const job = (run: Run) => {
      signal = run.signal;
      return sleep(1_000);
    };
    const schedule = a.every('job', 60_000, job, options);
    await elapse(100);
    const closed = track(schedule.close());
    await elapse(100);
    expect([signal?.aborted, closed.isSettled, await finish(b.tryLock('job'))]).toEqual([true, false, null]);
    await elapse(1_000);
    expect([closed.isSettled, errors]).toEqual([true, []]);
    expect(await finish(b.tryLock('job'))).not.toBeNull();
  });

  test('a longer period continues from the claims of a shorter one', async () => {
    const { a, finish, elapse } = await aligned();
    const { ticks, options, job } = recorder();
    const fast = a.every('job', 100, () => {}, options);
    await elapse(250);
    await finish(fast.close());
    a.every('job', 1_000, job, options);
    await elapse(500);
    expect(ticks).toHaveLength(0);
    await elapse(500);
    expect(ticks).toHaveLength(1);
  });

  test('a daily job runs within 10 s after a system suspend that passed midnight', async () => {
    const { clock, a, elapse } = await aligned();
    const { ticks, options, job } = recorder();
    a.every('job', 86_400_000, job, options);
    await elapse(100);
    clock.suspend(86_400_000);
    await elapse(10_100);
    expect(ticks).toEqual([0, 1]);
  });

  test('a claim from the future is reported, and deleting it resumes the job', async () => {
    const { clock, a, client, finish, elapse } = await aligned();
    const { errors, ticks, options, job } = recorder();
    const wrong = client({}, skewedClock(clock, 1, 3_600_000)).every('job', 1_000, () => {}, options);
    await elapse(100);
    await finish(wrong.close());
    a.every('job', 1_000, job, options);
    await elapse(1_000);
    expect([ticks, `${errors[0]}`]).toEqual([[], expect.stringContaining('delete the key "job/last-tick"')]);
    await finish(a.delete('job/last-tick'));
    await elapse(1_000);
    expect(ticks).toHaveLength(1);
  });
});

describe('register and discover', () => {
  test.each(['partition', 'pause'])('an instance disappears during a %s, and returns after it', async (fault) => {
    const { clock, cluster, a, b, client, finish, until } = await virtualCluster({ timeoutMs: 1_000 });
    const { errors, options } = recorder();
    const process = pausable(clock, a.backend);
    await finish(client(process.changes, process.clock).register('s', 'a', '', options));
    const view = b.discover('s');
    await finish(view.ready);
    expect(view.current).toHaveLength(1);
    if (fault === 'pause') process.pause();
    else cluster.partition(a.id);
    await until(() => view.current.length === 0);
    process.resume();
    cluster.heal();
    await until(() => view.current.length === 1);
    expect(errors[0]).toMatchObject({ name: 'LeaseEnded', code: 'not-renewed' });
  });

  test('an instance does not disappear when the whole cluster recovers from an outage', async () => {
    const { cluster, a, b, finish, elapse } = await virtualCluster({ timeoutMs: 1_000 });
    await finish(a.register('s', 'a', '', { ...recorder().options, ttlSeconds: 5 }));
    const before = await finish(b.get('s/a'));
    cluster.partition(a.id);
    cluster.partition(b.id);
    await elapse(8_000);
    cluster.heal();
    await elapse(10_000);
    const after = await finish(b.get('s/a'));
    expect(after?.createRevision).toBe(before!.createRevision);
    expect(await finish(b.backend.listLeases())).toEqual([after!.lease]);
  });

  test('a signal stops a registration, whether it is still waiting or listed', async () => {
    const { cluster, a, b, finish, elapse } = await virtualCluster();
    const controller = new AbortController();
    const options = { ...recorder().options, ttlSeconds: 600, signal: controller.signal };
    await finish(b.register('s', 'b', '', options));
    cluster.partition(a.id);
    const waiting = track(a.register('s', 'a', '', options));
    controller.abort();
    await elapse(100);
    expect(waiting.error).toMatchObject({ name: 'NotApplied', code: 'aborted' });
    expect(await finish(b.count({ prefix: 's/' }))).toBe(0);
  });

  test.each([
    { error: new Compacted(0), reported: 0 },
    { error: new WatchStalled(1), reported: 0 },
    { error: new NotApplied('unavailable', 'unreachable'), reported: 2 },
  ])('discover and observe catch up after a watch fails with $error.name', async ({ error, reported }) => {
    const { a, b, client, finish, elapse } = await virtualCluster();
    const { errors, options } = recorder();
    const failures: (() => void)[] = [];
    const next = () => new Promise<null>((_, reject) => failures.push(() => reject(error)));
    const broken = { createdAt: 0, progress: 0, next, close() {} };
    const kv = client({ watch: async (...args) => (failures.length < 2 ? broken : a.backend.watch(...args)) });
    const old = await finish(b.register('s', 'old', ''));
    const instances = kv.discover('s', { onError: options.onError });
    const leader = kv.elect('e').observe({ onError: options.onError });
    await elapse(100);
    await finish(Promise.all([old.close(), b.register('s', 'new', ''), b.elect('e').campaign('b')]));
    for (const fail of failures) fail();
    await elapse(200);
    expect([instances.current.map(({ id }) => id), leader.current?.text()]).toEqual([['new'], 'b']);
    expect(errors).toHaveLength(reported);
  });

  test('a view has no value before it is ready, and closing it frees its watch', async () => {
    const { a, finish } = await virtualCluster();
    const watches = a.backend.status().watches;
    const view = a.discover('s');
    expect(() => view.current).toThrow('Await its `ready` promise');
    expect(await finish(take(view, 1))).toEqual([[]]);
    view.close();
    await finish(a.put('round-trip', ''));
    expect(a.backend.status().watches).toBe(watches);
  });
});
