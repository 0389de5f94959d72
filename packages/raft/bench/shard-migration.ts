/**
 * Measures how long calls wait while two shards migrate. Three processes each run a member of both shards, with loopback
 * TCP and `fdatasync`. One closed-loop caller per kind of call runs first without a migration, and then across one.
 */
import { deepStrictEqual } from 'node:assert';
import type { ChildProcess } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { Bench } from '@dsys/bench-kit';
import { connectSharded } from '@dsys/raft/shards';
import { forkMembers, freeAddresses } from './member-processes.ts';
import { shardedBank } from './shards-services.ts';

const bench = new Bench('raft-shard-migration', { from: import.meta.url });
const KEYS_PER_SHARD = bench.isQuick ? 1_000 : 100_000;
const KEYS_PER_CALL = 100;
const shards = [await freeAddresses(), await freeAddresses()];
const cluster = await forkMembers(new URL('shard-migration-process.ts', import.meta.url), shards);

function request(child: ChildProcess, message: 'deploy' | 'activate' | 'report'): Promise<unknown> {
  child.send(message);
  return cluster.replyOf(child);
}

/** Returns the mean processor time of the members' processes so far, in milliseconds. */
async function processorMs(): Promise<number> {
  const times = (await Promise.all(cluster.processes.map((child) => request(child, 'report')))) as number[];
  return times.reduce((sum, ms) => sum + ms) / times.length;
}

/** Returns the highest latency of each call until a second after `work`, in milliseconds. */
async function slowestDuring(calls: readonly (() => Promise<unknown>)[], work: Promise<unknown>): Promise<number[]> {
  let isRunning = true;
  const callers = calls.map(async (call) => {
    let slowestMs = 0;
    while (isRunning) {
      const startMs = performance.now();
      await call();
      slowestMs = Math.max(slowestMs, performance.now() - startMs);
      await setTimeout(10);
    }
    return Math.round(slowestMs);
  });
  await work;
  await setTimeout(1_000);
  isRunning = false;
  return Promise.all(callers);
}

try {
  await Promise.all(cluster.processes.map(cluster.replyOf));
  const db = await connectSharded(shardedBank, { name: 'bench', shards, timeoutMs: 60_000 });
  const candidates = Array.from({ length: 3 * KEYS_PER_SHARD }, (_, i) => `account-${i}`);
  const keysOf = (shard: number) => candidates.filter((key) => db.shardOf(key) === shard).slice(0, KEYS_PER_SHARD);
  const [low, high] = [keysOf(0), keysOf(1)];
  const loading: Promise<unknown>[] = [];
  for (let at = 0; at < KEYS_PER_SHARD; at += KEYS_PER_CALL) {
    for (const keys of [low, high]) loading.push(db.at(...keys.slice(at, at + KEYS_PER_CALL)).depositToAll(1));
    if (loading.length >= 20) await Promise.all(loading.splice(0));
  }
  await Promise.all(loading);
  for (const child of cluster.processes) await request(child, 'deploy');

  const calls = {
    'write on shard 0': () => db.at(low[0]!).deposit(1),
    'write on shard 1': () => db.at(high[0]!).deposit(1),
    'write on both shards': () => db.at(low[1]!, high[1]!).transfer(1),
  };
  const before = await slowestDuring(Object.values(calls), setTimeout(1_000));
  const startMs = await processorMs();
  const migrated = request(cluster.processes[0]!, 'activate').then(processorMs);
  const during = await slowestDuring(Object.values(calls), migrated);
  for (const { keys, stateVersion } of await db.status()) deepStrictEqual([keys, stateVersion], [KEYS_PER_SHARD, 2]);
  bench.table(
    `longest wait, with ${KEYS_PER_SHARD} keys on each of two shards`,
    Object.keys(calls).map((call, i) => ({ call, 'before, ms': before[i]!, 'during the migration, ms': during[i]! })),
  );
  bench.table('processor time of the migration', [{ 'per process, ms': Math.round((await migrated) - startMs) }]);
  bench.end();
  await db.close();
} finally {
  await cluster.close();
}
