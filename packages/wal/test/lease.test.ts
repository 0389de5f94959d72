/** The lock on a shared volume, with machines that share a file system in memory and a virtual clock. */
import { describeWith, LINUX, POSIX, testWith } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import type { FileSystem } from '../src/file/filesystem.ts';
import { type Holder, parseHolder, thisProcess } from '../src/file/holder.ts';
import { type LeaseClock, RENEW_MS, VALID_MS, WATCH_MS, watchForChange } from '../src/file/lease.ts';
import { acquireLock, rejectIfInUse } from '../src/file/lock.ts';
import type { FileLog } from '../src/file/log.ts';
import { openLogOn } from '../src/file/open.ts';
import { CrashFiles, systemError, TestMachine } from './crash-files.ts';
import { record, tick, turn } from './crashing.ts';
import { parseHolder as parseReleased } from './released-lock.ts';

/** It does not exist on the real file system, so no socket can be created or reached. */
const FOLDER = '/dev/null/log';
const LOCK = `${FOLDER}/lock`;
const IN_USE = { code: 'log-in-use' };
const LOST = { code: 'log-failed', message: expect.stringContaining('another process has taken it over') };

class Volume extends CrashFiles {
  readonly sharesThreadPool = true; // A thread could not renew a file in memory.
  override type = 0x6969;
  time = 0;
  readonly tickers = new Set<{ host: Host; callback: () => void }>();
  /** Runs once, before the next rename. */
  beforeRename: (() => Promise<unknown>) | null = null;

  get lock(): string {
    return Buffer.from(this.bytesOf(LOCK)).toString();
  }

  /** Lets time pass, and runs the timers of the hosts that are not paused. */
  async advance(ms: number): Promise<void> {
    for (const end = this.time + ms; this.time < end;) {
      this.time += 250;
      if (this.time % RENEW_MS !== 0) continue;
      for (const { host, callback } of this.tickers) if (!host.isPaused) callback();
      await turn();
    }
  }

  override async rename(from: string, to: string): Promise<void> {
    const { beforeRename } = this;
    this.beforeRename = null;
    await beforeRename?.();
    return super.rename(from, to);
  }
}

/** A process on one boot of a machine. Its pid does not exist. */
class Host implements LeaseClock {
  isPaused = false;
  readonly machine: TestMachine;
  private readonly volume: Volume;
  private readonly identity: Partial<Holder>;

  constructor(volume: Volume, bootId: string, namespace = 'pid:[1]') {
    this.volume = volume;
    this.machine = new TestMachine(volume);
    this.identity = { bootId, namespace, pid: 999_999_999 };
  }

  get options() {
    return { takeOver: false, clock: this, identify: () => ({ ...thisProcess(), ...this.identity }) };
  }

  open({ takeOver = false } = {}): Promise<FileLog> {
    const lock = () => acquireLock(this.volume, FOLDER, { ...this.options, takeOver });
    return openLogOn(Object.assign(this.machine, { lock }), FOLDER, { segmentBytes: 16384 });
  }

  now(): number {
    return this.volume.time;
  }

  sleep(ms: number): Promise<void> {
    return this.volume.advance(ms);
  }

  every(_ms: number, callback: () => void): () => void {
    const ticker = { host: this, callback };
    this.volume.tickers.add(ticker);
    return () => this.volume.tickers.delete(ticker);
  }
}

/** A log with one record, whose owner has finished its background work. */
async function owned(volume = new Volume()) {
  const owner = new Host(volume, 'first');
  const log = await owner.open();
  await log.append([record(1)]);
  await turn();
  return { volume, owner, log, other: new Host(volume, 'second') };
}

async function recordsOf(log: FileLog): Promise<Uint8Array[]> {
  const found = [];
  for await (const { bytes } of log.load()) found.push(Uint8Array.from(bytes));
  return found;
}

describeWith([LINUX], 'on a shared volume', () => {
  test('another machine is refused while the owner runs, and opens the log at once after it has closed', async () => {
    const { volume, log, other } = await owned();
    const elsewhere = { ...IN_USE, message: expect.stringContaining('of another machine or container') };
    await expect(other.open({ takeOver: true })).rejects.toMatchObject(elsewhere);
    await expect(rejectIfInUse(volume, FOLDER, other.options)).rejects.toMatchObject(elsewhere);
    await log.append([record(2)]);
    await log.close();
    const closedAt = volume.time;
    expect(volume.tickers.size).toBe(0);
    expect(await recordsOf(await other.open())).toEqual([record(1), record(2)]);
    expect(volume.time).toBe(closedAt);
  });

  test('another container of the same machine is refused too, even with takeOverLock', async () => {
    const { volume } = await owned();
    await expect(new Host(volume, 'first', 'pid:[2]').open({ takeOver: true })).rejects.toMatchObject(IN_USE);
  });

  test.each([
    ['a reboot', 'second', 2 * WATCH_MS],
    ['a crash', 'first', WATCH_MS],
  ])('after %s, the log opens by itself', async (_name, bootId, waitMs) => {
    const { volume, owner } = await owned();
    owner.isPaused = true;
    expect(await recordsOf(await new Host(volume, bootId).open())).toEqual([record(1)]);
    expect(volume.time).toBe(waitMs);
  });

  test('a contender gets a lock that is released while it watches, although its mount caches the name', async () => {
    const { volume, log, other } = await owned();
    volume.readSymlink = () => Promise.reject(systemError('EINVAL'));
    other.sleep = () => log.close();
    expect(await recordsOf(await other.open())).toEqual([record(1)]);
    expect(volume.time).toBe(0);
  });

  test('a lock that another machine creates after the first check is not taken over', async () => {
    const { volume, owner, other } = await owned();
    const { open } = volume;
    // The first check finds no lock.
    volume.open = (path, how) => {
      if (path !== LOCK) return open.call(volume, path, how);
      volume.open = open;
      return Promise.reject(systemError('ENOENT'));
    };
    await expect(other.open()).rejects.toMatchObject(IN_USE);
    expect(parseHolder(volume.lock)!.bootId).toBe(owner.options.identify().bootId);
  });

  test('a replaced owner changes no file, and leaves its successor’s lock alone', async () => {
    const { volume, owner, log, other } = await owned();
    owner.isPaused = true;
    const next = await other.open();
    await next.append([record(2)]);
    await turn();
    [owner.isPaused, other.isPaused] = [false, true];
    volume.calls.length = 0;
    await expect(log.append([record(3)])).rejects.toMatchObject(LOST);
    await expect(log.snapshots.create('late')).rejects.toThrow('taken it over');
    await volume.advance(RENEW_MS);
    await log.close();
    expect(volume.calls).toEqual([]);
    expect(await recordsOf(next)).toEqual([record(1), record(2)]);
  });

  test('an owner that resumes just before it is replaced loses no acknowledged record', async () => {
    const { volume, owner, log, other } = await owned();
    owner.isPaused = true;
    volume.beforeRename = () => log.append([record(2)]);
    const next = await other.open();
    await expect(log.append([record(3)])).rejects.toMatchObject(LOST);
    expect(await recordsOf(next)).toEqual([record(1), record(2)]);
  });

  test('a write that completes after the takeover is not acknowledged', async () => {
    const volume = new Volume();
    const late: (() => void)[] = [];
    let isSlow = false;
    const open: FileSystem['open'] = volume.open.bind(volume);
    volume.open = async (path, how) => {
      const file = await open(path, how);
      const writeDurably: typeof file.writeDurably = (...args) =>
        isSlow ? void late.push(() => file.writeDurably(...args)) : file.writeDurably(...args);
      return { ...file, writeDurably };
    };
    const { owner, log, other } = await owned(volume);
    isSlow = true;
    const appended = log.append([record(2)]);
    await turn();
    [isSlow, owner.isPaused] = [false, true];
    await other.open();
    late.pop()!();
    await expect(appended).rejects.toMatchObject(LOST);
  });

  test('a confirmation counts from the start of its read', async () => {
    const { volume, owner, log } = await owned();
    owner.isPaused = true;
    await volume.advance(VALID_MS);
    const { open } = volume;
    volume.open = async (path, how) => {
      volume.open = open;
      const file = await open.call(volume, path, how);
      await volume.remove(LOCK);
      await volume.advance(VALID_MS);
      return file;
    };
    await Promise.all([expect(log.append([record(2)])).rejects.toMatchObject(LOST), tick(owner.machine, 6)]);
  });

  test('a paused owner that nobody has replaced continues', async () => {
    const { volume, owner, log } = await owned();
    owner.isPaused = true;
    await volume.advance(10 * WATCH_MS);
    expect(await log.append([record(2)])).toEqual({ first: 2, last: 2 });
  });

  test('an idle owner fails once its lock is gone', async () => {
    const { volume, owner, log } = await owned();
    await volume.remove(LOCK);
    await volume.advance(RENEW_MS);
    await tick(owner.machine);
    expect(log.status()).toMatchObject({ state: 'failed', failure: LOST });
  });

  test('without a free descriptor, a write waits until the lock can be read again', async () => {
    const { volume, owner, log } = await owned();
    volume.failing.set('open', systemError('EMFILE'));
    await volume.advance(2 * VALID_MS);
    const appended = log.append([record(2)]);
    await tick(owner.machine, 3);
    expect(log.status()).toMatchObject({ state: 'open', durablePosition: 1, outOfDescriptors: true });

    volume.failing.clear();
    await tick(owner.machine);
    expect(await appended).toEqual({ first: 2, last: 2 });
  });

  test('a deletion of the directory that starts with the lock is not mistaken for a takeover', async () => {
    const { volume, owner, log } = await owned();
    await volume.remove(LOCK);
    await volume.advance(RENEW_MS);
    volume.moveAway();
    await tick(owner.machine, 3);
    expect(log.status()).toMatchObject({ state: 'open', missingDirectory: FOLDER });
    await log.close();
  });

  test('a takeover is not mistaken for a deletion if the successor has recycled the segment', async () => {
    const { volume, owner, log, other } = await owned();
    owner.isPaused = true;
    const next = await other.open();
    for (const n of [2, 3]) await next.append([record(n, 9_000)]);
    await next.compact(3, []);
    expect(volume.paths).not.toContain(`${FOLDER}/0000000000000001.wal`);

    owner.isPaused = false;
    await volume.advance(RENEW_MS);
    expect(log.status()).toMatchObject({ state: 'failed', failure: LOST });
  });

  test('an unreadable lock stops writes only once the last confirmation has expired', async () => {
    const { volume, log } = await owned();
    volume.failing.set('read', systemError('EIO'));
    await volume.advance(VALID_MS - 250);
    await log.append([record(2)]);
    await volume.advance(250);
    await expect(log.append([record(3)])).rejects.toMatchObject({ code: 'log-failed' });
  });

  test('a contender that is paused while it watches looks once more', async () => {
    const volume = new Volume();
    let looks = 0;
    const hasChanged = () => volume.advance(WATCH_MS).then(() => ++looks === 2);
    expect(await watchForChange(new Host(volume, 'first'), hasChanged)).toBe(true);
  });

  test('a renewed lock keeps its length, and an earlier release can read it', async () => {
    const { volume } = await owned();
    const before = volume.lock;
    await volume.advance(12 * RENEW_MS);
    expect(volume.lock).toBe(before.replace('"000000000000"', '"000000000012"'));
    expect(parseReleased(volume.lock)).toMatchObject({ bootId: 'first' });
  });

  test.each([
    ['NFS', 0x6969],
    ['FUSE', 0x65735546],
    ['SMB', 0xfe534d42],
  ])('the status names %s', async (name, type) => {
    const { log } = await owned(Object.assign(new Volume(), { type }));
    expect(log.status().sharedVolume).toBe(name);
  });
});

test('on a local file system, the lock has no counter and no timer', async () => {
  const { volume, log } = await owned(Object.assign(new Volume(), { type: 0xef53 }));
  expect(volume.lock).toMatch(/^\{"token":"\w+","pid":\d+,"bootId":"first","started":"[^"]*","namespace":"pid:\[1\]"/);
  expect(log.status()).not.toHaveProperty('sharedVolume');
  expect(volume.tickers.size).toBe(0);
});

// On Windows, the owner's named pipe needs no folder, so it would outlive this simulated reboot.
testWith([POSIX], 'on a local file system, a log opens at once after a reboot', async () => {
  const { volume, other } = await owned(Object.assign(new Volume(), { type: 0xef53 }));
  await other.open();
  expect([volume.time, volume.tickers.size]).toEqual([0, 0]);
});
