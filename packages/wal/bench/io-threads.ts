/** Compares a log on its I/O threads with a log in libuv's thread pool, in an idle and in a busy application. */
import { pbkdf2 } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Bench, median, quantile } from '@dsys/bench-kit';
import { libuvPool } from '../src/file/file-call.ts';
import { ioThreads } from '../src/file/io-scheduler.ts';
import type { FileLog } from '../src/file/log.ts';
import { thisMachine } from '../src/file/machine.ts';
import { filesOn } from '../src/file/node-files.ts';
import { openLogOn } from '../src/file/open.ts';

const HASHES = 16;
const FLUSHES = 100;
const POOL = "libuv's pool";

export async function compareIoThreads(bench: Bench, folder: string, record: Uint8Array): Promise<void> {
  // Both sides write the same log, so that the placement of its files on the disk favours neither.
  let runner = ioThreads;
  const files = filesOn({ sharesThreadPool: false, run: (call, done) => runner.run(call, done) });
  const log = await openLogOn({ ...thisMachine, files }, join(folder, 'threads'), {});
  const sides = [
    { name: 'I/O threads', prepare: () => (runner = ioThreads) },
    { name: POOL, prepare: () => (runner = libuvPool) },
  ];
  for (const [callers, atLeast] of [
    [1, 0.9],
    [64, 0.97],
  ] as const)
    await bench.compare({
      title: `I/O threads: appends of ${record.length} B, ${callers} at a time`,
      unit: 'records',
      operations: callers * FLUSHES,
      warmup: 1,
      rounds: 5,
      minRoundSeconds: 1.5,
      contenders: sides.map((side) => ({ ...side, run: () => appendConcurrently(log, record, callers) })),
      baseline: POOL,
      atLeast,
    });

  const title = `I/O threads: a flush while the application hashes ${HASHES} passwords`;
  if (!bench.skips(title)) {
    const series = sides.map((side) => ({ ...side, idle: [] as number[], busy: [] as number[] }));
    for (let round = 0; round < (bench.isQuick ? 1 : 3); round++)
      for (const { prepare, idle, busy } of series) {
        prepare();
        idle.push(...(await timeFlushes(log, record)));
        busy.push(...(await whileHashing(() => timeFlushes(log, record))));
      }
    const rows = series.map(({ name, idle, busy }) => ({
      log: name,
      'idle p50, ms': median(idle).toFixed(2),
      'busy p50, ms': median(busy).toFixed(2),
      'busy p99, ms': quantile(busy, 0.99).toFixed(2),
      'busy ÷ idle': `${(median(busy) / median(idle)).toFixed(2)} x`,
    }));
    bench.table(title, rows);
  }
  await log.close();
}

async function appendConcurrently(log: FileLog, record: Uint8Array, callers: number): Promise<void> {
  const caller = async (): Promise<void> => {
    for (let i = 0; i < FLUSHES; i++) await log.append([record]);
  };
  await Promise.all(Array.from({ length: callers }, caller));
  // As in a running node, segments are recycled.
  await log.compact(log.status().nextPosition, [record]);
}

/** Returns the durations in milliseconds of consecutive flushes, for a quarter of a second. */
async function timeFlushes(log: FileLog, record: Uint8Array): Promise<number[]> {
  const durations: number[] = [];
  const end = performance.now() + 250;
  for (let began = performance.now(); began < end; began = performance.now()) {
    await log.append([record]);
    durations.push(performance.now() - began);
  }
  return durations;
}

async function whileHashing<T>(measure: () => Promise<T>): Promise<T> {
  let isMeasuring = true;
  const hashers = Array.from({ length: HASHES }, async () => {
    while (isMeasuring) await promisify(pbkdf2)('password', 'salt', 100_000, 32, 'sha256');
  });
  const result = await measure();
  isMeasuring = false;
  await Promise.all(hashers);
  return result;
}
