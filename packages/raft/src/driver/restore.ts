/** The disk of a new cluster's first node, made from the disk of a survivor, or from a backup. */
import { outOfRange, wrongType } from '@dsys/codec';
import { appendAll } from '@dsys/core/snapshots';
import type { Storage } from '@dsys/wal';
import { encodeRecords } from '../codec/records.js';
import type { RecoveryResult } from '../disaster-recovery.js';
import type { RaftRecord } from '../record.js';

/** A snapshot that was copied is not the one that its record names. */
export class WrongSnapshot extends Error {
  override readonly name: string = 'WrongSnapshot';
  readonly code = 'raft-wrong-snapshot';
}

/**
 * Writes the result of `recoverFromSurvivor` to an empty storage; `RaftNode.restart` goes on from there. `snapshot`
 * gives the bytes of `survived.snapshot`. Rejects with `RangeError` for a storage that holds something, and with
 * `WrongSnapshot`. After any failure nothing that was written is of use: throw the storage away.
 */
export async function restoreCluster(
  storage: Storage,
  survived: Pick<RecoveryResult, 'records' | 'snapshot'>,
  snapshot: AsyncIterable<Uint8Array> | null,
): Promise<void> {
  if (typeof storage?.status !== 'function') throw wrongType('storage', 'a storage', storage);
  if (!Array.isArray(survived?.records)) throw wrongType('survived', '{ records, snapshot }', survived);
  if (storage.status().nextPosition !== 1)
    throw new RangeError('storage must be empty: what is on this one would be mixed with another cluster');
  const { records, snapshot: point } = withoutNumber(survived);
  if (point !== null) {
    if (snapshot === null) throw outOfRange('snapshot', `the bytes of "${point.name}"`, snapshot);
    if (typeof snapshot !== 'object' || !(Symbol.asyncIterator in snapshot || Symbol.iterator in snapshot))
      throw wrongType('snapshot', 'an async iterable of Uint8Arrays', snapshot);
    const writer = await storage.snapshots.create(point.name);
    for await (const chunk of snapshot) await writer.write(chunk);
    const { bytes, checksum } = await writer.finish();
    if (bytes !== point.bytes || checksum !== point.checksum)
      throw new WrongSnapshot(`Snapshot "${point.name}" is not the one that the log names: take another survivor.`);
  }
  // The identity comes last. A crash before it leaves a disk that is nobody's, and no node goes on from a part of the
  // records.
  const inOrder = [...records.filter(isNoIdentity), ...records.filter((record) => !isNoIdentity(record))];
  await appendAll(storage, encodeRecords(inOrder));
}

/** The snapshot's name ends with the number of the old cluster. Each copy of a backup becomes a cluster with a number of its own. */
function withoutNumber({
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
