/** The data folder of the first node of a new cluster. */
import type { Storage } from '@dsys/wal';
import { remedyIfNotEmpty, writeRestoredLog } from '@dsys/wal/file';
import type { Option } from 'commander';
import { integerOption } from '../../shared/command.ts';
import { inputError, Stopped, usageError } from '../../shared/exit.ts';
import { cannotRead } from '../../shared/file.ts';

/** Log settings for a new node, and a signal that aborts its creation. */
export interface Disk {
  /**
   * Must match the node's `openLog` option. An existing log keeps its segment size, which also limits the record size.
   */
  readonly segmentBytes?: number | undefined;
  readonly signal?: AbortSignal;
}

export const segmentOption = (): Option =>
  integerOption(
    '--segment-bytes <n>',
    'the log’s segmentBytes, if the nodes set it: a multiple of 4096 (default: 16 MiB)',
    16_384,
    2 ** 30,
  );

/** Upper bound on the bytes that a segment needs in addition to its largest record. */
const SEGMENT_OVERHEAD_BYTES = 8_192;

/**
 * Creates the data folder of a new cluster's first node. No node can start on it until it is fully on disk. If
 * a step fails, or `signal` aborts, nothing is left behind. Throws an input error if the folder cannot be
 * written; errors about invalid names or backups are rethrown unchanged.
 */
export async function writeNodeDisk(
  folder: string,
  found: (storage: Storage) => Promise<void>,
  { segmentBytes, signal }: Disk = {},
): Promise<void> {
  const sizes =
    segmentBytes === undefined ? {} : { segmentBytes, maxRecordBytes: segmentBytes - SEGMENT_OVERHEAD_BYTES };
  const write = async (storage: Storage): Promise<void> => {
    await found(storage);
    if (signal?.aborted) throw new Stopped();
  };

  try {
    await writeRestoredLog(folder, write, sizes);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    // An invalid name or backup is not a problem with the folder.
    if (code === undefined || code === 'bad-option' || code.endsWith('-wrong-backup')) throw error;
    const hint = 'Pass the segmentBytes of the old nodes’ logs with --segment-bytes.';
    throw inputError(`${folder} can't be written: ${message}`, code === 'record-too-large' ? hint : undefined);
  }
}

/** Rejects the old cluster's name, because two clusters with the same name would accept each other's nodes. */
export function refuseSameName(old: string, name: string): void {
  if (old === name) {
    throw usageError(
      `the new cluster can't be called ${name} too`,
      'Nodes of the old cluster could join the new one. Choose another name.',
    );
  }
}

export const RESTORE_ORDER = 'The backup comes first, then the new data folder: restore <file> <folder>.';

/** Rejects a non-empty folder before the command reads or prompts for anything. */
export async function refuseFull(folder: string, hintIfFile?: string): Promise<void> {
  const remedy = await remedyIfNotEmpty(folder).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ENOTDIR' ? inputError(`${folder} is a file`, hintIfFile) : cannotRead(folder, error);
  });
  if (remedy !== null) throw inputError(`the folder ${folder} is not empty`, remedy);
}
