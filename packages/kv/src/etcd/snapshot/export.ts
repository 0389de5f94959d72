/** Presents a store as the buckets of etcd's database. */
import { Buffer } from 'node:buffer';
import type { Store } from '../../store/store.ts';
import { NEVER } from '../../store/versions.ts';
import type { Item } from './bbolt-format.ts';
import type { Buckets } from './bbolt-writer.ts';
import { COMPACTION_KEYS, encodeKeyValue, encodeLease, encodeRevision } from './records.ts';

/** etcd fills these when it restores the snapshot or starts. */
const EMPTY_BUCKETS = ['alarm', 'auth', 'authRoles', 'authUsers', 'cluster', 'members', 'members_removed'];

/**
 * Returns the current keys and the leases, marked as compacted at `revision`. etcd continues from that revision even if
 * no key has it (`restore` in etcd's `server/storage/mvcc/kvstore.go`).
 */
export function bucketsOf({ index, versions, leases }: Store, revision: number): Buckets {
  const current = index.leaves
    .flatMap(({ slots, length }) => [...slots.subarray(0, length)])
    .filter((slot) => versions.endRevision(slot) === NEVER)
    .sort((a, b) => versions.modRevision(a) - versions.modRevision(b));

  function* changes(): Generator<Item> {
    let [previous, position] = [0, 0];
    for (const slot of current) {
      const record = versions.read(slot);
      position = record.modRevision === previous ? position + 1 : 0;
      previous = record.modRevision;
      yield { key: encodeRevision(record.modRevision, position), value: encodeKeyValue(record) };
    }
  }

  return {
    ...Object.fromEntries(EMPTY_BUCKETS.map((name) => [name, () => []])),
    key: changes,
    lease: () => Array.from(leases.values(), encodeLease).sort((a, b) => a.key.compare(b.key)),
    meta: () => COMPACTION_KEYS.map((name) => ({ key: Buffer.from(name), value: encodeRevision(revision) })),
  };
}
