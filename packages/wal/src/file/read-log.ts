import { join } from 'node:path';
import { type DamagedLog, WalError } from '../errors.ts';
import type { SnapshotStore } from '../snapshot.ts';
import type { Position, StoredRecord } from '../storage.ts';
import { pathOf, readFolder, SNAPSHOTS } from './folder.ts';
import { readRecords } from './load.ts';
import { rejectIfInUse } from './lock.ts';
import { nodeFiles } from './node-files.ts';
import { scanLog, sourceOf } from './scan.ts';
import { FileSnapshots } from './snapshots.ts';

/** A read-only view of a closed log, as returned by {@link readLog}. */
export interface ClosedLog {
  /** Absolute path of the log directory. */
  readonly folder: string;
  /** Number of times that the log has been opened for writing. */
  readonly boot: number;
  /** Position of the first record that has not been compacted. */
  readonly firstPosition: Position;
  /** Position that the next record would get. */
  readonly nextPosition: Position;
  /** Whether the log ends in a torn write, which `openLog` will truncate. */
  readonly isTorn: boolean;
  /** The first corruption, or `null`. `load` throws it after yielding the intact records before it. */
  readonly damage: DamagedLog | null;
  /** Read-only access to the log's snapshots. */
  readonly snapshots: Pick<SnapshotStore, 'read' | 'list'>;
  /** Yields the records in order, like `Storage.load`. */
  load(): AsyncIterable<StoredRecord>;
}

/**
 * Reads a closed log as crash recovery would, without modifying it. Use it to check a log before you start its node.
 * Rejects like {@link openLog} with `create: 'never'`, including `log-in-use` while the log is open.
 *
 * @example
 * ```ts
 * import { readLog } from '@dsys/wal/file';
 *
 * const log = await readLog('data/log');
 * console.log(log.firstPosition, log.nextPosition, log.damage);
 * ```
 */
export async function readLog(folder: string): Promise<ClosedLog> {
  const path = pathOf(folder);
  const contents = await readFolder(nodeFiles, path);
  if (contents?.manifest == null) throw new WalError('log-missing', `there is no log in ${path}`);

  await rejectIfInUse(nodeFiles, path);
  const { manifest } = contents;
  const { end, segments, damage } = await scanLog(sourceOf(nodeFiles, path, manifest, contents.segments));
  return {
    folder: path,
    boot: end.boot,
    firstPosition: end.start,
    nextPosition: end.nextPosition,
    isTorn: end.torn,
    damage,
    snapshots: FileSnapshots.inspect(nodeFiles, join(path, SNAPSHOTS)),
    async *load() {
      const upTo = (damage?.first ?? end.nextPosition) - 1;
      const fault = yield* readRecords(nodeFiles, path, manifest, segments, { start: end.start, upTo });
      if (damage !== null) throw damage;
      // The scan has just verified these records, so the files must have changed.
      if (fault !== null) throw new WalError('log-damaged', `${path} changed while it was being read: ${fault.reason}`);
    },
  };
}
