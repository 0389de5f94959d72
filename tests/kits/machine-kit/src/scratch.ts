import { existsSync, mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Creates a scratch directory, in memory if there is enough space. A killed process loses the same data there, and I/O
 * is only slow if a test injects it. `TMPDIR` overrides the location.
 */
export function newScratch(prefix: string): string {
  const memory = '/dev/shm';
  const hasSpace = existsSync(memory) && freeBytesOn(memory) > NEEDED_BYTES;
  return mkdtempSync(join(process.env['TMPDIR'] === undefined && hasSpace ? memory : tmpdir(), prefix));
}

const NEEDED_BYTES = 2 ** 31;

function freeBytesOn(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}

const folders = new Set<string>();

/** Creates a directory that is removed when this process exits. Test files in one worker can share it. */
export function newFolder(prefix: string): string {
  if (folders.size === 0) {
    process.once('exit', () => {
      for (const folder of folders) rmSync(folder, { recursive: true, force: true });
    });
    // Vitest stops workers with this signal, which would otherwise skip the cleanup.
    process.once('SIGTERM', () => process.exit());
  }
  const folder = mkdtempSync(join(tmpdir(), prefix));
  folders.add(folder);
  return folder;
}
