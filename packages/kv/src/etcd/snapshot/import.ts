/**
 * Builds a store from etcd's database, by the rules of `restore` in etcd's `server/storage/mvcc/kvstore.go`. It replays
 * the changes in order and frees each version that a later one replaces, so etcd's history takes no memory.
 */
import { Buffer } from 'node:buffer';
import { WrongBackup } from '@dsys/raft';
import type { KeyValue } from '../../model.ts';
import { Lease } from '../../store/leases.ts';
import { MAX_REQUEST_BYTES } from '../../store/request-codec.ts';
import type { Sliced } from '../../store/slices.ts';
import { Store } from '../../store/store.ts';
import { NO_SLOT } from '../../store/versions.ts';
import { type Item, malformed } from './bbolt-format.ts';
import type { BboltReader } from './bbolt-reader.ts';
import { COMPACTION_KEYS, decodeKeyValue, decodeLease, decodeRevision, isTombstone } from './records.ts';

/** The length up to which an error message shows a key. */
const SHOWN_KEY_BYTES = 200;

export function isAuthEnabled(database: BboltReader): boolean {
  for (const { key, value } of database.items('auth')) if (key.toString() === 'authEnabled') return value[0] === 1;
  return false;
}

/**
 * Returns the current keys and the leases, compacted at the latest revision. It yields after every record.
 *
 * @throws WrongBackup
 */
export function* importStore(database: BboltReader): Sliced<Store> {
  if (!database.has('key') || !database.has('meta')) {
    throw new WrongBackup('it is a bbolt database, but not that of etcd');
  }

  const store = new Store();
  for (const { value } of database.items('lease')) {
    const { id, ttlSeconds } = decodeLease(value);
    store.leases.add(new Lease(id, ttlSeconds, 0));
    yield;
  }

  for (const change of database.items('key')) {
    replay(store, change);
    yield;
  }

  // If the latest changes were deletes, a compaction may have removed them.
  for (const { key, value } of database.items('meta')) {
    if (COMPACTION_KEYS.includes(key.toString())) store.revision = Math.max(store.revision, decodeRevision(value));
  }

  for (const { slots, length } of store.index.leaves) for (const slot of slots.subarray(0, length)) admit(store, slot);
  store.compact(store.revision);
  return store;
}

function replay(store: Store, change: Item): void {
  const revision = decodeRevision(change.key);
  store.revision = Math.max(store.revision, revision);

  // `etcdutl snapshot restore --bump-revision` leaves an empty record (`unsafeBumpBucketsRevision` in its source).
  if (change.value.length === 0) return;

  const record = decodeKeyValue(change.value);
  if (isTombstone(change.key)) {
    remove(store, record.key);
  } else if (isConsistent(record, revision)) {
    replace(store, record);
  } else {
    throw malformed(`the record of revision ${revision} is inconsistent`);
  }
}

const isConsistent = ({ key, createRevision, modRevision, version }: KeyValue, revision: number): boolean =>
  key.length > 0 &&
  modRevision === revision &&
  createRevision >= 1 &&
  createRevision <= revision &&
  version >= 1 &&
  version < Number.MAX_SAFE_INTEGER / 2;

function replace({ index, versions, leases, revision }: Store, record: KeyValue): void {
  // etcd also keeps a key whose lease is missing, and never expires it.
  const isOrphan = record.lease !== 0n && !leases.has(record.lease);
  const cursor = index.seek(record.key);
  const slot = versions.add(isOrphan ? { ...record, lease: 0n } : record, NO_SLOT);
  index.set(cursor, slot, cursor.slot === NO_SLOT ? 1 : 0, revision);
  if (cursor.slot !== NO_SLOT) versions.remove(cursor.slot);
}

function remove({ index, versions }: Store, key: Uint8Array): void {
  const cursor = index.seek(key);
  if (cursor.slot === NO_SLOT) return;
  index.leaves[cursor.leaf]!.live--;
  index.remove(cursor);
  versions.remove(cursor.slot);
}

/** Counts a current version. Only these must fit the size limit, so that deleting a large key in etcd is a remedy. */
function admit(store: Store, slot: number): void {
  const { versions } = store;
  const key = versions.keyView(slot);
  const bytes = key.length + versions.valueView(slot).length;
  if (bytes > MAX_REQUEST_BYTES) {
    const shown = encodeURI(Buffer.from(key.subarray(0, SHOWN_KEY_BYTES)).toString());
    throw new WrongBackup(
      `the key "${shown}" and its value have ${bytes} bytes, but the limit is ${MAX_REQUEST_BYTES}. Shorten or delete it in etcd`,
    );
  }
  store.addLive(slot, versions.lease(slot));
}
