/**
 * Writes a restored log into its directory, so that a node starts on all of it or not at all.
 *
 * The log cannot be written elsewhere and renamed into place: a mount point cannot be replaced, nor can any directory on
 * Windows. It is written into the subdirectory `unfinished-restore` instead, and its files then move up, the manifest
 * last. Every release refuses to open a directory that has such an entry and no manifest.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { outOfRange } from '@dsys/codec';
import { errorCode } from './filesystem.ts';
import { LOST_AND_FOUND, MANIFEST, pathOf, SNAPSHOTS, UNFINISHED_RESTORE } from './folder.ts';
import { systemClock } from './lease.ts';
import type { FileLog } from './log.ts';
import { nodeFiles } from './node-files.ts';
import { type OpenLogOptions, openLog } from './open.ts';
import { retryWhileShared } from './sharing-errors.ts';

const whenUnshared = (call: () => Promise<void>): Promise<void> => retryWhileShared(nodeFiles, systemClock.sleep, call);

const CHOOSE_ANOTHER = 'Choose a folder that is empty or does not exist.';

/**
 * Creates a log in a directory that is empty or does not exist, with the contents that `write` gives it. If `write`
 * rejects, nothing is left behind.
 *
 * @throws RangeError if the directory is not empty.
 * @internal
 */
export async function writeRestoredLog<T>(
  dir: string,
  write: (log: FileLog) => Promise<T>,
  options: OpenLogOptions = {},
): Promise<T> {
  const folder = pathOf(dir);
  const draft = join(folder, UNFINISHED_RESTORE);
  const remedy = await remedyIfNotEmpty(dir);
  if (remedy !== null) throw notEmpty(dir, remedy);

  const missing = missingFolders(folder);
  /** What to delete after a failure, the newest first. */
  const written: string[] = [];
  try {
    for (const path of missing.toReversed()) {
      // With `recursive`, Node.js would report a read-only file system as `ENOENT`.
      await mkdir(path, { mode: path === folder ? 0o700 : 0o777 }).catch((error: unknown) => {
        if (errorCode(error) !== 'EEXIST') throw error;
      });
    }

    // Only one of two concurrent restores creates the draft. A node that has locked the directory first is seen next.
    await mkdir(draft);
    written.unshift(draft);
    if ((await entriesOf(folder)).length > 1) throw notEmpty(dir, CHOOSE_ANOTHER);

    const result = await writeLog(draft, write, options);

    const moveUp = async (name: string): Promise<void> => {
      await whenUnshared(() => rename(join(draft, name), join(folder, name)));
      written.unshift(join(folder, name));
    };
    for (const name of (await readdir(draft)).sort()) if (name !== MANIFEST) await moveUp(name);
    await nodeFiles.syncFolder(folder);
    await moveUp(MANIFEST);
    await nodeFiles.syncFolder(folder);

    await whenUnshared(() => rmdir(draft));
    return result;
  } catch (error) {
    for (const path of written) await whenUnshared(() => rm(path, { recursive: true, force: true }));
    // Another process may have put files into a new parent.
    for (const path of missing) await rmdir(path).catch(() => undefined);
    throw error;
  }
}

/**
 * Returns `null` if a log can be restored into a directory, and otherwise tells the operator what to do.
 *
 * @internal
 */
export async function remedyIfNotEmpty(dir: string): Promise<string | null> {
  const names = await entriesOf(dir);
  if (names.length === 0) return null;
  if (names.includes(MANIFEST) || !names.includes(UNFINISHED_RESTORE)) return CHOOSE_ANOTHER;

  const isLeftOver = (name: string): boolean =>
    name === UNFINISHED_RESTORE || name === SNAPSHOTS || /^(?:\d{16}|spare-\d+)\.(?:wal|tmp)$/.test(name);
  const paths = names.filter(isLeftOver).map((name) => join(dir, name));
  return `An earlier restore has not finished. Unless it is still running, delete ${paths.join(', ')} and restore again.`;
}

async function entriesOf(folder: string): Promise<string[]> {
  try {
    return (await readdir(folder)).filter((name) => name !== LOST_AND_FOUND).sort();
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return [];
    throw error;
  }
}

/** Lists a directory and its ancestors as far as they do not exist, the innermost first. */
function missingFolders(path: string): string[] {
  return existsSync(path) || path === dirname(path) ? [] : [path, ...missingFolders(dirname(path))];
}

async function writeLog<T>(folder: string, write: (log: FileLog) => Promise<T>, options: OpenLogOptions): Promise<T> {
  const log = await openLog(folder, options);
  try {
    const result = await write(log);
    await log.close();
    return result;
  } catch (error) {
    await log.close().catch(() => undefined);
    throw error;
  }
}

function notEmpty(dir: string, remedy: string): Error {
  const error = outOfRange('dir', 'an empty directory, or one that does not exist', dir);
  if (remedy !== CHOOSE_ANOTHER) error.message += `. ${remedy}`;
  return error;
}
