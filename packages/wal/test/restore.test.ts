/** A restored log appears in its directory completely or not at all. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { newFolder, POSIX, testWith } from '@dsys/machine-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openLog, remedyIfNotEmpty, writeRestoredLog } from '../src/file/index.ts';

const SMALL = { segmentBytes: 16_384 };

async function write(log): Promise<string> {
  const snapshot = await log.snapshots.create('state');
  await snapshot.finish();
  await log.append([Uint8Array.of(1), Uint8Array.of(2)]);
  return 'written';
}

const restore = (dir: string) => writeRestoredLog(dir, write, SMALL);

async function expectComplete(dir: string): Promise<void> {
  await using log = await openLog(dir, { create: 'never' });
  expect(log.status().nextPosition).toBe(3);
  expect(await log.snapshots.list()).toMatchObject([{ name: 'state' }]);
}

/** Calls `before` ahead of each rename by which the restore publishes its files. */
function onRename(before: () => void): () => void {
  const { rename } = fs.promises;
  const spy = vi.spyOn(fs.promises, 'rename').mockImplementation(async (from, to) => {
    before();
    await rename(from, to);
  });
  syncBuiltinESMExports();
  const stop = (): void => {
    spy.mockRestore();
    syncBuiltinESMExports();
  };
  onTestFinished(stop);
  return stop;
}

test('a directory and its parents are created', async () => {
  const dir = join(newFolder('dsys-restore-'), 'a', 'b');
  expect(await restore(dir)).toBe('written');
  expect(fs.readdirSync(dir)).not.toContain('unfinished-restore');
  await expectComplete(dir);
});

test('a directory with lost+found is filled, and not replaced, as a mount point requires', async () => {
  const dir = newFolder('dsys-restore-');
  fs.mkdirSync(join(dir, 'lost+found'));
  const { ino } = fs.statSync(dir);
  await restore(dir);
  expect([fs.statSync(dir).ino, fs.existsSync(join(dir, 'lost+found'))]).toEqual([ino, true]);
  await expectComplete(dir);
});

testWith([POSIX], 'a symbolic link to an empty directory stays a link', async () => {
  const [target, link] = [newFolder('dsys-restore-'), join(newFolder('dsys-restore-'), 'link')];
  fs.symlinkSync(target, link);
  await restore(link);
  await expectComplete(target);
});

test('after a kill at any step, no log opens, and deleting the named files allows another restore', {
  tags: 'extended',
}, async () => {
  const [dir, copies] = [newFolder('dsys-restore-'), [] as string[]];
  const copy = (): void => {
    copies.push(newFolder('dsys-killed-'));
    fs.cpSync(dir, copies.at(-1)!, { recursive: true, filter: (path) => !/lock|\.tmp$/.test(path.slice(dir.length)) });
  };
  const stop = onRename(copy);
  await writeRestoredLog(dir, (log) => write(log).then(copy), SMALL);
  stop();

  expect(copies.length).toBeGreaterThan(4);
  for (const killed of copies) {
    await expect(openLog(killed)).rejects.toThrow('has not finished');
    const { message } = await restore(killed).catch((error) => error);
    for (const path of /delete (.*) and restore again/.exec(message)![1]!.split(', '))
      fs.rmSync(path, { recursive: true });
    await restore(killed);
    await expectComplete(killed);
  }
});

test('while a restore runs, a node and a second restore are refused, and do not disturb it', async () => {
  const dir = newFolder('dsys-restore-');
  const intrude = async (log) => {
    await expect(openLog(dir)).rejects.toMatchObject({ code: 'log-other-kind' });
    await expect(restore(dir)).rejects.toThrow(`delete ${join(dir, 'unfinished-restore')} and`);
    await write(log);
  };
  await writeRestoredLog(dir, intrude, SMALL);
  await expectComplete(dir);
  expect(await remedyIfNotEmpty(dir)).toBe('Choose a folder that is empty or does not exist.');
});

test('a failure while the files move removes them, and the directories that the restore created', async () => {
  const root = newFolder('dsys-restore-');
  let count = 0;
  onRename(() => {
    if (++count === 3) throw new Error('EIO');
  });
  await expect(restore(join(root, 'a', 'b'))).rejects.toThrow('EIO');
  expect(fs.readdirSync(root)).toEqual([]);
});
