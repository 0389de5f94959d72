/** The data folder of the first node of a new cluster. */
import { mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import type { Storage } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import type { Option } from 'commander';
import { integerOption } from '../../shared/command.js';
import { inputError, Stopped, usageError } from '../../shared/exit.js';
import { cannotRead, syncFolder } from '../../shared/file.js';

/** The log of a new node, and the way to stop its making. */
export interface Disk {
  /** As the node's `openLog` has it. An existing log keeps its own, and so the largest record that it takes. */
  readonly segmentBytes?: number | undefined;
  readonly signal?: AbortSignal;
}

export const segmentOption = (): Option =>
  integerOption(
    '--segment-bytes <n>',
    'the segmentBytes of its log, where the nodes set them: a multiple of 4096 (default: 16 MiB)',
    16_384,
    2 ** 30,
  );

/** A segment has so much beside the largest record, and a bit less. */
const BESIDE_BYTES = 8_192;

/**
 * Makes the folder of a new cluster's first node. The folder gets its name when all of it is on disk. If a step fails
 * before that, or `signal` aborts, nothing is left. Throws an input error for a folder that can't be written, and refusals of names and
 * backups as they are.
 */
export async function writeNodeDisk(
  folder: string,
  found: (storage: Storage) => Promise<void>,
  { segmentBytes, signal }: Disk = {},
): Promise<void> {
  const path = resolve(folder);
  const parent = dirname(path);
  let draft: string | null = null;
  try {
    await mkdir(parent, { recursive: true });
    draft = await mkdtemp(join(parent, `.${basename(path)}-`));
    const sizes = segmentBytes === undefined ? {} : { segmentBytes, maxRecordBytes: segmentBytes - BESIDE_BYTES };
    const storage = await openLog(draft, sizes);
    try {
      await found(storage);
    } finally {
      await storage.close();
    }
    if (signal?.aborted) throw new Stopped();
    await rename(draft, path);
    await syncFolder(parent);
  } catch (error) {
    if (draft !== null) await rm(draft, { recursive: true, force: true });
    const { code, message } = error as NodeJS.ErrnoException;
    // A wrong name or backup is no fault of the folder.
    if (code === undefined || code === 'bad-option' || code.endsWith('-wrong-backup')) throw error;
    const hint = 'Name the segmentBytes of the old nodes’ logs with --segment-bytes.';
    throw inputError(`${folder} can't be written: ${message}`, code === 'record-too-large' ? hint : undefined);
  }
}

/** Refuses the old cluster's name, since two clusters of one name would accept each other's nodes. */
export function refuseSameName(old: string, name: string): void {
  if (old === name)
    throw usageError(
      `the new cluster can't be called ${name} too`,
      'Nodes of the old cluster could join the new one. Choose another name.',
    );
}

/** Refuses a folder that is not empty, before the command reads or asks anything. */
export async function refuseFull(folder: string): Promise<void> {
  const names = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    throw error.code === 'ENOTDIR' ? inputError(`${folder} is a file`) : cannotRead(folder, error);
  });
  if (names.length > 0)
    throw inputError(`the folder ${folder} is not empty`, 'Name an empty folder, or one that is not there yet.');
}
