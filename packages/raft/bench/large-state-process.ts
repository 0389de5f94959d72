/** One member of `large-state.ts`. It runs the jobs that the parent sends, and measures its own event loop and memory. */
import { existsSync, readFileSync } from 'node:fs';
import { PerformanceObserver } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { replicate } from '@dsys/raft/service';
import { addOrders, type Orders, orderOf } from './large-state-orders.ts';
import { CALLS_PER_SECOND, Traffic } from './large-state-traffic.ts';

const [id, dir, members, checkIntervalMs] = process.argv.slice(2) as [string, string, string, string];

function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** The main thread's processor time on Linux, so that other load does not count. Elsewhere, the wall time. */
const SCHEDSTAT = '/proc/thread-self/schedstat';
const threadMs = existsSync(SCHEDSTAT)
  ? () => Number.parseInt(readFileSync(SCHEDSTAT, 'utf8'), 10) / 1e6
  : () => performance.now();

function memory() {
  const { heapUsed, arrayBuffers, rss } = process.memoryUsage();
  return { heap: heapUsed + arrayBuffers, rss };
}

const collections: { readonly startTime: number; readonly duration: number }[] = [];
new PerformanceObserver((list) => {
  for (const { startTime, duration } of list.getEntries()) collections.push({ startTime, duration });
}).observe({ entryTypes: ['gc'] });

let turns: { readonly from: number; readonly to: number; readonly ms: number }[] = [];
let peak = memory();
let last = { at: performance.now(), ms: threadMs() };
setInterval(() => {
  const now = { at: performance.now(), ms: threadMs() };
  const turn = { from: last.at, to: now.at, ms: now.ms - last.ms };
  last = now;
  if (turn.ms < 2) return;
  turns.push(turn);
  const { heap, rss } = memory();
  peak = { heap: Math.max(peak.heap, heap), rss: Math.max(peak.rss, rss) };
}, 4);

const checksMs: number[] = [];
await sleep(10);
turns = []; // Loading the modules is not the member's work.
const startedAt = performance.now();
const db = await replicate({
  name: 'bench',
  id,
  dir,
  members: JSON.parse(members) as Record<string, string>,
  checkIntervalMs: Number(checkIntervalMs),
  timeoutMs: 600_000,
  log(_level: string, message: string, fields: Readonly<Record<string, unknown>>) {
    if (message === 'checked the state') checksMs.push(fields['tookMs'] as number);
    if (message === 'lost the leader')
      console.log(`${id} lost the leader after ${Math.round(process.uptime())} s: ${fields['reason']}`);
  },
  state: new Map() as Orders,
  commands: {
    add(orders, count: number) {
      addOrders(orders, count, this.now);
    },
    pay: (orders, n: number) => ++orders.get(`order-${n}`)!.cents,
    replace(orders, n: number) {
      orders.delete(`order-${n}`);
      orders.set(`order-${n}`, orderOf(n, this.now));
    },
  },
  queries: { cents: (orders, n: number) => orders.get(`order-${n}`)!.cents },
});
const startMs = performance.now() - startedAt;

async function timed(work: () => Promise<unknown>) {
  const [wall, cpu] = [performance.now(), processCpuMs()];
  await work();
  return { wallMs: performance.now() - wall, cpuMs: processCpuMs() - cpu };
}

const gcMsBetween = (from: number, to: number): number =>
  collections.reduce((sum, { startTime, duration }) => (startTime >= from && startTime < to ? sum + duration : sum), 0);

/** It skips the turns that cannot be the longest, so that it does not block the event loop itself. */
function longestOwnTurnMs(): number {
  let longest = 0;
  for (const { from, to, ms } of turns) if (ms > longest) longest = Math.max(longest, ms - gcMsBetween(from, to));
  return longest;
}

/** Of ten calls, eight change a record, one replaces a record in the `Map`, and one is a linearizable query. */
function callOneOf(records: number, count: number): Promise<unknown> {
  const n = Math.floor(Math.random() * records);
  if (count % 10 === 0) return db.call.replace(n);
  return count % 10 === 5 ? db.query.cents(n) : db.call.pay(n);
}

let traffic: Traffic | undefined;

const jobs = {
  startTraffic(records: number) {
    traffic = new Traffic(CALLS_PER_SECOND, (count) => callOneOf(records, count));
  },
  slowestCall: () => traffic!.takeSlowestMs(),
  checkState: () => db.checkState(),
  async close() {
    await traffic?.stop();
    await db.close();
  },
  add: (count: number) => db.call.add(count),
  snapshot: () => timed(() => db.snapshot()),
  /** Returns the duration of the next check. */
  async check() {
    for (const end = performance.now() + 120_000; checksMs.length === 0; await sleep(20))
      if (performance.now() > end) throw new Error('no check was logged; use more records');
    return checksMs.shift()!;
  },
  /** Starts the measurement, and returns the memory at rest. */
  async reset() {
    globalThis.gc!();
    await sleep(1_000);
    turns = [];
    peak = memory();
    return peak;
  },
  report: async () => ({
    size: await db.read((state) => state.size),
    term: db.node.status().term,
    leader: db.leader,
    hasDiverged: db.health().warnings.some(({ code }) => code === 'diverged'),
    startMs,
    peak,
    turnMs: turns.reduce((max, { ms }) => Math.max(max, ms), 0),
    ownTurnMs: longestOwnTurnMs(),
  }),
};
export type Jobs = typeof jobs;

process.on('message', async ([name, count]: [keyof Jobs, number]) => process.send!((await jobs[name](count)) ?? null));
process.on('disconnect', () => process.exit(0));
process.send!('ready');
