import { randomBytes } from 'node:crypto';
import { closeSync, fstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { blockThreadPool, newFolder, POSIX, testWith } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import { perform } from '../src/file/file-call.ts';
import { readEntireFile } from '../src/file/filesystem.ts';
import { openLog } from '../src/file/index.ts';
import { IoThread } from '../src/file/io-thread.ts';
import { thisMachine } from '../src/file/machine.ts';
import { nodeFiles } from '../src/file/node-files.ts';

const root = newFolder('dsys-io-');
const { files } = thisMachine;

testWith(
  [POSIX],
  "a log opens, changes segments, stores a snapshot and closes while libuv's pool is blocked",
  async () => {
    blockThreadPool();
    const log = await openLog(join(root, 'blocked'), { segmentBytes: 16_384 });
    for (let i = 0; i < 5; i++) await log.append([new Uint8Array(10_000)]);
    const snapshot = await log.snapshots.create('state');
    await snapshot.write(Uint8Array.of(7));
    await snapshot.finish();
    await log.compact(5, []);
    expect(log.status()).toMatchObject({ firstPosition: 5, durablePosition: 5, segments: 1 });
    expect(log.status().sharesThreadPool).toBeUndefined();
    expect(await log.snapshots.list()).toMatchObject([{ name: 'state', bytes: 1 }]);
    await log.close();
  },
);

test('a write and a read that exceed the shared memory are complete', async () => {
  const path = join(root, 'größer');
  const bytes = randomBytes((4 << 20) + 100).subarray(3);
  const file = await files.open(path, 'create');
  await file.write(bytes, 5);
  await file.close();
  expect(bytes.equals(readFileSync(path).subarray(5))).toBe(true);
  expect(bytes.equals((await readEntireFile(files, path)).subarray(5))).toBe(true);
});

test('errors have the message and the fields that Node.js gives them', async () => {
  const errorsOf = async (system: typeof files) => {
    const describe = (error: Error) => ({ ...error, message: error.message, isError: error instanceof Error });
    const folder = await system.open(root, 'read');
    const ofWrite = await folder.write(Uint8Array.of(1), 0).catch(describe);
    await folder.close();
    return [ofWrite, await system.rename(join(root, 'missing'), join(root, 'other')).catch(describe)];
  };
  const errors = await errorsOf(files);
  expect(errors).toMatchObject([{ code: 'EBADF' }, { code: 'ENOENT' }]);
  expect(errors).toEqual(await errorsOf(nodeFiles));
});

test('closing a file twice does not close the file that has reused its descriptor', async () => {
  const first = await files.open(join(root, 'first'), 'create');
  await first.close();
  const second = await files.open(join(root, 'second'), 'create');
  await first.close();
  expect(await second.size()).toBe(0);
  await second.close();
});

test('when a thread exits, its call is rejected, and the files that it opened stay open', async () => {
  const thread = await new Promise<IoThread>((resolve) => {
    const starting: IoThread = new IoThread({ onReady: () => resolve(starting), onExit() {} });
  });
  const runner = { sharesThreadPool: false, run: thread.run.bind(thread) };
  const descriptor = await perform<number>(runner, { name: 'open', args: [root, 'r'] });
  thread.stop();
  const callForever = async () => {
    for (;;) await perform(runner, { name: 'fstat', args: [descriptor] });
  };
  await expect(callForever()).rejects.toThrow('the I/O thread exited during a call of fstat');
  expect(fstatSync(descriptor).isDirectory()).toBe(true);
  closeSync(descriptor);
});
