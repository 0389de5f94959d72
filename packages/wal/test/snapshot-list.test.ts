import { expect, test } from 'vitest';
import type { FileSystem } from '../src/file/filesystem.ts';
import { FileSnapshots } from '../src/file/snapshots.ts';

test('a listing omits a snapshot that is removed after the folder was read', async () => {
  const files = {
    list: async () => ['removed.snap'],
    open: () => Promise.reject(Object.assign(new Error('no such file'), { code: 'ENOENT' })),
  } as unknown as FileSystem;
  expect(await FileSnapshots.inspect(files, 'snapshots').list()).toEqual([]);
});
