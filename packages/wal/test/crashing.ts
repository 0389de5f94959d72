/** Shared helpers of the crash tests. */
import { expect } from 'vitest';
import type { FileLog } from '../src/file/log.ts';
import { openLogOn } from '../src/file/open.ts';
import { CrashFiles, TestMachine } from './crash-files.ts';

const FOLDER = '/log';
export const SEGMENT = '/log/0000000000000001.wal';

export const record = (n: number, bytes = 20): Uint8Array =>
  Uint8Array.from({ length: bytes }, (_, i) => (n * 31 + i * 7) & 0xff);
export const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Fires all timers `count` times, and lets their work finish. */
export async function tick(machine: TestMachine, count = 1): Promise<void> {
  for (let i = 0; i < count; i++) {
    await turn();
    machine.fire();
    await turn();
  }
}

export function open(files: CrashFiles, machine = new TestMachine(files)): Promise<FileLog> {
  return openLogOn(machine, FOLDER, { segmentBytes: 16384 });
}

export interface Contents {
  readonly records: Map<number, string>;
  readonly damage: string | null;
  readonly torn: number | null;
  readonly log: FileLog;
}

/** Opens the log after a crash and reads all records. */
export async function reopen(files: CrashFiles): Promise<Contents> {
  const log = await open(files);
  const records = new Map<number, string>();
  let damage: string | null = null;
  try {
    for await (const { position, bytes } of log.load()) records.set(position, bytes.toHex());
  } catch (error) {
    expect((error as { code: string }).code).toBe('log-damaged');
    damage = (error as Error).message;
  }
  return { records, damage, torn: log.status().tornTail?.position ?? null, log };
}

/** A log with `count` flushes of one record, and one more of `last` records that hangs. */
export async function withHangingFlush(count: number, last: readonly Uint8Array[]): Promise<CrashFiles> {
  const files = new CrashFiles();
  const log = await open(files);
  for (let n = 1; n <= count; n++) await log.append([record(n)]);
  files.hangsAfter = 0;
  log.append(last).catch(() => undefined);
  await turn();
  return files;
}

/**
 * Yields every subset of `n` items, or `samples` of them. Each subset is a function that returns the next item's
 * membership.
 */
export function* subsets(n: number, samples: number): Generator<() => boolean> {
  const all = n <= 8;
  const count = all ? 2 ** n : samples;
  let seed = 12345;
  for (let index = 0; index < count; index++) {
    let asked = 0;
    yield () => {
      if (all) return ((index >> asked++) & 1) === 1;
      seed = (seed * 48271) % 0x7fffffff;
      return (seed & 64) !== 0;
    };
  }
}
