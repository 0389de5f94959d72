/** Power failures, full disks and other limits on real file systems. */

import { execFileSync, spawnSync } from 'node:child_process';
import {
  closeSync,
  lstatSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  openSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeWith, type FileSystemKind, LoopDisk, MKFS, MOUNTS, POSIX, testWith } from '@dsys/machine-kit';
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { openLog } from '../src/file/index.ts';
import { acquireLock } from '../src/file/lock.ts';
import { nodeFiles } from '../src/file/node-files.ts';
import { writeRestoredLog } from '../src/file/restore.ts';
import { acquireLock as acquireReleased } from './released-lock.ts';

const { path: root, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-disks-'));
const disks: LoopDisk[] = [];
afterEach(() => {
  for (const disk of disks.splice(0)) disk.remove();
});
afterAll(remove);

const SMALL = { segmentBytes: 1 << 20 };

const keep = (disk: LoopDisk): LoopDisk => {
  disks.push(disk);
  return disk;
};

async function contents(log: { load(): AsyncIterable<{ bytes: Uint8Array }> }): Promise<string[]> {
  const found: string[] = [];
  for await (const { bytes } of log.load()) found.push(Buffer.from(bytes).toString());
  return found;
}

/** Fills a disk completely, and returns the path of the filler file. */
function fill(disk: LoopDisk): string {
  const path = join(disk.folder, 'filler');
  const file = openSync(path, 'a');
  for (let size = 1 << 20; size >= 1;)
    try {
      writeSync(file, Buffer.alloc(size, 1));
    } catch (error) {
      expect((error as { code: string }).code).toBe('ENOSPC');
      size >>= 1;
    }
  closeSync(file);
  spawnSync('sync', ['--file-system', disk.folder]);
  return path;
}

const text = (bytes: number, number: number): Uint8Array => Buffer.from(`${number} `.padEnd(bytes, 'x'));

const KINDS: readonly FileSystemKind[] = ['ext4', 'xfs', 'btrfs'];

for (const kind of KINDS)
  describeWith([MOUNTS, MKFS[kind]], `on ${kind}`, () => {
    test('a log opened just before a power failure reopens with all acknowledged records', {
      tags: kind === 'ext4' ? [] : 'extended',
    }, async () => {
      const disk = keep(new LoopDisk(root, kind));
      mkdirSync(join(disk.folder, 'data'));
      const log = await openLog(join(disk.folder, 'data/log'), SMALL);
      await log.append([Buffer.from('acknowledged')]);
      const after = keep(disk.afterPowerCut());
      await log.close(); // A power cut also ends the owner. The disk image still contains its lock.
      const again = await openLog(join(after.folder, 'data/log'));
      expect(await contents(again)).toEqual(['acknowledged']);
      await again.close();
    });

    test('a full disk causes log-full, and appends resume when space is freed', { tags: 'extended' }, async () => {
      const disk = keep(new LoopDisk(root, kind));
      const folder = join(disk.folder, 'log');
      const log = await openLog(folder, SMALL);
      const expected: string[] = [];
      let code: string | null = null;
      const tryToAppend = async (bytes: number): Promise<void> => {
        const records = [1, 2, 3].map((n) => text(bytes, expected.length + n));
        code = await log.append(records).then(
          () => null,
          (error: { code: string }) => error.code,
        );
        if (code === null) expected.push(...records.map((record) => Buffer.from(record).toString()));
      };
      await tryToAppend(100);
      const filler = fill(disk);
      while (code === null) await tryToAppend(50_000);
      expect(code).toBe('log-full');
      for (let tries = 0; tries < 5; tries++) await tryToAppend(50_000);
      expect(log.status().state).toBe('open');
      rmSync(filler);
      await tryToAppend(100);
      expect(code).toBeNull();
      await log.close();
      const again = await openLog(folder);
      expect(await contents(again)).toEqual(expected);
      await again.close();
    });

    test('a log opens on a full disk, takes essential records, and can be compacted', {
      tags: 'extended',
    }, async () => {
      const disk = keep(new LoopDisk(root, kind));
      const folder = join(disk.folder, 'log');
      const log = await openLog(folder, SMALL);
      for (let n = 0; n < 30; n++) await log.append([text(50_000, n)]);
      await log.close();
      fill(disk);
      for (let start = 0; start < 5; start++) {
        const again = await openLog(folder);
        expect((await contents(again)).length).toBe(30 + start);
        await again.append([text(50, start)], { essential: true });
        await again.close();
      }
      const last = await openLog(folder);
      const { first } = await last.compact(30, [text(50, 99)]);
      expect(first).toBe(36);
      expect((await contents(last)).length).toBe(7);
      await last.close();
    });

    if (kind !== 'xfs')
      test('a log from the first release, which reserves no space for a lock, opens and locks on a full disk', {
        tags: 'extended',
      }, async () => {
        const disk = keep(new LoopDisk(root, kind));
        const folder = join(disk.folder, 'log');
        await (await openLog(folder, SMALL)).close();
        rmSync(join(folder, 'spare-0.tmp'));
        fill(disk);
        const log = await openLog(folder);
        expect(lstatSync(join(folder, 'lock')).isSymbolicLink()).toBe(true);
        await expect(openLog(folder)).rejects.toMatchObject({ code: 'log-in-use' });
        await expect(acquireReleased(nodeFiles, folder, { takeOver: false })).rejects.toThrow();
        await log.close();
        expect(readdirSync(folder)).not.toContain('lock');
      });
  });

describeWith([MOUNTS, MKFS.btrfs], 'under a btrfs quota', () => {
  /** Returns a subvolume, and a function that sets its quota. */
  function volumeWithQuota(size: string) {
    const btrfs = (...args: string[]) => execFileSync('btrfs', args, { stdio: 'ignore' });
    const disk = keep(new LoopDisk(root, 'btrfs'));
    const volume = join(disk.folder, 'volume');
    const setQuota = (to: string) => btrfs('qgroup', 'limit', to, volume);
    btrfs('quota', 'enable', disk.folder);
    btrfs('subvolume', 'create', volume);
    setQuota(size);
    return { volume, setQuota };
  }

  test('appends fail with log-full, and resume once the quota is raised', { tags: 'extended' }, async () => {
    const { volume, setQuota } = volumeWithQuota('20M');
    const folder = join(volume, 'log');
    const log = await openLog(folder, SMALL);
    const expected: string[] = [];
    async function append(): Promise<void> {
      const record = text(200_000, expected.length);
      await log.append([record]);
      expected.push(record.toString());
    }
    async function fillQuota(): Promise<void> {
      for (;;) await append();
    }
    await expect(fillQuota()).rejects.toMatchObject({ code: 'log-full' });
    expect(log.status().state).toBe('open');

    setQuota('200M');
    await append();
    await log.close();
    const again = await openLog(folder);
    expect(await contents(again)).toEqual(expected);
    await again.close();
  });

  test('a new log fails with log-full, which mentions quotas', { tags: 'extended' }, async () => {
    const { volume } = volumeWithQuota('1K');
    await expect(openLog(join(volume, 'data/log'), SMALL)).rejects.toMatchObject({
      code: 'log-full',
      message: expect.stringContaining('quotas'),
    });
  });
});

describeWith([MOUNTS], 'on a tmpfs', () => {
  function mountWith(options: string): string {
    const folder = mkdtempSync(join(root, 'tmpfs-'));
    execFileSync('mount', ['-t', 'tmpfs', '-o', options, 'tmpfs', folder]);
    onTestFinished(() => void execFileSync('umount', ['--lazy', folder]));
    return folder;
  }

  test.each(['log', 'data/guests/log'])('a new or restored log in a read-only %s fails with EROFS', async (path) => {
    const folder = join(mountWith('ro'), path);
    await expect(openLog(folder, SMALL)).rejects.toMatchObject({ code: 'EROFS' });
    await expect(writeRestoredLog(folder, async () => undefined)).rejects.toMatchObject({ code: 'EROFS' });
  });

  test('without free inodes, a start fails with log-full, which mentions them, and leaves no unhandled rejection', async () => {
    const disk = mountWith('nr_inodes=32');
    const folder = join(disk, 'log');
    await (await openLog(folder, SMALL)).close();
    expect(() => {
      for (let i = 0; ; i++) writeFileSync(join(disk, `filler-${i}`), '');
    }).toThrow('ENOSPC');

    // The lock's symbolic link fails while its draft is still being removed.
    const makeSymlink = vi.fn(nodeFiles.makeSymlink);
    async function remove(path: string): Promise<void> {
      await Promise.allSettled(makeSymlink.mock.results.map(({ value }) => value));
      return nodeFiles.remove(path);
    }
    const onUnhandled = vi.fn();
    process.on('unhandledRejection', onUnhandled);
    onTestFinished(() => void process.off('unhandledRejection', onUnhandled));

    await expect(acquireLock({ ...nodeFiles, makeSymlink, remove }, folder, { takeOver: false })).rejects.toMatchObject(
      {
        code: 'log-full',
        message: expect.stringContaining('inodes'),
      },
    );
    expect([makeSymlink.mock.calls.length, onUnhandled.mock.calls]).toEqual([1, []]);
  });
});

testWith([POSIX], 'a log behind a dangling symbolic link fails with ENOENT', async () => {
  const link = join(root, 'dangling');
  symlinkSync(join(root, 'unmounted'), link);
  await expect(openLog(link, SMALL)).rejects.toMatchObject({ code: 'ENOENT' });
});
