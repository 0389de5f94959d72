import type { StoredRecord } from '@dsys/wal';
import { type ClosedLog, readLog } from '@dsys/wal/file';
import type { Context } from '../../shared/context.ts';
import { startProgress } from '../../shared/progress.ts';

/** A log that no node has open, and its records, up to the damage if there is any. */
export interface ClosedRecords {
  readonly log: ClosedLog;
  readonly records: readonly StoredRecord[];
}

/** Reads all records of a folder, and changes nothing. Throws the errors of `readLog`. */
export async function readClosedLog(context: Context, folder: string): Promise<ClosedRecords> {
  const records: StoredRecord[] = [];
  const progress = startProgress(context.io, { name: folder, unit: 'records', totalBytes: undefined });
  try {
    const log = await readLog(folder);
    let bytes = 0;
    try {
      for await (const record of log.load()) {
        context.throwIfStopped();
        records.push(record);
        bytes += record.bytes.length;
        progress.update(bytes, records.length);
      }
    } catch (error) {
      if (log.damage === null) throw error;
    }
    return { log, records };
  } finally {
    progress.stop();
  }
}
