/** Three members on virtual time, for the timing rules of leases and recipes. */
import { type Clock, ManualClock } from '@dsys/core/driver';
import { onTestFinished } from 'vitest';
import { Kv } from '../src/api/index.ts';
import type { KvBackend } from '../src/backend.ts';
import { type TestKvClusterOptions, testKvCluster } from '../src/testing/index.ts';
import { borrow } from './backends.ts';

const STEP_MS = 50;
const MAX_WAIT_MS = 120_000;

export interface Outcome<T> {
  value?: T;
  error?: unknown;
  isSettled: boolean;
}

/** Records how a promise ends. */
export function track<T>(promise: Promise<T>): Outcome<T> {
  const outcome: Outcome<T> = { isSettled: false };
  promise.then(
    (value) => Object.assign(outcome, { value, isSettled: true }),
    (error) => Object.assign(outcome, { error, isSettled: true }),
  );
  return outcome;
}

/** Returns the functions that advance a clock. */
export function virtualTime(clock: ManualClock) {
  async function until(isDone: () => boolean) {
    const endMs = clock.now() + MAX_WAIT_MS;
    for (await clock.settle(); !isDone(); await clock.settle()) {
      if (clock.now() > endMs) throw new Error(`Still waiting after ${MAX_WAIT_MS} ms of virtual time: ${isDone}`);
      clock.advance(STEP_MS);
    }
  }
  /** Advances time until a promise settles. */
  async function finish<T>(promise: Promise<T>) {
    const outcome = track(promise);
    await until(() => outcome.isSettled);
    return promise;
  }
  function elapse(ms: number) {
    const endMs = clock.now() + ms;
    return until(() => clock.now() >= endMs);
  }
  return { until, finish, elapse };
}

export async function virtualCluster(options: TestKvClusterOptions = {}, start = testKvCluster) {
  const clock = new ManualClock();
  const { until, finish, elapse } = virtualTime(clock);
  const cluster = await finish(start({ clock, ...options }));
  const members = ['n1', 'n2', 'n3'].map((id) => cluster.member(id));
  onTestFinished(async () => {
    await finish(Promise.allSettled([...members.map((each) => each.close({ drainTimeoutMs: 0 })), cluster.close()]));
  });
  await finish(cluster.member('n1').put('started', ''));
  const leader = cluster.member(cluster.member('n1').leader!);
  const [a, b] = members.filter((member) => member !== leader);

  /** Returns a client of follower `a` with its own clock, and with some methods of the backend replaced. */
  function client(changes: Partial<KvBackend> = {}, ownClock: Clock = clock) {
    const kv = new Kv(borrow(a!.backend, changes), ownClock);
    onTestFinished(() => finish(kv.close({ drainTimeoutMs: 0 })));
    return kv;
  }
  return { clock, cluster, leader, a: a!, b: b!, client, until, finish, elapse };
}

/** Returns a clock that runs at a multiple of another clock's rate, and whose wall time has an offset. */
export const skewedClock = (clock: ManualClock, rate: number, wallOffsetMs = 0): Clock => ({
  now: () => clock.now() * rate,
  wallNow: () => clock.wallNow() + wallOffsetMs,
  wakeAfter: (delayMs, wake) => clock.wakeAfter(delayMs / rate, wake),
  nextTurn: (turn) => clock.nextTurn(turn),
});

/** A process that can be paused like with SIGSTOP: its timers and responses wait until it resumes. */
export function pausable(clock: ManualClock, backend: KvBackend) {
  let waiting: (() => void)[] | null = null;
  const whenRunning = (run: () => void) => void (waiting === null ? run() : waiting.push(run));
  const deliver = <T>(promise: Promise<T>) => promise.finally(() => new Promise<void>(whenRunning));
  const changes: Partial<KvBackend> = {
    execute: (request, options) => deliver(backend.execute(request, options)),
    renewLease: (...args) => deliver(backend.renewLease(...args)),
    async watch(...args) {
      const stream = await backend.watch(...args);
      return { createdAt: 0, progress: 0, next: () => deliver(stream.next()), close: () => stream.close() };
    },
  };
  const ownClock: Clock = {
    ...skewedClock(clock, 1),
    wakeAfter: (delayMs, wake) => clock.wakeAfter(delayMs, () => whenRunning(wake)),
  };
  return {
    changes,
    clock: ownClock,
    pause: () => void (waiting = []),
    resume() {
      const callbacks = waiting ?? [];
      waiting = null;
      for (const run of callbacks) run();
    },
  };
}
