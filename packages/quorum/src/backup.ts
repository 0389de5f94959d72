/**
 * A backup of a store: all that each of its nodes has. Some of them may have missed a write or a deletion, so reading merges their records,
 * as the nodes do. `@dsys/core/snapshots` has the form of the file, of kind `qbak`; a node's records are those of its disk: the identity, the
 * rings, and those of its keys.
 */
import { type PartsFormat, readParts, sealPart } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import { identityOf, planOf, type RingPlan } from './cluster.js';
import { MAX_NAMES } from './codec/limits.js';
import { decodeRecord, encodeRecords } from './codec/records.js';
import type { QuorumRecord } from './disk-record.js';
import { isDeleted, type KeyRecord, mergeRecords } from './record.js';
import type { QuorumState } from './state.js';
import { countOf, versionName } from './version-vector.js';

/** All that the nodes of a store had. */
export interface StoreBackup {
  readonly cluster: string;
  /** The nodes of the store, and those of them whose keys are in the backup. */
  readonly nodes: readonly NodeId[];
  readonly from: readonly NodeId[];
  /** How many keys there are, without deleted ones. */
  readonly keys: number;
  /** The records of all keys, merged. */
  readonly records: ReadonlyMap<string, KeyRecord>;
  /** Stands for the copies and ranges of the store: one that is made of the backup has the same. */
  readonly mark: bigint;
}

/** A file that is no whole backup of a store. */
export class InvalidBackup extends Error {
  override readonly name: string = 'WrongStoreBackup';
  readonly code = 'quorum-wrong-backup';

  constructor(what: string, options?: { readonly cause?: unknown }) {
    super(`This is no whole backup: ${what}. Take another one.`, options);
  }
}

const FORMAT: PartsFormat = {
  kind: 'qbak',
  version: 1,
  wrong: (what, options) => new InvalidBackup(what, options),
};

const OTHER_STORES = 'its parts are of different stores';

/** A node's part of a backup, as of this call. */
export function backUp({ id, placement, rings, memory, settings, shelves }: QuorumState): AsyncIterable<Uint8Array> {
  const captured = Array.from(shelves, ([home, shelf]) => ({
    home: home === id ? null : home,
    keys: [...shelf.keys()],
    records: [...shelf.values()],
  }));
  const one = (record: QuorumRecord): Uint8Array => encodeRecords([record])[0]!;
  function* all(): Generator<Uint8Array> {
    const identity = identityOf(placement, id, settings.incarnation);
    yield one({ type: 'identity', identity, mark: placement.rules, memory });
    yield one({ type: 'rings', rings: { ...rings, now: planOf(rings.now), next: null } });
    for (const { home, keys, records } of captured)
      for (const [i, key] of keys.entries()) yield one({ type: 'keep', home, key, record: records[i]! });
  }
  return sealPart(FORMAT, all());
}

/**
 * Reads a backup to its end, in chunks of any size: the parts of several nodes, in any order. All keys are in memory then. Rejects with
 * `InvalidBackup`, and with the error of a chunk that can't be read.
 */
export async function openStoreBackup(chunks: AsyncIterable<Uint8Array>): Promise<StoreBackup> {
  const heads: Extract<QuorumRecord, { type: 'identity' }>[] = [];
  const rings: RingPlan[] = [];
  const records = new Map<string, KeyRecord>();
  await readParts(chunks, FORMAT, (bytes, place) => {
    const record = decodeRecord(bytes);
    if (record.type === 'identity' && place === 0) heads.push(record);
    else if (record.type === 'rings' && place === 1) rings.push(record.rings.now);
    else if (record.type === 'keep' && place > 1) {
      const known = records.get(record.key) ?? null;
      if (known !== null && known.type !== record.record.type) throw new InvalidBackup(OTHER_STORES);
      records.set(record.key, mergeRecords(known, record.record)!);
    } else throw new InvalidBackup(`it has a record of kind ${record.type} at place ${place}`);
  });
  const [head] = heads;
  const [ring] = rings;
  if (head === undefined || ring === undefined) throw new InvalidBackup('it does not say whose keys these are');
  const { cluster } = head.identity;
  if (heads.some(({ identity, mark }) => identity.cluster !== cluster || mark !== head.mark))
    throw new InvalidBackup(OTHER_STORES);
  if (rings.some(({ version }) => version !== ring.version))
    throw new InvalidBackup('the nodes of the store have changed while it was taken');
  let keys = 0;
  for (const record of records.values()) if (!isDeleted(record)) keys++;
  const from = heads.map(({ identity }) => identity.id).sort();
  if (new Set(from).size < from.length) throw new InvalidBackup(`it has parts of one node twice: ${from.join()}`);
  return { cluster, nodes: ring.members.map(({ id }) => id), from, keys, records, mark: head.mark };
}

/**
 * The record in a new store, null for a deleted key. Its versions and stamps are such that no node gives out: the new store's nodes count their
 * writes from 1 again, and may be called like the old ones.
 */
export function inNewStore(record: KeyRecord, id: NodeId): KeyRecord | null {
  if (isDeleted(record)) return null;
  // The incarnations of nodes begin at 1, so no write of the new store has the stamp of an old one.
  if (record.type === 'register') return { ...record, stamp: { ...record.stamp, incarnation: 0 } };
  const siblings = record.siblings.filter(({ value }) => value !== null);
  const names = new Map<string, string>();
  // The names have one length, so they keep the order of the old ones.
  for (const { by } of siblings)
    if (!names.has(by)) names.set(by, versionName(id, 0, { life: 0, losses: MAX_NAMES + names.size }));
  return {
    type: 'versions',
    seen: Array.from(names, ([by, name]) => ({ by: name, count: countOf(record.seen, by) })),
    siblings: siblings.map((sibling) => ({ ...sibling, by: names.get(sibling.by)! })),
  };
}
