/** `readLog` must report what `openLog` would find, without modifying the directory. */
import { mkdtempDisposableSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { openLog, readLog } from '../src/file/index.ts';
import type { StoredRecord } from '../src/index.ts';

const { path: root, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-read-log-'));
afterAll(remove);

const SMALL = { segmentBytes: 16 * 1024, idleMs: 60_000 };
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

async function all(log: { load(): AsyncIterable<StoredRecord> }): Promise<[string[], unknown]> {
  const found: string[] = [];
  try {
    for await (const { position, bytes: payload } of log.load())
      found.push(`${position} ${new TextDecoder().decode(payload)}`);
  } catch (error) {
    return [found, (error as { code?: string }).code];
  }
  return [found, null];
}

async function logWith(name: string, records: readonly string[], abandon = false): Promise<string> {
  const folder = join(root, name);
  const log = await openLog(folder, SMALL);
  for (const record of records) await log.append([bytes(record)]);
  await log.compact(2, [bytes('carried')]);
  const writer = await log.snapshots.create('state');
  await writer.write(bytes('large'));
  await writer.finish();
  await log.close({ abandon });
  return folder;
}

const traces = (folder: string) =>
  readdirSync(folder, { recursive: true }).map((name) => [name, statSync(join(folder, String(name))).mtimeMs]);

test('returns the same records as openLog, from the compaction point, and changes nothing', async () => {
  const folder = await logWith('sound', ['a', 'b', 'c']);
  const before = traces(folder);
  const log = await readLog(folder);
  expect(await all(log)).toEqual([['2 b', '3 c', '4 carried'], null]);
  expect(log).toMatchObject({ boot: 1, firstPosition: 2, nextPosition: 5, isTorn: false, damage: null });
  expect((await log.snapshots.list()).map(({ name }) => name)).toEqual(['state']);
  expect(traces(folder)).toEqual(before);
  const opened = await openLog(folder, SMALL);
  expect(await all(opened)).toEqual([['2 b', '3 c', '4 carried'], null]);
  await opened.close();
});

test('stops at corruption, as openLog does', async () => {
  const folder = await logWith('damaged', ['a', 'spoilt', 'c']);
  const path = join(folder, `${'1'.padStart(16, '0')}.wal`);
  const content = readFileSync(path);
  content[content.indexOf('spoilt')]! ^= 1;
  writeFileSync(path, content);
  const log = await readLog(folder);
  expect(log.damage).toMatchObject({ first: 2, last: 2 });
  expect(await all(log)).toEqual([[], 'log-damaged']);
});

test('rejects an open log, and a directory without a log', async () => {
  const folder = join(root, 'open');
  const log = await openLog(folder, SMALL);
  await expect(readLog(folder)).rejects.toMatchObject({ code: 'log-in-use' });
  await log.close();
  expect((await readLog(folder)).nextPosition).toBe(1);
  await expect(readLog(join(root, 'absent'))).rejects.toMatchObject({ code: 'log-missing' });
});
