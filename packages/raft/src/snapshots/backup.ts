/**
 * The backup file format: the records of a node that has just taken a snapshot, followed by that snapshot.
 *
 *     envelope "raft": count │ identity │ hardState │ snapshot        length-prefixed records
 *     snapshot data, of the size given in the snapshot record
 *
 * A backup is restored like a survivor's disk: `recoverFromSurvivor` builds a new cluster from its records.
 */
import { BrandedError } from '@dsys/codec';
import { type BackupFormat, openBackupFile, sealBackupHead } from '@dsys/core/snapshots';
import type { StoredRecord } from '@dsys/wal';
import { encodeRecords } from '../codec/records.ts';
import { readDisk } from '../storage/disk.ts';
import type { Identity } from '../storage/record.ts';
import type { SnapshotPoint } from './snapshot-point.ts';

/** A backup whose header has been read. Returned by {@link openBackup}. */
export interface Backup {
  /** The node that created the backup. */
  readonly from: Identity;
  /** Metadata of the snapshot in the backup. */
  readonly snapshot: SnapshotPoint;
  /** The records to pass to {@link recoverFromSurvivor}. */
  readonly records: readonly StoredRecord[];
  /**
   * The snapshot data. If it is corrupted, the iterator throws {@link WrongBackup} at the end, so read all of it before
   * you use it.
   */
  readonly bytes: AsyncIterable<Uint8Array>;
}

/** Thrown when a file is not a complete, valid backup. */
export class WrongBackup extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/raft WrongBackup';
  override readonly name: string = 'WrongBackup';
  /** The file is truncated, corrupted or not a Raft backup. Use another copy, or take a new backup. */
  readonly code = 'raft-wrong-backup';

  constructor(what: string, options?: { readonly cause?: unknown }) {
    super(`Invalid backup: ${what}. Use another backup.`, options);
  }
}

/** The size limit fits three lists of 1,024 members with their addresses. */
const HEAD = { kind: 'raft', version: 1, maxHeadBytes: 2 << 20 } as const;

/** A function rather than a constant, so that bundlers can drop the reader when it is unused. */
const formatOf = (): BackupFormat<Pick<Backup, 'from' | 'snapshot'>> => ({
  ...HEAD,
  read(records) {
    const { identity: from, snapshot } = readDisk(records);
    return from === null || snapshot === null ? null : { from, snapshot };
  },
  wrong: (what, options) => new WrongBackup(what, options),
});

/** Encodes the header of a backup file, which precedes the snapshot data. */
export function encodeBackupHead(from: Identity, snapshot: SnapshotPoint): Uint8Array<ArrayBuffer> {
  const records = encodeRecords([
    { type: 'identity', identity: from },
    { type: 'hardState', term: snapshot.term, votedFor: null },
    { type: 'snapshot', snapshot },
  ]);
  return sealBackupHead(HEAD, records);
}

/**
 * Reads the header of a backup that `RaftNode.backup` created.
 *
 * @param chunks - The backup file, in chunks of any size. Errors from this iterable are passed on.
 * @throws {@link WrongBackup} if the header is invalid.
 * @example
 * ```ts
 * import { openBackup } from '@dsys/raft';
 *
 * declare const file: AsyncIterable<Uint8Array>;
 * const backup = await openBackup(file);
 * console.log(backup.from.cluster, backup.snapshot.index);
 * ```
 */
export async function openBackup(chunks: AsyncIterable<Uint8Array>): Promise<Backup> {
  const { head, records, bytes } = await openBackupFile(chunks, formatOf());
  return { ...head, records, bytes };
}
