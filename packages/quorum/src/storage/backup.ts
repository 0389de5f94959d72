/**
 * Writes and reads backups. A backup has one part per node. A node may have missed a write or a delete, so the reader
 * merges the records of all parts, as replicas do. The container format (kind `qbak`) comes from
 * `@dsys/core/snapshots`. Each part holds the node's log records: its identity, its rings and its keys.
 *
 * `docs/decisions/0072-backups-without-a-log.md` has the reasons and the rejected alternatives.
 */
import { BrandedError } from '@dsys/codec';
import { encodeBackupPart, type PartsFormat, readParts } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import { MAX_ACTORS } from '../codec/limits.ts';
import { decodeRecord, encodeRecords } from '../codec/records.ts';
import { identityOf, planOf, type RingPlan, rulesOf } from '../configuration/cluster.ts';
import { REST } from '../rebalancing/ring-transition.ts';
import { isDeleted, type KeyRecord, mapValues, mergeRecords } from '../records/record.ts';
import { countOf, versionName } from '../records/version-vector.ts';
import type { QuorumState } from '../state.ts';
import type { QuorumRecord } from './disk-record.ts';

/** The merged contents of a backup, as returned by {@link openStoreBackup}. */
export interface StoreBackup {
  /** Name of the cluster that was backed up. */
  readonly cluster: string;
  /** IDs of all members at the time of the backup. */
  readonly nodes: readonly NodeId[];
  /** IDs of the members that contributed a part. */
  readonly from: readonly NodeId[];
  /** Number of keys, excluding tombstones. */
  readonly keys: number;
  /** The merged record of every key. */
  readonly records: ReadonlyMap<string, KeyRecord>;
  /** Hash of the cluster's `n` and prefixes, including added ones. A restored cluster must use the same settings. */
  readonly mark: bigint;
}

/** Thrown when a backup is truncated, corrupted or inconsistent. Its `name` is `WrongStoreBackup`. */
export class InvalidBackup extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/quorum InvalidBackup';
  override readonly name: string = 'WrongStoreBackup';
  /** The backup failed validation for the reason in the message. Use another copy, or take a new backup. */
  readonly code = 'quorum-wrong-backup';

  constructor(what: string, options?: { readonly cause?: unknown }) {
    super(`The backup is incomplete or invalid: ${what}. Use another backup.`, options);
  }
}

const FORMAT: PartsFormat = {
  kind: 'qbak',
  version: 1,
  wrong: (what, options) => new InvalidBackup(what, options),
};

const MIXED_CLUSTERS = 'its parts belong to different clusters';

/** Returns this node's part of a backup, as of the time of the call. */
export function backUp({ id, placement, rings, history, settings, tables }: QuorumState): AsyncIterable<Uint8Array> {
  const captured = Array.from(tables, ([home, table]) => ({
    home: home === id ? null : home,
    entries: table.snapshot(),
  }));
  const one = (record: QuorumRecord): Uint8Array => encodeRecords([record])[0]!;

  function* all(): Generator<Uint8Array> {
    const identity = identityOf(placement, id, settings.incarnation);
    yield one({ type: 'identity', identity, mark: rulesOf(placement), memory: history });
    const { choice, lost, standing } = rings;
    yield one({ type: 'rings', rings: { now: planOf(rings.now), next: null, step: REST, choice, lost, standing } });
    for (const { home, entries } of captured) {
      for (const [key, record] of entries) yield one({ type: 'keep', home, key, record });
    }
  }

  return encodeBackupPart(FORMAT, all());
}

/**
 * Reads and verifies a whole backup, and loads all of its keys into memory.
 *
 * @param chunks - The concatenated parts of the nodes, in any order and in chunks of any size. An error of this
 * iterable is passed on.
 * @throws {@link InvalidBackup} if the backup is truncated, corrupted or inconsistent.
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 * import { openStoreBackup } from '@dsys/quorum';
 *
 * const backup = await openStoreBackup(createReadStream('shop.backup'));
 * console.log(backup.cluster, backup.keys);
 * ```
 */
export async function openStoreBackup(chunks: AsyncIterable<Uint8Array>): Promise<StoreBackup> {
  const heads: Extract<QuorumRecord, { type: 'identity' }>[] = [];
  const rings: RingPlan[] = [];
  const records = new Map<string, KeyRecord>();
  await readParts(chunks, FORMAT, (bytes, place) => {
    const record = decodeRecord(bytes);
    if (record.type === 'identity' && place === 0) {
      heads.push(record);
    } else if (record.type === 'rings' && place === 1) {
      rings.push(record.rings.now);
    } else if (record.type === 'keep' && place > 1) {
      const known = records.get(record.key) ?? null;
      if (known !== null && known.type !== record.record.type) throw new InvalidBackup(MIXED_CLUSTERS);
      records.set(record.key, mergeRecords(known, withCopiedValues(record.record))!);
    } else {
      throw new InvalidBackup(`it has an unexpected ${record.type} record at position ${place}`);
    }
  });

  const [head] = heads;
  const [ring] = rings;
  if (head === undefined || ring === undefined) throw new InvalidBackup('it has no identity or ring record');

  const { cluster } = head.identity;
  if (heads.some(({ identity, mark }) => identity.cluster !== cluster || mark !== head.mark)) {
    throw new InvalidBackup(MIXED_CLUSTERS);
  }
  if (rings.some(({ version }) => version !== ring.version)) {
    throw new InvalidBackup('the membership changed while it was taken');
  }

  let keys = 0;
  for (const record of records.values()) if (!isDeleted(record)) keys++;
  const from = heads.map(({ identity }) => identity.id).sort();
  if (new Set(from).size < from.length) throw new InvalidBackup(`it has two parts from the same node: ${from.join()}`);
  return { cluster, nodes: ring.members.map(({ id }) => id), from, keys, records, mark: head.mark };
}

/** A decoded value is a view, which would retain the whole chunk, including the records that other parts supersede. */
const withCopiedValues = (record: KeyRecord): KeyRecord => mapValues(record, (value) => value.slice());

/**
 * Converts a record for a restored cluster, or returns null for a tombstone. Its dots and timestamps are rewritten to
 * values that no node issues, because the new nodes count their writes from 1 again and may reuse the old IDs.
 */
export function inNewStore(record: KeyRecord, id: NodeId): KeyRecord | null {
  if (isDeleted(record)) return null;

  // Incarnations start at 1, so no new write can have the same timestamp as a restored one.
  if (record.type === 'register') return { ...record, stamp: { ...record.stamp, incarnation: 0 } };

  const siblings = record.siblings.filter(({ value }) => value !== null);
  const names = new Map<string, string>();

  // The new actor IDs have equal length, so they sort in the same order as the old ones.
  for (const { by } of siblings) {
    if (!names.has(by)) names.set(by, versionName(id, 0, { life: 0, losses: MAX_ACTORS + names.size }));
  }

  return {
    type: 'versions',
    seen: Array.from(names, ([by, name]) => ({ by: name, count: countOf(record.seen, by) })),
    siblings: siblings.map((sibling) => ({ ...sibling, by: names.get(sibling.by)! })),
  };
}
