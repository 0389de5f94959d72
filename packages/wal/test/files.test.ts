import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { SYNC_BYTES } from '../src/file/filesystem.ts';
import { manifestLine } from '../src/file/folder.ts';
import { type InspectEvent, inspectLog, openLog } from '../src/file/index.ts';
import { openLogOn } from '../src/file/open.ts';
import { CrashFiles, systemError, TestMachine } from './crash-files.ts';

const { path: root, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-wal-'));
afterAll(remove);

const SMALL = { segmentBytes: 16384 };
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

async function contents(log: { load(): AsyncIterable<{ bytes: Uint8Array }> }): Promise<string[]> {
  const found: string[] = [];
  for await (const { bytes: record } of log.load()) found.push(new TextDecoder().decode(record));
  return found;
}

describe('invalid input causes a specific error', () => {
  test('a folder of another kind, a file, a newer version, a damaged manifest', async () => {
    const other = join(root, 'other');
    mkdirSync(other);
    writeFileSync(join(other, 'photo.jpg'), 'x');
    await expect(openLog(other)).rejects.toMatchObject({
      code: 'log-other-kind',
      message: expect.stringContaining('photo.jpg'),
    });
    expect(readdirSync(other)).toEqual(['photo.jpg']);
    await expect(openLog(join(other, 'photo.jpg'))).rejects.toMatchObject({ code: 'log-other-kind' });

    const newer = join(root, 'newer');
    await (await openLog(newer, SMALL)).close();
    const line = manifestLine({ logId: new Uint8Array(16), segmentBytes: 16384 });
    writeFileSync(join(newer, 'dsys-wal'), line.replace('dsys-wal 1', 'dsys-wal 2'));
    await expect(openLog(newer)).rejects.toMatchObject({ code: 'log-newer-version' });
    writeFileSync(join(newer, 'dsys-wal'), line.replace('16384', '16385'));
    await expect(openLog(newer)).rejects.toMatchObject({ code: 'log-damaged' });
    expect(existsSync(join(newer, 'lock'))).toBe(false);
  });

  test('a missing or existing log that contradicts the create option', async () => {
    await expect(openLog(join(root, 'absent'), { create: 'never' })).rejects.toMatchObject({ code: 'log-missing' });
    expect(existsSync(join(root, 'absent'))).toBe(false);
    const there = join(root, 'there');
    await (await openLog(there, { ...SMALL, create: 'always' })).close();
    await expect(openLog(there, { create: 'always' })).rejects.toMatchObject({ code: 'log-exists' });
    await expect(inspectLog(join(root, 'absent')).next()).rejects.toMatchObject({ code: 'log-missing' });
  });

  test('an out-of-range option is named in the error', async () => {
    for (const [option, value] of [
      ['segmentBytes', 5000],
      ['segmentBytes', 1 << 31],
      ['idleMs', -1],
      ['maxSpareSegments', 0],
      ['maxRecordBytes', 1 << 30],
    ] as const)
      await expect(openLog(join(root, 'options'), { [option]: value })).rejects.toMatchObject({
        code: 'bad-option',
        option,
      });
  });

  test('oversized records and appends are rejected without writing anything', async () => {
    const log = await openLog(join(root, 'large'), SMALL);
    await expect(log.append([new Uint8Array(log.maxRecordBytes + 1)])).rejects.toMatchObject({
      code: 'record-too-large',
    });
    const many = Array.from({ length: 1000 }, () => new Uint8Array(10));
    await expect(log.append(many)).rejects.toMatchObject({ code: 'record-too-large', option: 'records' });
    await log.append([new Uint8Array(log.maxRecordBytes)]);
    await log.append(Array.from({ length: Math.floor(log.maxAppendBytes / 33) }, () => new Uint8Array(1)));
    expect(log.status().durablePosition).toBe(1 + Math.floor(log.maxAppendBytes / 33));
    await log.close();
  });
});

test('creating a log first syncs all its ancestor directories', async () => {
  const files = new CrashFiles();
  await openLogOn(new TestMachine(files), '/data/new/log', SMALL);
  const created = files.calls.indexOf('rename /data/new/log/dsys-wal.tmp /data/new/log/dsys-wal');
  const before = files.calls.slice(0, created);
  expect(before).toEqual(expect.arrayContaining(['syncFolder /data/new', 'syncFolder /data', 'syncFolder /']));
});

test('a log without segments is reported as corrupted, not as new', async () => {
  const folder = join(root, 'gone');
  const log = await openLog(folder, SMALL);
  await log.append([bytes('a')]);
  await log.close();
  for (const name of readdirSync(folder)) if (/^\d+\.wal$/.test(name)) rmSync(join(folder, name));
  const damaged = await openLog(folder);
  expect(damaged.status().state).toBe('damaged');
  await expect(contents(damaged)).rejects.toMatchObject({ code: 'log-damaged' });
  await damaged.close();
});

test('a record corrupted while the log is open is reported, not treated as the end (R41, R42)', async () => {
  const files = new CrashFiles();
  const log = await openLogOn(new TestMachine(files), '/log', SMALL);
  for (const text of ['a', 'b', 'c']) await log.append([bytes(text)]);
  const path = '/log/0000000000000001.wal';
  const spoilt = files.bytesOf(path).slice();
  spoilt[4096 + 40 + 72 + 40 + 24]! ^= 1;
  files.setBytes(path, spoilt);
  await expect(contents(log)).rejects.toMatchObject({ code: 'log-damaged', first: 2, resumeAt: 4 });
  await expect(log.append([bytes('d')])).rejects.toMatchObject({ code: 'log-damaged' });
  await log.compact(4, [bytes('carried')]);
  expect(await contents(log)).toEqual(['carried']);
  expect(log.status()).toMatchObject({ state: 'open', firstPosition: 4 });
});

test('a read that fails is an error, never the end of the log (R41)', async () => {
  const files = new CrashFiles();
  const log = await openLogOn(new TestMachine(files), '/log', SMALL);
  await log.append([bytes('a')]);
  files.failing.set('read', systemError('EIO'));
  await expect(contents(log)).rejects.toMatchObject({ code: 'EIO' });
});

test('an idle log records its frontier, and a clean close does so immediately', async () => {
  const machine = new TestMachine();
  const log = await openLogOn(machine, '/log', SMALL);
  await log.append([bytes('a')]);
  expect(log.status().recordedPosition).toBe(0);
  machine.fire();
  await log.append([]);
  expect(log.status().recordedPosition).toBe(1);
  await log.append([bytes('b')]);
  await log.close();
  const again = await openLogOn(new TestMachine(machine.files), '/log', {});
  expect(again.status().recordedPosition).toBe(2);
});

test('freed segments are reused, and their old records never reappear', async () => {
  const files = new CrashFiles();
  const log = await openLogOn(new TestMachine(files), '/log', { ...SMALL, maxSpareSegments: 2 });
  for (let n = 1; n <= 400; n++) {
    await log.append([bytes(`record ${n} ${'x'.repeat(200)}`)]);
    if (n % 50 === 0) await log.compact(log.status().durablePosition, [bytes('carried')]);
  }
  const { segments, spareSegments } = log.status();
  expect(segments + spareSegments).toBeLessThanOrEqual(6);
  const names = files.paths.filter((name) => name.endsWith('.wal'));
  expect(names.length).toBeLessThanOrEqual(6);
  const again = await openLogOn(
    new TestMachine(
      files.crash(
        () => false,
        () => false,
      ),
    ),
    '/log',
    {},
  );
  expect(again.status()).toMatchObject({ damage: null, tornTail: null });
  const found = await contents(again);
  expect(found.map((text) => text.slice(0, 10))).toEqual(['record 400', 'carried']);
});

test('a large file is synced incrementally, so that it does not delay log flushes', async () => {
  const files = new CrashFiles();
  const log = await openLogOn(new TestMachine(files), '/log', { segmentBytes: 4 << 20 });
  const made = files.calls.filter((call) => /^(write|sync) .*spare-1\.tmp$/.test(call));
  expect(made.map((call) => call.split(' ')[0])).toEqual(Array(4).fill(['write', 'sync']).flat());
  await log.close();
});

test.each([40, 1])('a snapshot of 2.5 MiB in %i chunks takes three writes, each with a sync', async (chunks) => {
  const files = new CrashFiles();
  const log = await openLogOn(new TestMachine(files), '/log', SMALL);
  const writer = await log.snapshots.create('state');
  for (let n = 0; n < chunks; n++) await writer.write(new Uint8Array((2.5 * SYNC_BYTES) / chunks));
  await writer.finish();
  const made = files.calls.filter((call) => /^(write|sync) .*state\.snap\.tmp$/.test(call));
  expect(made.map((call) => call.split(' ')[0])).toEqual(Array(3).fill(['write', 'sync']).flat());
  await log.close();
});

describe('concurrent calls to a snapshot writer', () => {
  const begun = async () => {
    const files = new CrashFiles();
    const log = await openLogOn(new TestMachine(files), '/log', SMALL);
    return { files, log, writer: await log.snapshots.create('state') };
  };
  const read = async (log: Awaited<ReturnType<typeof begun>>['log']): Promise<number> => {
    let count = 0;
    for await (const chunk of log.snapshots.read('state')) count += chunk.length;
    return count;
  };

  test('an empty first chunk does not corrupt the snapshot', async () => {
    const { log, writer } = await begun();
    await Promise.all([writer.write(new Uint8Array(0)), writer.write(new Uint8Array(100)), writer.finish()]);
    expect(await read(log)).toBe(100);
  });

  test('a chunk after `finish` is rejected and leaves the snapshot unchanged', async () => {
    const { log, writer } = await begun();
    await writer.write(new Uint8Array(10));
    const finished = writer.finish();
    await expect(writer.write(new Uint8Array(100_000))).rejects.toMatchObject({ code: 'snapshot-failed' });
    expect(await finished).toMatchObject({ bytes: 10 });
    expect(await read(log)).toBe(10);
  });

  test('a second `abort`, and `close`, wait until the file is gone', async () => {
    const { files, log, writer } = await begun();
    const aborts = [writer.abort()];
    await writer.abort();
    const again = await log.snapshots.create('state');
    aborts.push(again.abort());
    await log.close();
    expect(files.paths.filter((path) => path.includes('state'))).toEqual([]);
    await Promise.all(aborts);
  });
});

test('appends in one tick share a flush, and appends during it share the next', async () => {
  const log = await openLogOn(new TestMachine(), '/log', SMALL);
  const before = log.status().flushes;
  const all = [log.append([bytes('a')]), log.append([bytes('b')])];
  await null;
  await null;
  all.push(log.append([bytes('c')]), log.append([bytes('d')]));
  await Promise.all(all);
  expect(log.status().flushes - before).toBe(2);
});

test('inspectLog is read-only and lists records after a corrupted region', async () => {
  const folder = join(root, 'inspected');
  const log = await openLog(folder, SMALL);
  for (const text of ['a', 'b', 'c']) await log.append([bytes(text)]);
  const writer = await log.snapshots.create('state');
  await writer.write(new Uint8Array(100_000));
  await writer.finish();
  await log.close();
  const path = join(folder, '0000000000000001.wal');
  const spoilt = readFileSync(path);
  spoilt[4096 + 40 + 72 + 40 + 24]! ^= 1;
  writeFileSync(path, spoilt);
  const before = readdirSync(folder);
  const events: InspectEvent[] = [];
  for await (const event of inspectLog(folder)) events.push(event);
  expect(readdirSync(folder)).toEqual(before);
  const positions = events.flatMap((event) => (event.type === 'record' ? [event.position] : []));
  expect(positions).toEqual([1, 3]);
  expect(events.find(({ type }) => type === 'fault')).toMatchObject({
    fault: { first: 2, last: 2, segment: '0000000000000001.wal' },
  });
  expect(events.find(({ type }) => type === 'snapshot')).toMatchObject({
    fault: null,
    snapshot: { name: 'state', bytes: 100_000 },
  });
  expect(events.at(-2)).toMatchObject({ type: 'end', end: { nextPosition: 4 } });
});

test('a small record does not overtake records that are waiting for a segment (R18)', async () => {
  const log = await openLogOn(new TestMachine(), '/log', SMALL);
  for (let round = 0; round < 10; round++) {
    const sizes = [5000, 6000, 10, 7000, 10, 20];
    const given = await Promise.all(sizes.map((size) => log.append([new Uint8Array(size)])));
    const positions = given.map(({ first }) => first);
    expect(positions).toEqual([...positions].sort((a, b) => a - b));
  }
});
