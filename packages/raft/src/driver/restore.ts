/** Initializes the storage of a new cluster's first node from a survivor's disk or a backup. */
import { BrandedError, outOfRange, wrongType } from '@dsys/codec';
import { appendAll } from '@dsys/core/snapshots';
import type { Storage } from '@dsys/wal';
import { encodeRecords } from '../codec/records.ts';
import type { RecoveryResult } from '../storage/disaster-recovery.ts';
import type { RaftRecord } from '../storage/record.ts';

/** Thrown when the copied snapshot does not match the size or checksum in its record. */
export class WrongSnapshot extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/raft WrongSnapshot';
  override readonly name: string = 'WrongSnapshot';
  /** The snapshot is corrupted, or does not belong to this log. Repeat the restore from another survivor. */
  readonly code = 'raft-wrong-snapshot';
}

/**
 * Writes the result of `recoverFromSurvivor` to empty storage. Start the node afterwards with {@link RaftNode.restart}.
 * If this function fails, discard the storage.
 *
 * @param survived - The result of `recoverFromSurvivor`.
 * @param snapshot - The data of `survived.snapshot`, or `null` if there is no snapshot.
 * @throws RangeError if the storage is not empty.
 * @throws {@link WrongSnapshot} if the data does not match the snapshot record.
 * @example
 * ```ts
 * import { openBackup, recoverFromSurvivor } from '@dsys/raft';
 * import { restoreCluster } from '@dsys/raft/driver';
 * import type { Storage } from '@dsys/wal';
 *
 * declare const file: AsyncIterable<Uint8Array>;
 * declare const storage: Storage;
 * const backup = await openBackup(file);
 * const member = { id: 'n1', incarnation: 1, address: '10.0.0.1:7001' };
 * const result = recoverFromSurvivor(backup.records, { to: { cluster: 'shop-2' }, member });
 * await restoreCluster(storage, result, backup.bytes);
 * ```
 */
export async function restoreCluster(
  storage: Storage,
  survived: Pick<RecoveryResult, 'records' | 'snapshot'>,
  snapshot: AsyncIterable<Uint8Array> | null,
): Promise<void> {
  if (typeof storage?.status !== 'function') throw wrongType('storage', 'a storage', storage);
  if (!Array.isArray(survived?.records)) throw wrongType('survived', '{ records, snapshot }', survived);
  if (storage.status().nextPosition !== 1) {
    throw new RangeError('storage must be empty, or its records would be mixed with the restored cluster');
  }

  const { records, snapshot: point } = withoutUid(survived);
  if (point !== null) {
    if (snapshot === null) throw outOfRange('snapshot', `the bytes of "${point.name}"`, snapshot);
    if (typeof snapshot !== 'object' || !(Symbol.asyncIterator in snapshot || Symbol.iterator in snapshot)) {
      throw wrongType('snapshot', 'an async iterable of Uint8Arrays', snapshot);
    }
    const writer = await storage.snapshots.create(point.name);
    for await (const chunk of snapshot) await writer.write(chunk);
    const { bytes, checksum } = await writer.finish();
    if (bytes !== point.bytes || checksum !== point.checksum) {
      throw new WrongSnapshot(`Snapshot "${point.name}" does not match its record in the log. Use another survivor.`);
    }
  }

  // Write the identity last, so that no node can start from the partial records that a crash would leave.
  const inOrder = [...records.filter(isNoIdentity), ...records.filter((record) => !isNoIdentity(record))];
  await appendAll(storage, encodeRecords(inOrder));
}

/** Removes the old cluster's UID from the snapshot name, so that each restored cluster gets a new UID. */
function withoutUid({
  records,
  snapshot,
}: Pick<RecoveryResult, 'records' | 'snapshot'>): Pick<RecoveryResult, 'records' | 'snapshot'> {
  if (snapshot === null) return { records, snapshot };
  const renamed = { ...snapshot, name: `founding-${snapshot.index}` };
  return {
    records: records.map((record) => (record.type === 'snapshot' ? { ...record, snapshot: renamed } : record)),
    snapshot: renamed,
  };
}

const isNoIdentity = ({ type }: RaftRecord): boolean => type !== 'identity';
