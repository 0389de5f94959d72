import { join } from 'node:path';
import { type DamagedLog, WalError } from '../errors.js';
import type { SnapshotStore } from '../snapshot.js';
import type { Position, StoredRecord } from '../storage.js';
import { pathOf, readFolder, SNAPSHOTS } from './folder.js';
import { readRecords } from './load.js';
import { refuseInUse } from './lock.js';
import { nodeFiles } from './node-files.js';
import { sourceOf, surveyLog } from './scan.js';
import { FileSnapshots } from './snapshots.js';

/** A log that no process has open, as `openLog` would find it. */
export interface ClosedLog {
  readonly folder: string;
  /** How often the log has been opened. */
  readonly boot: number;
  readonly firstPosition: Position;
  readonly nextPosition: Position;
  /** Whether part of an unacknowledged flush lies behind the end. `openLog` will cut it off. */
  readonly isTorn: boolean;
  /** The damage, if there is any. `load` throws it after the good records before it. */
  readonly damage: DamagedLog | null;
  readonly snapshots: Pick<SnapshotStore, 'read' | 'list'>;
  /** As `Storage.load`. */
  load(): AsyncIterable<StoredRecord>;
}

/**
 * Reads a log as a node would at its start, but changes nothing. Use it to look at a log before you start its node.
 * Rejects as `openLog` with `create: 'never'` does, and with `log-in-use` while the node runs.
 */
export async function readLog(folder: string): Promise<ClosedLog> {
  const path = pathOf(folder);
  const contents = await readFolder(nodeFiles, path);
  if (contents?.manifest == null) throw new WalError('log-missing', `there is no log in ${path}`);
  await refuseInUse(nodeFiles, path);
  const { manifest } = contents;
  const { end, segments, damage } = await surveyLog(sourceOf(nodeFiles, path, manifest, contents.segments));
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
      // The survey found these records good a moment ago.
      if (fault !== null) throw new WalError('log-damaged', `${path} has changed while it was read: ${fault.reason}`);
    },
  };
}
