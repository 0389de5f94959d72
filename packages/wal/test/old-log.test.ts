/** Logs whose file numbers, positions and boot counts are about to pass 2^31 or 2^32. */
import { expect, test } from 'vitest';
import { MANIFEST, parseManifest, segmentName } from '../src/file/folder.ts';
import { writeMark } from '../src/format/record.ts';
import { encodeSegmentHeader, RECORDS_OFFSET, segmentSeed } from '../src/format/segment.ts';
import { CrashFiles } from './crash-files.ts';
import { open, record, reopen } from './crashing.ts';

/** Returns an empty log that has one segment with this number, and continues at this position. */
async function oldLog(number: number, position: number, boot: number) {
  const files = new CrashFiles();
  await (await open(files)).close();
  const manifest = files.bytesOf(`/log/${MANIFEST}`);
  const { logId, segmentBytes } = parseManifest(new TextDecoder().decode(manifest), '/log');
  for (const path of files.paths) if (path.endsWith('.wal')) await files.remove(path);

  const bytes = new Uint8Array(segmentBytes);
  const mark = { frontier: position - 1, start: position };
  bytes.set(encodeSegmentHeader({ segmentBytes, logId, number }));
  writeMark(bytes, new DataView(bytes.buffer), RECORDS_OFFSET, { boot, position }, mark, segmentSeed(logId, number));
  const file = await files.open(`/log/${segmentName(number)}`, 'create');
  await file.write(bytes, 0);
  await file.close();
  return files;
}

test.each([2 ** 31, 2 ** 32])('appends, compactions and restarts lose no record across %i', async (boundary) => {
  const files = await oldLog(boundary - 2, boundary - 5, 2 ** 31 - 2);
  for (let round = 0; round < 3; round++) {
    const log = await open(files);
    await log.compact(log.status().nextPosition, []);
    const expected = new Map<number, string>();
    for (let n = 0; n < 4; n++) expected.set((await log.append([record(n, 5_000)])).first, record(n, 5_000).toHex());
    await log.close();

    const found = await reopen(files);
    expect([found.records, found.damage]).toEqual([expected, null]);
    await found.log.close();
  }

  const numbers = files.paths.flatMap((path) => /(\d{16})\.wal$/.exec(path)?.[1] ?? []).map(Number);
  expect(Math.max(...numbers)).toBeGreaterThan(boundary);
});

test('the open after boot 2^32 - 1 is refused with the remedy', async () => {
  const files = await oldLog(1, 1, 2 ** 32 - 2);
  const log = await open(files);
  expect(log.boot).toBe(2 ** 32 - 1);
  await log.close();
  await expect(open(files)).rejects.toThrow('copy its records to a new log');
});
