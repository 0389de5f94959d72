/** The system calls that durability depends on. Only a power failure would reveal their absence in a file's contents. */
import { constants, copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { newFolder, POSIX, testWith } from '@dsys/machine-kit';
import { expect, onTestFinished, test } from 'vitest';
import { libuvPool } from '../src/file/file-call.ts';
import { ioThreads } from '../src/file/io-scheduler.ts';
import { filesOn } from '../src/file/node-files.ts';

/** Returns real files, and the paths that the system has made durable since their last write. */
function observedFiles() {
  const opened = new Map<unknown, { path: string; flags: number }>();
  const durable = new Set<string>();
  const files = filesOn({
    sharesThreadPool: true,
    run(call, done) {
      libuvPool.run(call, (error, result) => {
        if (call.name === 'open') opened.set(result, { path: call.args[0] as string, flags: call.args[1] as number });
        if (call.name === 'fsync' || call.name === 'fdatasync') durable.add(opened.get(call.args[0])!.path);
        if (call.name === 'write') {
          const { path, flags } = opened.get(call.descriptor)!;
          if (flags & constants.O_DSYNC) durable.add(path);
          else durable.delete(path);
        }
        done(error, result);
      });
    },
  });
  const folder = newFolder('dsys-node-files-');
  return { files, durable, folder, path: join(folder, 'file') };
}

test('a plain write is durable only after sync()', async () => {
  const { files, durable, path } = observedFiles();
  const file = await files.open(path, 'create');
  await file.write(Uint8Array.of(1), 0);
  expect([...durable]).toEqual([]);
  await file.sync();
  expect([...durable]).toEqual([path]);
  await file.close();
});

test.each(['create', 'write'] as const)('writeDurably() is durable when it completes, in %s mode', async (mode) => {
  const { files, durable, path } = observedFiles();
  if (mode === 'write') writeFileSync(path, '');
  const file = await files.open(path, mode);
  await promisify(file.writeDurably.bind(file))(Uint8Array.of(1), 0);
  expect([...durable]).toEqual([path]);
  await file.close();
});

testWith([POSIX], 'syncFolder() makes the folder durable', async () => {
  const { files, durable, folder } = observedFiles();
  await files.syncFolder(folder);
  expect([...durable]).toEqual([folder]);
});

test.each([
  ['an I/O thread', ioThreads],
  ['the thread pool', libuvPool],
])('on Windows, a file keeps its identity although stat() reports device 0, through %s', async (_, runner) => {
  const path = join(newFolder('dsys-node-files-'), 'file');
  writeFileSync(path, '');
  copyFileSync(path, `${path}.copy`);
  const files = filesOn({
    sharesThreadPool: true,
    run: (call, done) =>
      runner.run(call, (error, result) => done(error, call.name === 'stat' ? { ...result, dev: 0n } : result)),
  });
  const file = await files.open(path, 'read');
  const { platform } = process;
  Object.defineProperty(process, 'platform', { value: 'win32' });
  onTestFinished(() => {
    Object.defineProperty(process, 'platform', { value: platform });
    return file.close();
  });

  expect(await files.identityOf(path)).toBe(await file.identity());
  expect(await files.identityOf(`${path}.copy`)).not.toBe(await file.identity());
});
