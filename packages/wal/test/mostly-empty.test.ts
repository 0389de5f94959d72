/** The shortcuts for segments that are mostly zeros. */
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { segmentName } from '../src/file/folder.ts';
import { openLog } from '../src/file/index.ts';
import { RECORDS_OFFSET } from '../src/format/segment.ts';

const MIB = 1 << 20;

async function folderWith(segmentBytes: number, ...records: Uint8Array[]) {
  const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'wal-'));
  onTestFinished(remove);
  const log = await openLog(folder, { segmentBytes });
  for (const record of records) await log.append([record]);
  await log.close();
  return folder;
}

async function statusOf(folder: string) {
  const log = await openLog(folder);
  await log.close();
  return log.status();
}

test('records after megabytes of zeros are read, and reveal that the records before them were erased', async () => {
  const folder = await folderWith(2.5 * MIB, new Uint8Array(2.25 * MIB), Uint8Array.of(1));
  expect(await statusOf(folder)).toMatchObject({ damage: null, nextPosition: 3 });

  const path = join(folder, segmentName(1));
  writeFileSync(path, readFileSync(path).fill(0, RECORDS_OFFSET + 40, MIB));
  expect((await statusOf(folder)).damage).toMatchObject({ first: 1, last: 1 });
});

test.each([
  [100, 2],
  [16_384, 3],
])('with %i bytes in a segment of 256 KiB, a log has %i segment files', async (bytes, expected) => {
  const folder = await folderWith(MIB / 4, new Uint8Array(bytes), Uint8Array.of(1));
  await statusOf(folder);
  expect(readdirSync(folder).filter((name) => name.endsWith('.wal'))).toHaveLength(expected);
});
