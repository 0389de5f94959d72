/** The limits on what a replica stores: siblings, CRDT entries, bytes and hints. */

import type { NodeId } from '@dsys/transport';
import { MAX_ACTORS, MAX_COUNT, MAX_ENTRIES, MAX_METADATA_BYTES } from '../codec/limits.ts';
import type { RefusalReason } from '../message.ts';
import { type KeyRecord, metadataBytesOf, valueBytesOf } from '../records/record.ts';
import type { Versions } from '../records/version-vector.ts';
import type { QuorumState } from '../state.ts';

/**
 * Returns the per-replica limit that the record exceeds, if any. Other replicas can accept as much
 * concurrently, and the merged result must still fit in one record.
 */
export function exceededLimit(
  { settings }: QuorumState,
  record: Versions,
  isCrdtRecord: boolean,
): RefusalReason | null {
  if (record.siblings.length > (isCrdtRecord ? MAX_ENTRIES : settings.maxSiblings)) {
    return isCrdtRecord ? 'entries' : 'siblings';
  }
  return valueBytesOf(record) > settings.maxValueBytes || metadataBytesOf(record) > MAX_METADATA_BYTES / 4
    ? 'size'
    : null;
}

/** Returns the maximum size of a record's values that this node's storage and transport allow. */
export const maxRecordValueBytes = (s: QuorumState): number => 2 * s.placement.maxCopies * s.maxStoredValueBytes;

/**
 * Checks the hint limit, and that the merged record can be decoded and fits in a frame (see `maxEncodedRecordBytes`).
 */
export function isWithinLimits(s: QuorumState, home: NodeId, latest: KeyRecord | null, merged: KeyRecord): boolean {
  const { settings } = s;
  if (home !== s.id && latest === null && hintCountOf(s) >= settings.maxHints) return false;
  return (
    (merged.type === 'register' ? merged.stamp.count <= MAX_COUNT : merged.seen.length <= MAX_ACTORS) &&
    valueBytesOf(merged) <= maxRecordValueBytes(s) &&
    metadataBytesOf(merged) <= MAX_METADATA_BYTES
  );
}

/** Returns the number of hints on this node. */
export function hintCountOf({ id, tables }: QuorumState): number {
  let sum = 0;
  for (const [home, table] of tables) if (home !== id) sum += table.size;
  return sum;
}
