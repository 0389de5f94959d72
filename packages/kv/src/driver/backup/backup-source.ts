/** The input of a restore or an export: its options, its chunks, and the store in it. */
import { createReadStream } from 'node:fs';
import { isDecodeError, type OptionNames, wrongType } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import { readSessionTable } from '@dsys/core/sessions';
import { WrongBackup } from '@dsys/raft';
import { readSnapshot } from '../../store/restore.ts';
import type { Store } from '../../store/store.ts';

/** The progress of a restore or an export. */
export interface BackupProgress {
  /** The current step: copying and verifying the file, loading its keys, or writing them in the other format. */
  readonly phase: 'verifying' | 'loading' | 'writing';
  /** Number of bytes that this step has processed. */
  readonly bytes: number;
  /** Estimated size of this step, in bytes. It is never less than `bytes`. */
  readonly totalBytes: number;
}

/** The options for reading a backup. */
export interface BackupSourceOptions {
  /** The path or the chunks of a file from `backup`, `dsys kv backup`, `dsys raft backup` or `etcdctl snapshot save`. */
  readonly backup: string | AsyncIterable<Uint8Array>;
  /**
   * Callback for the progress. It is called after every chunk.
   *
   * @defaultValue none
   */
  readonly onProgress?: (progress: BackupProgress) => void;
  /**
   * Aborts the operation. An aborted restore leaves nothing behind.
   *
   * @defaultValue none
   */
  readonly signal?: AbortSignal;
}

export const SOURCE_OPTION_NAMES: OptionNames<BackupSourceOptions> = { backup: true, onProgress: true, signal: true };

/** Reports the number of bytes processed so far, and throws if the operation was aborted. */
type Reporter = (bytes: number) => void;

export const reporterOf =
  ({ onProgress, signal }: BackupSourceOptions, phase: BackupProgress['phase'], totalBytes: number): Reporter =>
  (bytes) => {
    onProgress?.({ phase, bytes, totalBytes: Math.max(bytes, totalBytes) });
    signal?.throwIfAborted();
  };

export async function* reported(chunks: AsyncIterable<Uint8Array>, report: Reporter): AsyncGenerator<Uint8Array, void> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    report(bytes);
    yield chunk;
  }
}

/** Validates the options, and yields the file. */
export async function* chunksOf({ backup, onProgress, signal }: BackupSourceOptions): AsyncGenerator<Uint8Array, void> {
  shared.checkSignal(signal);
  if (onProgress !== undefined && typeof onProgress !== 'function') {
    throw wrongType('onProgress', 'a function', onProgress);
  }
  if (typeof backup !== 'string' && typeof backup?.[Symbol.asyncIterator] !== 'function') {
    throw wrongType('backup', 'a path, or an async iterable of Uint8Arrays', backup);
  }

  for await (const chunk of typeof backup === 'string' ? createReadStream(backup) : backup) {
    signal?.throwIfAborted();
    yield chunk;
  }
}

/** Loads the store as a member would, because the backup of any other Raft service has the same file format. */
export async function storeIn(snapshot: AsyncGenerator<Uint8Array, void>): Promise<Store> {
  try {
    const sessions = await readSessionTable(snapshot);
    const registry = await readSessionTable(sessions.rest);
    return await readSnapshot(registry.rest);
  } catch (cause) {
    if (!isDecodeError(cause)) throw cause;
    throw new WrongBackup('it holds another Raft service, or a store of a newer release, or it is corrupt', { cause });
  } finally {
    await snapshot.return();
  }
}
