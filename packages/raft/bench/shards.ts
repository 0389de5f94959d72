/**
 * Measures what `connectSharded()` costs over `connect()`. Three processes each run a member of a plain service and of
 * two shards, with loopback TCP and `fdatasync`. Closed-loop callers in this process update accounts.
 */
import { Bench, type Contender, median, quantile, ratioSpread, spread } from '@dsys/bench-kit';
import { connect } from '@dsys/raft/service';
import { connectSharded } from '@dsys/raft/shards';
import { forkMembers, freeAddresses } from './member-processes.ts';
import { plainBank, shardedBank } from './shards-services.ts';

/** Makes the call with a given sequence number. */
type Call = (n: number) => Promise<unknown>;

const CALLERS = 64;
const CALLS_PER_ROUND = 1_280;
const bench = new Bench('raft-shards', { from: import.meta.url });
const members = await freeAddresses();
const shards = [await freeAddresses(), await freeAddresses()];
const cluster = await forkMembers(new URL('shards-process.ts', import.meta.url), [members, ...shards]);

const pick = (keys: readonly string[], n: number): string => keys[n % keys.length]!;

/** Returns the latencies of each caller, in milliseconds. */
function load(call: Call, callers: number, calls: number): Promise<number[][]> {
  let next = 0;
  async function caller(): Promise<number[]> {
    const latenciesMs: number[] = [];
    while (next < calls) {
      const startMs = performance.now();
      await call(next++);
      latenciesMs.push(performance.now() - startMs);
    }
    return latenciesMs;
  }
  return Promise.all(Array.from({ length: callers }, caller));
}

async function logLength(): Promise<number> {
  const leader = cluster.processes[0]!;
  leader.send('log length');
  return (await cluster.replyOf(leader)) as number;
}

async function entriesPerCall(call: Call, callers: number, calls: number): Promise<string> {
  const before = await logLength();
  await load(call, callers, calls);
  return (((await logLength()) - before) / calls).toFixed(3);
}

async function countEntries(title: string, calls: Readonly<Record<string, Call>>): Promise<void> {
  if (bench.skips(title)) return;
  const rows = [];
  for (const [name, call] of Object.entries(calls)) {
    const concurrent = await entriesPerCall(call, CALLERS, CALLS_PER_ROUND);
    rows.push({ call: name, 'one caller': await entriesPerCall(call, 1, 100), '64 callers': concurrent });
  }
  bench.table(title, rows);
}

async function compareLatency(title: string, calls: Readonly<Record<string, Call>>): Promise<void> {
  if (bench.skips(title)) return;
  const sides = Object.entries(calls).map(([name, call]) => ({ name, call, roundsMs: [] as number[] }));
  if (!bench.isQuick) for (const { call } of sides) await load(call, 16, 3_000); // Warm-up.
  for (let round = 0; round < (bench.isQuick ? 2 : 21); round++)
    for (const { call, roundsMs } of sides) roundsMs.push(median((await load(call, 1, 20)).flat()));
  const last = sides.at(-1)!;
  const rows = sides.map(({ name, roundsMs }) => ({
    call: name,
    ms: spread(roundsMs),
    [`${last.name} / this call`]: ratioSpread(last.roundsMs, roundsMs),
  }));
  bench.table(title, rows);
}

async function measureFairness(title: string, call: Call): Promise<void> {
  if (bench.skips(title)) return;
  const startMs = performance.now();
  const callers = await load(call, CALLERS, bench.isQuick ? 2 * CALLERS : CALLS_PER_ROUND);
  const latenciesMs = callers.flat();
  bench.table(title, [
    {
      'calls/s': Math.round((1_000 * latenciesMs.length) / (performance.now() - startMs)),
      'calls per caller': spread(callers.map(({ length }) => length)),
      'median, ms': Math.round(median(latenciesMs)),
      'slowest, ms': Math.round(quantile(latenciesMs, 1)),
    },
  ]);
}

try {
  await Promise.all(cluster.processes.map(cluster.replyOf));
  // A client that picked a follower would have one more round trip than the others.
  const leaderOf = ({ n1 }: Record<string, string>) => ({ n1: n1! });
  const plain = await connect({ name: 'bench', members: leaderOf(members), definition: plainBank });
  const db = await connectSharded(shardedBank, { name: 'bench', shards: shards.map(leaderOf) });
  const keys = Array.from({ length: 1_000 }, (_, i) => `account-${i}`);
  const keysOf = (shard: number) => keys.filter((key) => db.shardOf(key) === shard);
  const [low, high] = [keysOf(0), keysOf(1)];
  const deposits = {
    'one key, all on one shard': (n) => db.at(pick(low, n)).deposit(1),
    'one key, on either shard': (n) => db.at(pick(keys, n)).deposit(1),
    'connect()': (n) => plain.call.deposit(pick(low, n), 1),
  } satisfies Record<string, Call>;
  const transfer: Call = (n) => db.at(pick(low, n), pick(high, n)).transfer(1);

  await bench.compare({
    title: 'throughput of 64 callers',
    unit: 'calls',
    operations: CALLS_PER_ROUND,
    rounds: 25,
    mostSeconds: 100,
    warmup: 15,
    contenders: Object.entries(deposits).map(
      ([name, call]): Contender => ({ name, run: () => load(call, CALLERS, CALLS_PER_ROUND) }),
    ),
    baseline: 'connect()',
    atLeast: 0.8,
  });
  const calls = { ...deposits, 'two shards': transfer };
  await countEntries('log entries per call', calls);
  await compareLatency('median latency of one caller', calls);

  // The transfers cycle through all 90 ordered pairs of five keys on each shard.
  const hot = [...low.slice(0, 5), ...high.slice(0, 5)];
  await measureFairness('64 callers on ten hot keys', (n) =>
    db.at(pick(hot, n), pick(hot, n + 1 + (n % 9))).transfer(1),
  );
  bench.end();
  await Promise.all([plain.close(), db.close()]);
} finally {
  await cluster.close();
}
