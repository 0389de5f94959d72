/** The rules of macOS and Windows that have mutants. A mutant cannot reach the child processes of `lock-platforms.test.ts`. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { LINUX, newFolder, testWith } from '@dsys/machine-kit';
import { expect, onTestFinished, vi } from 'vitest';
import { thisProcess } from '../src/file/holder.ts';
import { acquireLock, rejectIfInUse } from '../src/file/lock.ts';
import { nodeFiles } from '../src/file/node-files.ts';
import { listenAsOwner, probeOwner, socketName } from '../src/file/owner-liveness.ts';

/** Makes this process look like one on a platform without `/proc`, until the test ends. */
function imitate(platform: string): void {
  const [actual, read] = [process.platform, fs.readFileSync];
  const spy = vi.spyOn(fs, 'readFileSync');
  spy.mockImplementation((path, options) => read(String(path).startsWith('/proc/') ? 'missing' : path, options));
  syncBuiltinESMExports();
  Object.defineProperty(process, 'platform', { value: platform });
  onTestFinished(() => {
    Object.defineProperty(process, 'platform', { value: actual });
    spy.mockRestore();
    syncBuiltinESMExports();
    vi.unstubAllEnvs();
  });
}

testWith([LINUX], 'on macOS, the start time of a process is the same in every time zone', () => {
  imitate('darwin');
  const [utc, tokyo] = ['UTC0', 'JST-9'].map((zone) => {
    vi.stubEnv('TZ', zone);
    return thisProcess().started;
  });
  expect(utc).toContain(String(process.pid));
  expect(tokyo).toBe(utc);
});

testWith([LINUX], 'on Windows, a lock whose pipe is gone is stale, although its pid has been reused', async () => {
  const folder = newFolder('dsys-lock-');
  imitate('win32');
  const holder = { ...thisProcess(), hasPipe: true };
  fs.writeFileSync(join(folder, 'lock'), JSON.stringify(holder));
  expect(await rejectIfInUse(nodeFiles, folder)).toMatchObject({ token: holder.token });
});

/** Starts an owner in a folder, and then moves the folder to a path that is too long for the address of a socket. */
async function ownerInLongPath() {
  const root = fs.mkdtempSync('/tmp/dsys-lock-'); // The usual temporary folder may be too long for the owner itself.
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const [short, folder] = [join(root, 'log'), join(root, 'a'.repeat(110))];
  fs.mkdirSync(short);
  const holder = { ...thisProcess(), listens: true };
  const socket = (await listenAsOwner(short, holder.token))!;
  onTestFinished(socket.end);
  fs.writeFileSync(join(short, 'lock'), JSON.stringify(holder));
  fs.renameSync(short, folder);
  return { folder, token: holder.token, end: socket.end };
}

testWith([LINUX], 'on macOS, a live owner keeps its lock in a long path', async () => {
  imitate('darwin');
  const { folder, token } = await ownerInLongPath();
  expect(await probeOwner(folder, token)).toBe('alive');
  await expect(acquireLock(nodeFiles, folder, { takeOver: true })).rejects.toMatchObject({ code: 'log-in-use' });
});

for (const socket of ['left', 'deleted']) {
  testWith(
    [LINUX],
    `on macOS, a dead owner's lock in a long path is taken over if its socket was ${socket}`,
    async () => {
      imitate('darwin');
      const { folder, token, end } = await ownerInLongPath();
      await end();
      if (socket === 'deleted') fs.rmSync(join(folder, socketName(token)));
      const lock = await acquireLock(nodeFiles, folder, { takeOver: false });
      expect(fs.readdirSync(folder)).toEqual(['lock']);
      await lock.release();
    },
  );
}
