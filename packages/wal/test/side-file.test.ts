import { mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { libuvPool } from '../src/file/file-call.ts';
import { sideFileAt } from '../src/file/side-file.ts';
import { MemoryDisk, openMemory } from '../src/index.ts';

function temporaryFolder(): string {
  const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'side-file-'));
  onTestFinished(remove);
  return folder;
}

test.each(['memory', 'disk'])('a side file in %s starts empty, fills gaps, and keeps its bytes', async (kind) => {
  const [storage, path] = [openMemory(), join(temporaryFolder(), 'side')];
  const open = () => (kind === 'disk' ? sideFileAt(path, libuvPool) : storage.sideFile('side'));
  const file = open();
  expect(await file.read()).toHaveLength(0);
  for (const offset of [2, 4, 0, 12]) await file.write(Uint8Array.of(offset + 1), offset);
  await file.close();

  const again = open();
  expect([...(await again.read())]).toEqual([1, 0, 3, 0, 5, 0, 0, 0, 0, 0, 0, 0, 13]);
  await again.close();
});

test('a side file that could not be opened is opened by a later write', async () => {
  const folder = join(temporaryFolder(), 'missing');
  const file = sideFileAt(join(folder, 'side'), libuvPool);
  await expect(file.read()).rejects.toMatchObject({ code: 'ENOENT' });
  mkdirSync(folder);
  await file.write(Uint8Array.of(1), 0);
  expect([...(await file.read())]).toEqual([1]);
  await file.close();
});

test('a side file in memory survives a crash, and neither a dead process nor a clone changes it', async () => {
  const disk = new MemoryDisk();
  const storage = openMemory(disk);
  const file = storage.sideFile('side');
  await file.write(Uint8Array.of(1), 0);
  storage.crash();
  await file.write(Uint8Array.of(2), 0);

  const cloned = openMemory(disk.clone()).sideFile('side');
  await cloned.write(Uint8Array.of(3), 1);
  expect([...(await cloned.read())]).toEqual([1, 3]);
  await cloned.write(Uint8Array.of(4), 0);
  expect([...(await openMemory(disk).sideFile('side').read())]).toEqual([1]);
});
