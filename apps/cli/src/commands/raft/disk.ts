/** Reads the data folder of a stopped node. */
import { type DiskState, readDisk } from '@dsys/raft';
import type { StoredRecord } from '@dsys/wal';
import type { ClosedLog } from '@dsys/wal/file';
import type { Context } from '../../shared/context.ts';
import { readNodeDisk } from '../wal/node-disk.ts';

/** The contents of a node's data folder. */
export interface NodeDisk {
  readonly log: ClosedLog;
  /** The records, up to the damage if there is any. */
  readonly records: readonly StoredRecord[];
  readonly state: DiskState;
}

/** Reads a folder without modifying it. Throws an input error if it is not a Raft data folder, or is in use. */
export const readRaftDisk = (context: Context, folder: string): Promise<NodeDisk> =>
  readNodeDisk('raft', context, folder, ({ log, records }) => ({
    log,
    records,
    state: readDisk(records, { isDamaged: log.damage !== null }),
  }));
