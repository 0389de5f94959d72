/**
 * Measures the import of an etcd snapshot: its time, the longest pause between progress reports, and its peak memory
 * compared with the store's size. Without `--snapshot`, it generates one with 256-byte values, in random key order.
 *
 *     npm run bench -- kv-etcd-import [--keys 1000000] [--quick] [--snapshot FILE]
 */
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { restoreKv } from '@dsys/kv';
import { etcdSnapshotOf } from '../src/driver/backup/backup-to-etcd.ts';
import type { Item } from '../src/etcd/snapshot/bbolt-format.ts';
import { encodeKeyValue, encodeRevision } from '../src/etcd/snapshot/records.ts';

const { values } = parseArgs({
  options: { keys: { type: 'string' }, quick: { type: 'boolean' }, snapshot: { type: 'string' } },
});
const mib = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`;
const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

function* changes(): Generator<Item> {
  const keys = Number(values.keys ?? (values.quick ? 20_000 : 1_000_000));
  const value = new Uint8Array(256).fill(7);
  for (let revision = 2; revision < keys + 2; revision++) {
    // Multiplying by an odd number permutes the 32-bit integers.
    const key = Buffer.from(`/registry/items/${Math.imul(revision, 0x9e3779b1) >>> 0}`);
    const record = { key, value, createRevision: revision, modRevision: revision, version: 1, lease: 0n };
    yield { key: encodeRevision(revision), value: encodeKeyValue(record) };
  }
}

async function measure(backup: string, dir: string): Promise<void> {
  const [usage, startMs] = [process.cpuUsage(), performance.now()];
  let [reportedMs, longestPauseMs] = [startMs, 0];
  function onProgress(): void {
    longestPauseMs = Math.max(longestPauseMs, performance.now() - reportedMs);
    reportedMs = performance.now();
  }
  const member = { dir, name: 'bench', id: 'n1', address: '127.0.0.1:7000' };
  const { keys, usedBytes } = await restoreKv({ ...member, backup, onProgress });
  onProgress();
  const { user, system } = process.cpuUsage(usage);
  const peakBytes = process.resourceUsage().maxRSS * 1_024;
  console.log(`${keys} keys: a snapshot of ${mib((await stat(backup)).size)}, a store of ${mib(usedBytes)}`);
  console.log(`import: ${seconds(reportedMs - startMs)}, ${seconds((user + system) / 1_000)} of processor time`);
  console.log(`longest pause between progress reports: ${seconds(longestPauseMs)}`);
  console.log(`peak resident memory: ${mib(peakBytes)}, ${(peakBytes / usedBytes).toFixed(2)} times the store`);
}

const folder = await mkdtemp(join(process.cwd(), '.bench-'));
try {
  if (values.snapshot === undefined) {
    const file = join(folder, 'etcd.db');
    await writeFile(file, etcdSnapshotOf({ key: changes, meta: () => [] }));
    // In a new process, the peak memory is that of the import alone.
    execFileSync(process.execPath, [...process.execArgv, process.argv[1]!, '--snapshot', file], { stdio: 'inherit' });
  } else await measure(values.snapshot, join(folder, 'data'));
} finally {
  await rm(folder, { recursive: true, force: true });
}
