/** The rules of macOS and Windows that have mutants. A mutant cannot reach the child processes of `lock-platforms.test.ts`. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { LINUX, newFolder, testWith } from '@dsys/machine-kit';
import { expect, onTestFinished, vi } from 'vitest';
import { thisProcess } from '../src/file/holder.js';
import { rejectIfInUse } from '../src/file/lock.js';
import { nodeFiles } from '../src/file/node-files.js';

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
