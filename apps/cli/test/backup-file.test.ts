/** Saving a backup on file systems with and without hard links. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import files from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { newFolder } from '@dsys/machine-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { saveFile } from '../src/shared/backup-file.ts';

/** `vi.mock` would miss the modules that other test files have already loaded. */
function failOnce(name: 'link' | 'rename', code: string): void {
  const spy = vi.spyOn(files, name).mockRejectedValueOnce(Object.assign(new Error(code), { code }));
  syncBuiltinESMExports();
  onTestFinished(() => {
    const calls = spy.mock.calls.length;
    spy.mockRestore();
    syncBuiltinESMExports();
    expect(calls).toBe(1);
  });
}

function setUp() {
  const folder = newFolder('dsys-backup-');
  const file = join(folder, 'nightly');
  const context = { io: { stderr: {}, env: {} }, throwIfStopped: () => undefined };
  return {
    file,
    save: () => saveFile(context, { file, responses: [Readable.from(['new'])], read: text }),
    contents: () =>
      readdirSync(folder)
        .sort()
        .map((name) => [name, readFileSync(join(folder, name), 'utf8')]),
  };
}
const KEPT = [expect.stringMatching(/\.part$/), 'new'];

test.each(['EPERM', 'ENOTSUP'])('a backup is saved if hard links fail with %s', async (code) => {
  const { save, contents } = setUp();
  failOnce('link', code);
  await save();
  expect(contents()).toEqual([['nightly', 'new']]);
});

test.each(['with', 'without'])('%s hard links, a file that has appeared meanwhile is not replaced', async (how) => {
  const { file, save, contents } = setUp();
  if (how === 'without') failOnce('link', 'EPERM');
  writeFileSync(file, 'old');
  await expect(save()).rejects.toThrow('could not be named');
  expect(contents()).toEqual([['nightly', 'old'], KEPT]);
});

test('a failed rename keeps the verified backup, and leaves no empty file', async () => {
  const { save, contents } = setUp();
  failOnce('link', 'EPERM');
  failOnce('rename', 'EIO');
  await expect(save()).rejects.toMatchObject({ hint: expect.stringContaining('.part') });
  expect(contents()).toEqual([KEPT]);
});
