/**
 * The memory quota. A node needs the most JavaScript heap during a restart, when it holds every record of its log. If it runs
 * out of heap it cannot even restart, so it refuses to grow well before that. Deletes are always accepted.
 */
import { isDeleted, type KeyRecord, metadataBytesOf } from '../records/record.ts';
import type { QuorumState } from '../state.ts';

/** The heap that is reserved for a key and for each value, apart from the text of the key and its version metadata. */
const KEY_OVERHEAD = 500;
const VALUE_OVERHEAD = 300;
/** Repairs and transfers may exceed the quota by this factor, because their writes are already acknowledged. */
const REPAIR_FACTOR = 1.25;
/** Share of the quota from which `health()` warns. */
export const WARN_FACTOR = 0.8;

/** Returns the heap that is reserved for a record. The bytes of its values are outside the heap, and do not count. */
export const heapBytesOf = (key: string, record: KeyRecord): number =>
  KEY_OVERHEAD + 2 * key.length + metadataBytesOf(record) + VALUE_OVERHEAD * valueCountOf(record);

const valueCountOf = (record: KeyRecord): number => (record.type === 'register' ? 1 : record.siblings.length);

/** Whether replacing `before` by `after` would add a key or a value to a node that has reached its quota. */
export function exceedsQuota(
  { heapBytes, settings }: QuorumState,
  before: KeyRecord | null,
  after: KeyRecord,
  origin: 'client' | 'repair',
): boolean {
  const isLenient = origin === 'repair' || isDeleted(after);
  if (heapBytes < settings.quotaBytes * (isLenient ? REPAIR_FACTOR : 1)) return false;
  return before === null || (!isDeleted(after) && valueCountOf(after) > valueCountOf(before));
}
