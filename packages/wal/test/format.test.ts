/** Format stability: this release must write exactly the version 1 fixture files, and must always read them. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { openLogOn } from '../src/file/open.ts';
import { FileSnapshots } from '../src/file/snapshots.ts';
import { snapshotChecksum } from '../src/format/snapshot-blocks.ts';
import { decodeSegmentHeader, encodeSegmentHeader, SNAPSHOT_BLOCK_BYTES, SnapshotDigest } from '../src/index.ts';
import { type CrashFiles, TestMachine } from './crash-files.ts';

const frozen = (name: string): string => fileURLToPath(new URL(`vectors/v1/${name}`, import.meta.url));
const record = (n: number): Uint8Array => Uint8Array.from({ length: n * 5 }, (_, i) => (n + i) & 0xff);

/** Two boots, a compaction, a snapshot; everything that is random is drawn from a seed. */
async function written(): Promise<CrashFiles> {
  const machine = new TestMachine();
  const log = await openLogOn(machine, '/log', { segmentBytes: 16384 });
  await log.append([record(1), record(2)]);
  await log.append([record(3)]);
  await log.close();
  const again = await openLogOn(new TestMachine(machine.files), '/log', {});
  await again.append([record(4)]);
  await again.compact(2, [record(5)]);
  const writer = await again.snapshots.create('state');
  await writer.write(record(40));
  await writer.finish();
  await again.close();
  return machine.files;
}

const NAMES = ['dsys-wal', '0000000000000001.wal', 'snapshots/state.snap'];

test.each(NAMES)('%s matches its fixture', async (name) => {
  const bytes = (await written()).bytesOf(`/log/${name}`);
  const used = name.endsWith('.wal') ? bytes.subarray(0, 5000) : bytes;
  const file = frozen(name.replace('/', '-'));
  if (process.env['DSYS_FREEZE'] === '1' && !existsSync(file)) writeFileSync(file, used);
  expect(used.toHex()).toBe(readFileSync(file).toString('hex'));
});

test('the fixture log can be read', async () => {
  const files = await written();
  files.setBytes('/log/dsys-wal', new Uint8Array(readFileSync(frozen('dsys-wal'))));
  const segment = new Uint8Array(16384);
  segment.set(readFileSync(frozen('0000000000000001.wal')));
  files.setBytes('/log/0000000000000001.wal', segment);
  files.setBytes('/log/snapshots/state.snap', new Uint8Array(readFileSync(frozen('snapshots-state.snap'))));
  const log = await openLogOn(new TestMachine(files), '/log', {});
  expect(log.boot).toBe(3);
  const found: [number, Uint8Array][] = [];
  for await (const { position, bytes } of log.load()) found.push([position, new Uint8Array(bytes)]);
  expect(found).toEqual([2, 3, 4, 5].map((n) => [n, record(n)]));
  const snapshots = FileSnapshots.inspect(files, '/log/snapshots');
  expect(await snapshots.list()).toMatchObject([{ name: 'state', bytes: 200, damaged: false }]);
});

test('a foreign, newer or corrupted segment header is rejected', () => {
  const header = encodeSegmentHeader({ logId: new Uint8Array(16).fill(3), number: 7, segmentBytes: 16384 });
  expect(decodeSegmentHeader(header)).toMatchObject({ number: 7, segmentBytes: 16384, version: 1 });
  for (let bit = 0; bit < 48 * 8; bit++) {
    const altered = header.slice();
    altered[bit >> 3]! ^= 1 << (bit & 7);
    expect(decodeSegmentHeader(altered)).toBe('bad');
  }
  expect(decodeSegmentHeader(header.subarray(0, 47))).toBe('bad');
});

test('the one-shot snapshot checksum equals the incremental one', () => {
  const block = SNAPSHOT_BLOCK_BYTES;
  for (const length of [0, 1, 300, block - 1, block, block + 1, 2 * block + 77]) {
    const bytes = Uint8Array.from({ length }, (_, i) => (i * 31) ^ (i >> 8));
    const digest = new SnapshotDigest();
    for (let at = 0; at < length; at += 50_000) digest.update(bytes.subarray(at, at + 50_000));
    expect(snapshotChecksum(bytes)).toBe(digest.finish());
  }
});
