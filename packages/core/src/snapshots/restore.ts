/** The disk of a new cluster's first node, which is made from a backup. */
import { outOfRange, wrongType } from '@dsys/codec';
import type { Storage } from '@dsys/wal';

/** Refuses a storage that holds something, and the old cluster's name for the new one: nodes of the two could join each other. */
export function checkNewDisk(
  storage: Storage,
  { cluster, old }: { readonly cluster: string; readonly old: string },
): void {
  if (typeof storage?.status !== 'function') throw wrongType('storage', 'a storage', storage);
  if (old === cluster)
    throw outOfRange('cluster', `another than ${JSON.stringify(cluster)}, whose nodes could join`, cluster);
  const { nextPosition } = storage.status();
  if (nextPosition !== 1)
    throw outOfRange('storage', 'empty, or two clusters would be mixed', `records up to ${nextPosition - 1}`);
}

/** Appends all records in order, as many at once as the storage takes. */
export async function appendAll(
  storage: Pick<Storage, 'append' | 'maxAppendBytes'>,
  records: Iterable<Uint8Array>,
): Promise<void> {
  if (typeof storage?.append !== 'function') throw wrongType('storage', 'a storage', storage);
  if (typeof records?.[Symbol.iterator] !== 'function') throw wrongType('records', 'Uint8Arrays', records);
  let batch: Uint8Array[] = [];
  let bytes = 0;
  for (const record of records) {
    const size = record.length + 32; // as `Storage.maxAppendBytes` counts
    if (batch.length > 0 && bytes + size > storage.maxAppendBytes) {
      await storage.append(batch);
      batch = [];
      bytes = 0;
    }
    batch.push(record);
    bytes += size;
  }
  await storage.append(batch);
}
