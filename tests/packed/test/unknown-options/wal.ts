import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { inspectLog, openLog } from '@dsys/wal/file';
import type { Rows } from './rows.ts';

const records = [Uint8Array.of(1)];

async function inFolder(use) {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'options-'));
  return await use(folder.path);
}

const withLog = (use) =>
  inFolder(async (folder) => {
    const log = await openLog(folder);
    try {
      return await use(log);
    } finally {
      await log.close();
    }
  });

export const rows: Rows = {
  'new MemoryDisk': (unknown) => new MemoryDisk(unknown),
  'MemoryDisk.append': (unknown) => {
    const disk = new MemoryDisk();
    disk.open();
    return disk.append(records, unknown);
  },
  'MemoryDisk.crash': (unknown) => new MemoryDisk().crash(unknown),
  'new MemoryStorage': 'Only openMemory calls it.',
  'MemoryStorage.append': (unknown) => openMemory().append(records, unknown),
  'MemoryStorage.close': (unknown) => openMemory().close(unknown),
  'MemoryStorage.crash': (unknown) => openMemory().crash(unknown),
  openMemory: (unknown) => openMemory(new MemoryDisk(), unknown),
  'SnapshotStore.read': (unknown) => openMemory().snapshots.read(1, unknown)[Symbol.asyncIterator]().next(),
  'SnapshotStore.read: on files': (unknown) =>
    withLog((log) => log.snapshots.read(1, unknown)[Symbol.asyncIterator]().next()),
  'Storage.append': 'MemoryStorage and FileLog implement it.',
  'Storage.close': 'MemoryStorage and FileLog implement it.',
  '/file inspectLog': (unknown) => inFolder((folder) => inspectLog(folder, unknown).next()),
  '/file new FileLog': 'Only openLog calls it.',
  '/file FileLog.append': (unknown) => withLog((log) => log.append(records, unknown)),
  '/file FileLog.close': (unknown) => withLog((log) => log.close(unknown)),
  '/file openLog': (unknown) => inFolder((folder) => openLog(folder, unknown)),
  '/testing storageCases': 'It takes a harness, which the user implements.',
};
