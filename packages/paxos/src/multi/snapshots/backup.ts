/**
 * A Multi-Paxos backup is a snapshot with a header. The file uses the `plog` format from `@dsys/core/snapshots`. The
 * header has an identity record and a snapshot record.
 */
import { BrandedError } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import { type BackupFormat, openBackupFile, sealBackupHead } from '@dsys/core/snapshots';
import { encodeRecords } from '../codec/records.ts';
import type { LogSnapshot } from '../replication/entry.ts';
import type { LogState } from '../state.ts';
import { replay } from '../storage/replay.ts';

/** A Multi-Paxos backup whose header has been read. */
export interface LogBackup {
  /** The node that took the backup. */
  readonly from: Identity;
  /** Metadata of the snapshot, including the last slot that it covers. */
  readonly snapshot: LogSnapshot;
  /**
   * The snapshot's contents. Corruption is reported with `WrongLogBackup` at the end of the stream, so read to the end
   * before using them.
   */
  readonly bytes: AsyncIterable<Uint8Array>;
}

/** The file is not a complete, valid Multi-Paxos backup. */
export class WrongLogBackup extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/paxos WrongLogBackup';
  override readonly name: string = 'WrongLogBackup';
  /** The file is truncated, corrupted or of another kind. Use another copy, or take a new backup. */
  readonly code = 'paxos-wrong-backup';

  constructor(what: string, options?: { readonly cause?: unknown }) {
    super(`The backup is incomplete or invalid: ${what}. Take a new backup.`, options);
  }
}

/** The header limit allows for configurations with listed quorums. */
const HEAD = { kind: 'plog', version: 1, maxHeadBytes: 8 << 20 } as const;

/** A function, so that bundles that never open a backup can drop the reader. */
const formatOf = (): BackupFormat<Pick<LogBackup, 'from' | 'snapshot'>> => ({
  ...HEAD,
  read(records) {
    const { identity: from, snapshot } = replay(records);
    return from === null || snapshot === null ? null : { from, snapshot };
  },
  wrong: (what, options) => new WrongLogBackup(what, options),
});

/** Encodes the header that precedes the snapshot. */
export function encodeLogBackupHead(
  { identity, configurationHash }: Readonly<LogState>,
  snapshot: LogSnapshot,
): Uint8Array {
  const records = encodeRecords([
    { type: 'identity', identity, since: 0, mark: configurationHash, founders: null },
    { type: 'snapshot', snapshot },
  ]);
  return sealBackupHead(HEAD, records);
}

/**
 * Reads the header of a Multi-Paxos backup and returns a stream of its snapshot. Errors from `chunks` are propagated.
 *
 * @param chunks - The backup file, in chunks of any size.
 * @throws {@link WrongLogBackup} if the header is invalid.
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 * import { openLogBackup } from '@dsys/paxos';
 *
 * const { from, snapshot } = await openLogBackup(createReadStream('visits.backup'));
 * console.log(from.cluster, snapshot.index);
 * ```
 */
export async function openLogBackup(chunks: AsyncIterable<Uint8Array>): Promise<LogBackup> {
  const { head, bytes } = await openBackupFile(chunks, formatOf());
  return { ...head, bytes };
}
