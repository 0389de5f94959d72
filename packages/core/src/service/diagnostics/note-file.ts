/**
 * Stores the note of `poison-detector.ts` as the first line of the file `running-call` in a data directory. The note must
 * only survive the process, so it is never synced. All releases ignore unknown files next to an existing log.
 */
import { nodeModule } from '../../clients/runtime.ts';
import type { NoteFile } from './poison-detector.ts';

interface Files {
  openSync(path: string, flags: string): number;
  readSync(descriptor: number, target: Uint8Array): number;
  writeSync(descriptor: number, text: string, position: number): number;
  closeSync(descriptor: number): void;
  unlinkSync(path: string): void;
}

const MAX_NOTE_BYTES = 4_096;

/** Open the directory's log first, because the log's lock excludes other processes. */
export function noteFileIn(dir: string): NoteFile {
  const files = nodeModule<Files>('node:fs');
  const path = `${dir}/running-call`;
  let descriptor: number | undefined;
  let hasFailed = false;

  function read(): string {
    const source = files.openSync(path, 'r');
    try {
      const bytes = new Uint8Array(MAX_NOTE_BYTES);
      return new TextDecoder().decode(bytes.subarray(0, files.readSync(source, bytes))).split('\n')[0]!;
    } finally {
      files.closeSync(source);
    }
  }

  const remove = (): void => ignoringErrors(() => files.unlinkSync(path));

  return {
    read: () => ignoringErrors(read) ?? '',
    write(line) {
      if (hasFailed) return;
      try {
        descriptor ??= files.openSync(path, 'w');
        files.writeSync(descriptor, `${line}\n`, 0);
      } catch {
        hasFailed = true;
        remove(); // The previous note would name the wrong call.
      }
    },
    close() {
      if (descriptor !== undefined) ignoringErrors(() => files.closeSync(descriptor!));
      descriptor = undefined;
    },
    remove,
  };
}

function ignoringErrors<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
