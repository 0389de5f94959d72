/** Interactions between features: a full disk and compaction, corruption and restart, closing and pending writes. */
import { expect, test } from 'vitest';
import type { DiskFile } from '../src/file/filesystem.ts';
import type { FileLog } from '../src/file/log.ts';
import { openLogOn } from '../src/file/open.ts';
import { CrashFiles, systemError, TestMachine } from './crash-files.ts';
import { open, record, reopen, turn } from './crashing.ts';

const essential = { essential: true };
const settle = async (): Promise<void> => {
  for (let i = 0; i < 20; i++) await turn();
};

/** A log on a full disk, in its very last segment. */
async function fullLog(): Promise<{ files: CrashFiles; log: FileLog }> {
  const files = new CrashFiles();
  const log = await open(files);
  for (let n = 1; n <= 30; n++) await log.append([record(n, 1000)]);
  await settle();
  files.capacity = files.paths.reduce((sum, path) => sum + files.bytesOf(path).length, 0);
  while (!log.status().full) await log.append([record(1, 1000)]).catch(() => undefined);
  while (log.status().spareSegments > 0) await log.append([record(2, 1000)], essential);
  await settle();
  return { files, log };
}

/** Bytes that are left in the segment. */
const room = (log: FileLog): number => 16384 - log['parts'].tail.end.offset;

test('a compaction that rejects with log-full has written nothing', async () => {
  const { files, log } = await fullLog();
  while (room(log) > 3000) await log.append([record(2, 1000)], essential);
  // Leave space for a mark (40), a carried 100-byte record (128) and 8 more bytes, so that no second mark fits.
  await log.append([record(2, room(log) - 40 - 24 - (40 + 128 + 8))], essential);
  expect(room(log)).toBe(40 + 128 + 8);
  const next = log.status().nextPosition;
  await expect(log.compact(next, [record(3, 100)])).rejects.toMatchObject({ code: 'log-full' });
  files.capacity = Number.POSITIVE_INFINITY; // Space has been freed.
  expect(await log.append([record(4)], essential)).toEqual({ first: next, last: next }); // or: StorageOutOfOrder
});

test('an append that spans two segments can be loaded from the open log', async () => {
  const log = await open(new CrashFiles());
  await log.append([record(1, 9000)]);
  await log.append([record(2, 2000), record(3, 2000)]);
  const found: number[] = [];
  for await (const { position } of log.load()) found.push(position);
  expect(found).toEqual([1, 2, 3]);
  await log.append([record(4)]);
});

test('a repaired log stays valid even if one of its old segments was entirely unreadable', async () => {
  const files = new CrashFiles();
  const log = await open(files);
  for (let n = 1; n <= 40; n++) await log.append([record(n, 1000)]);
  await log.close();
  files.setBytes('/log/0000000000000002.wal', new Uint8Array(16384));
  const found = await reopen(files);
  await found.log.compact(found.log.status().damage!.resumeAt, [record(7)]);
  await found.log.close();
  const again = await reopen(files);
  expect(again.damage).toBeNull();
  expect([...again.records.values()]).toEqual([record(7).toHex()]);
});

/** Durable writes to the first segment wait while `holds`, as on a slow disk. */
class SlowMachine extends TestMachine {
  holds = false;
  readonly held: (() => void)[] = [];
  constructor(files: CrashFiles) {
    super(files);
    const openFile = files.open.bind(files);
    files.open = async (path, how) => {
      const file: DiskFile = await openFile(path, how);
      const writeDurably: DiskFile['writeDurably'] = (bytes, position, done) => {
        const copy = bytes.slice();
        const go = (): void => file.writeDurably(copy, position, done);
        if (this.holds && path.endsWith('1.wal')) this.held.push(go);
        else go();
      };
      return { ...file, writeDurably };
    };
  }

  /** When the lock is released, reopens the log and appends a record. The delayed write then completes. */
  async reopened(unlocked: Promise<unknown>): Promise<void> {
    let isFree = false;
    void unlocked.then(() => (isFree = true));
    await settle();
    this.holds = false;
    const late = this.held.splice(0);
    if (!isFree) for (const go of late.splice(0)) go();
    await unlocked;
    const again = await open(this.files);
    const { last } = await again.append([record(77)]);
    for (const go of late) go();
    await settle();
    const found = await reopen(this.files.crash(() => false));
    expect(found.records.get(last)).toBe(record(77).toHex());
  }
}

async function slowLog() {
  const machine = new SlowMachine(new CrashFiles());
  let free = (): void => undefined;
  const unlocked = new Promise<void>((resolve) => (free = resolve));
  machine.lock = async () => ({ release: async () => free() });
  const log = await open(machine.files, machine);
  await log.append([record(1)]);
  await settle();
  machine.holds = true;
  return { machine, log, unlocked };
}

test('a failed log releases its lock only after the pending write has completed', async () => {
  const { machine, log, unlocked } = await slowLog();
  const pending = log.append([record(2)]).catch((error) => error.code);
  await settle();
  machine.files.failing.set('create', systemError('EIO')); // the next segment can't be made
  await Promise.all([1, 2, 3, 4].map(() => log.append([record(9, 9000)]).catch(() => undefined)));
  expect(await pending).toBe('log-failed');
  machine.files.failing.clear();
  void log.close();
  await machine.reopened(unlocked);
});

test('a log abandoned in the same tick as an append writes nothing after releasing its lock', async () => {
  const { machine, log, unlocked } = await slowLog();
  const pending = log.append([record(2)]).catch((error) => error.code);
  await log.close({ abandon: true });
  expect(await pending).toBe('log-closed');
  await machine.reopened(unlocked);
});

test('a log abandoned while freeing segments releases its lock only after that has finished', async () => {
  const { machine, log, unlocked } = await slowLog();
  machine.holds = false;
  for (let n = 2; n <= 40; n++) await log.append([record(n, 1000)]);
  await settle();
  let isUnlocked = false;
  void unlocked.then(() => (isUnlocked = true));
  const rename = machine.files.rename.bind(machine.files);
  const renamed: string[] = [];
  let proceed = (): void => undefined;
  machine.files.rename = async (from, to) => {
    await new Promise<void>((resolve) => (proceed = resolve));
    renamed.push(isUnlocked ? `${from}, which the next owner has` : 'in time');
    await rename(from, to);
  };
  log.compact(40, []).catch(() => undefined);
  await settle();
  await log.close({ abandon: true });
  for (let i = 0; i < 10; i++) {
    proceed();
    await settle();
  }
  expect(new Set(renamed)).toEqual(new Set(['in time']));
  expect(isUnlocked).toBe(true);
});

test('a freed segment is reused only after its rename is durable', { tags: 'extended' }, async () => {
  for (let cutAt = 0; cutAt < 20; cutAt++) {
    const { files, log } = await fullLog();
    await log.append([record(3, 9000)], essential);
    files.steps = 0;
    files.cutAt = cutAt;
    const rename = files.rename.bind(files);
    let more: Promise<unknown> | null = null;
    files.rename = async (from, to) => {
      if (from.endsWith('2.wal')) {
        more ??= log.append([record(5, 11000)], essential).catch(() => undefined); // while segments are being freed
        await settle(); // and renaming takes its time
      }
      await rename(from, to);
    };
    await log.compact(log.status().nextPosition, [record(101)]).catch(() => undefined);
    await more;
    const lost = files.crash(
      () => false,
      () => false,
    );
    expect((await reopen(lost)).damage, `cut at ${cutAt}`).toBeNull();
  }
});

test('a load that starts while segments are being freed finds all its segments', { tags: 'extended' }, async () => {
  for (let wait = 0; wait < 60; wait++) {
    const log = await open(new CrashFiles());
    for (let n = 1; n <= 40; n++) await log.append([record(n, 1000)]);
    await settle();
    const done = log.compact(38, [record(101)]);
    for (let i = 0; i < wait; i++) await null;
    for await (const _ of log.load()) void _;
    await done;
  }
});

test('a failed snapshot leaves no file, even if the directory sync failed', async () => {
  const files = new CrashFiles();
  const log = await open(files);
  const writer = await log.snapshots.create('a');
  await writer.write(record(1));
  files.failing.set('syncFolder', systemError('EIO'));
  await expect(writer.finish()).rejects.toMatchObject({ code: 'snapshot-failed' });
  files.failing.clear();
  expect(await log.snapshots.list()).toEqual([]);
  await log.snapshots.create('a');
});

test('closing the log aborts an unfinished snapshot without affecting the next owner’s snapshots', async () => {
  const files = new CrashFiles();
  const log = await open(files);
  const writer = await log.snapshots.create('state');
  await writer.write(record(1));
  await log.close();
  const next = await open(files);
  const other = await next.snapshots.create('state');
  await other.write(record(2));
  await expect(writer.finish()).rejects.toMatchObject({ code: 'snapshot-failed' });
  await expect(log.snapshots.create('more')).rejects.toMatchObject({ code: 'log-closed' });
  expect(await other.finish()).toMatchObject({ damaged: false, bytes: 20 });
});

test('abandoning a log on a read-only disk releases the lock and causes no unhandled rejection', async () => {
  const machine = new TestMachine();
  let releases = 0;
  machine.lock = async () => ({
    async release() {
      releases++;
      throw systemError('EROFS'); // Linux remounts read-only after a disk error.
    },
  });
  const log = await openLogOn(machine, '/log', { segmentBytes: 16384 });
  machine.files.failing.set('writeDurably', systemError('EIO'));
  machine.files.failing.set('close', systemError('EIO'));
  await expect(log.append([record(1)])).rejects.toMatchObject({ code: 'log-failed' });
  await log.close({ abandon: true });
  await settle(); // An unhandled rejection would fail the test here.
  expect(releases).toBe(1);
});
