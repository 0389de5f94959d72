/** One member of a benchmark's cluster. It runs the jobs that `members.ts` sends. */
import { once } from 'node:events';
import { PerformanceObserver } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { cron, openKv } from '@dsys/kv';
import { distribute, type Group } from '@dsys/kv/distribute';

const [id, dir, json] = process.argv.slice(2) as [string, string, string];
const { members, options } = JSON.parse(json) as { members: Record<string, string>; options: object };
const kv = await openKv({ name: 'bench', id, dir, members, log: () => undefined, ...options });
const value = new Uint8Array(256).fill(7);

let longestGcMs = 0;
new PerformanceObserver((list) => {
  for (const { duration } of list.getEntries()) longestGcMs = Math.max(longestGcMs, duration);
}).observe({ entryTypes: ['gc'] });

/** Runs `count` calls, with up to `callers` in flight. */
async function repeat(count: number, callers: number, call: (i: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const caller = async (): Promise<void> => {
    while (next < count) await call(next++);
  };
  await Promise.all(Array.from({ length: callers }, caller));
}

const randomKey = (): string => `k${1_000_000 + Math.floor(Math.random() * 10_000)}`;
let probe: Promise<number> | null = null;

const transactionsSent = (): number =>
  Number(/^dsys_kv_call_duration_seconds_count\{.*method="txn".* (\d+)$/m.exec(kv.metricsText())?.[1] ?? 0);

async function incrementInLoop(): Promise<void> {
  for (let isDone = false; !isDone;) {
    const entry = await kv.get('counter');
    isDone = await kv.compareAndSet('counter', entry, String((entry?.json<number>() ?? 0) + 1));
  }
}

const tickRuns = { jobs: [] as number[], errors: 0, lastMs: 0 };

let group: Group | undefined;
let groupLoad = 0;
/** The times at which the work on items started and ended, on a clock that all processes share. */
const groupEvents = { starts: [] as [string, number][], stops: [] as [string, number][] };
const sharedNowMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** Keeps one call per caller in flight. Returns the latencies in ms. */
async function closedLoop(call: () => Promise<unknown>, callers: number, seconds: number): Promise<number[]> {
  const took: number[] = [];
  const begin = performance.now();
  const caller = async (): Promise<void> => {
    for (let since = begin; since < begin + seconds * 1_000;) {
      await call();
      const now = performance.now();
      took.push(now - since);
      since = now;
    }
  };
  await Promise.all(Array.from({ length: callers }, caller));
  return took;
}

/** Starts a call at each arrival. Returns the latencies in ms, which include the wait for this event loop. */
async function openLoop(call: () => Promise<unknown>, rate: number, seconds: number): Promise<number[]> {
  const took: Promise<number>[] = [];
  const url = new URL('arrivals-thread.mjs', import.meta.url);
  const arrivals = new Worker(url, { workerData: { rate, seconds }, execArgv: [] });
  arrivals.on('message', (sinceNs: bigint) => took.push(call().then(() => sharedNowMs() - Number(sinceNs) / 1e6)));
  await once(arrivals, 'exit');
  return Promise.all(took);
}

const jobs = {
  /** The same loads as those of etcd's Go client in `tests/kits/bench-kit`. A `rate` of 0 selects the closed loop. */
  async load(what: 'put' | 'get', callers: number, seconds: number, rate = 0) {
    const call = (): Promise<unknown> => (what === 'put' ? kv.put(randomKey(), value) : kv.get(randomKey()));
    const begin = performance.now();
    const took = await (rate > 0 ? openLoop(call, rate, seconds) : closedLoop(call, callers, seconds));
    const perSecond = took.length / ((performance.now() - begin) / 1_000);
    const sorted = Float64Array.from(took).sort();
    const at = (share: number): number => sorted[Math.floor((took.length - 1) * share)]!;
    return { requests: took.length, perSecond, p50Ms: at(0.5), p99Ms: at(0.99) };
  },

  /** Each caller increments one shared key once, and then again until the time has passed. */
  async count(how: 'increment' | 'loop', callers: number, seconds: number) {
    const before = transactionsSent();
    const end = performance.now() + seconds * 1_000;
    let [calls, slowestMs] = [0, 0];
    await repeat(callers, callers, async () => {
      do {
        const since = performance.now();
        await (how === 'increment' ? kv.increment('counter') : incrementInLoop());
        slowestMs = Math.max(slowestMs, performance.now() - since);
        calls++;
      } while (performance.now() < end);
    });
    return { calls, slowestMs, transactions: transactionsSent() - before, sum: Number(await kv.getText('counter')) };
  },

  /** Writes distinct keys in a scattered order. */
  fill: (count: number, ttlSeconds?: number) =>
    repeat(count, 256, (i) => kv.put(`user/${Math.imul(i, 0x9e3779b1) >>> 0}`, value, { ttlSeconds })),
  overwrite: (count: number) => repeat(count, 512, () => kv.put(randomKey(), value)),
  deleteAll: async () => void (await kv.delete({ prefix: 'user/' })),
  compact: () => kv.compact(kv.backend.revision),

  async snapshot() {
    await kv.put('probe', value);
    const { appliedIndex } = kv.node.status();
    while (kv.node.status().snapshotIndex < appliedIndex) {
      kv.node.takeSnapshot();
      await sleep(100);
    }
  },

  /** Grants leases with one key each. A change of leader restarts all timers, so they then expire together. */
  grant: (count: number, ttlSeconds: number) =>
    repeat(count, 256, async (i) =>
      kv.put(`leased/${i}`, value, { lease: (await kv.backend.grantLease(ttlSeconds, 0n)).id }),
    ),
  transfer: async (to: string) => void (await kv.node.transferLeadership(to)),
  async untilExpired() {
    while (kv.backend.status().leases > 0) await sleep(20);
  },

  /** Starts empty jobs that share an expression. */
  async schedule(count: number, expression: string) {
    for (let i = 0; i < count; i++) {
      const job = (): void => {
        tickRuns.jobs.push(i);
        tickRuns.lastMs = Date.now();
      };
      cron(kv, `job-${i}`, expression, job, { onError: () => tickRuns.errors++ });
    }
  },
  tickRuns: async () => tickRuns,

  async joinGroup(count: number) {
    const items = Array.from({ length: count }, (_, i) => `room-${i}`);
    group = await distribute(
      kv,
      'rooms',
      { id, items, onError: (error) => console.error(String(error)) },
      async ({ item, stopped }) => {
        groupLoad++;
        groupEvents.starts.push([item, sharedNowMs()]);
        await stopped;
        groupEvents.stops.push([item, sharedNowMs()]);
        groupLoad--;
      },
    );
  },
  leaveGroup: () => group!.close(),
  groupLoad: async () => groupLoad,
  /** Returns the events since the last call. */
  groupEvents: async () => ({ starts: groupEvents.starts.splice(0), stops: groupEvents.stops.splice(0) }),
  holdLocks: (count: number) => repeat(count, 64, (i) => kv.lock(`lock-${i}`)),

  /** Starts to put one key every millisecond. */
  async startProbe() {
    const run = async (): Promise<number> => {
      let longestMs = 0;
      do {
        const since = performance.now();
        await kv.put('probe', value);
        longestMs = Math.max(longestMs, performance.now() - since);
        await sleep(1);
      } while (probe !== null);
      return longestMs;
    };
    probe = run();
  },
  /** Returns the longest latency of those puts. */
  stopProbe() {
    const running = probe!;
    probe = null;
    return running;
  },

  /** Also resets the longest pause of the garbage collector. */
  async status() {
    const { user, system } = process.cpuUsage();
    const { term, role } = kv.node.status();
    const status = {
      ...kv.backend.status(),
      term,
      role,
      cpuUs: user + system,
      rss: process.memoryUsage.rss(),
      longestGcMs,
    };
    longestGcMs = 0;
    return status;
  },
};

export type Jobs = typeof jobs;

process.on('message', async ([name, ...args]: [keyof Jobs, ...unknown[]]) => {
  process.send!({ result: await (jobs[name] as (...args: unknown[]) => Promise<unknown>)(...args) });
});
process.on('disconnect', () => process.exit(0));
process.send!({});
