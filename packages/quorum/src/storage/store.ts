/** A node's keys and hints in memory: the durable records, and the changes that are not durable yet. */
import type { NodeId } from '@dsys/transport';
import { emptyTree, updateTree } from '../anti-entropy/merkle-tree.ts';
import { isSameLayout, type Placement } from '../configuration/cluster.ts';
import { isDeleted, type KeyRecord, maxEncodedRecordBytes, metadataBytesOf, valueBytesOf } from '../records/record.ts';
import type { QuorumState } from '../state.ts';
import type { QuorumRecord } from './disk-record.ts';
import { NO_SLOT } from './hash-table.ts';
import { heapBytesOf } from './quota.ts';
import { RecordTable } from './record-table.ts';
import { SHARDS } from './shards.ts';
import type { Change, PendingRecord } from './state.ts';

/** Returns the latest record of a key, which may not be durable yet. */
export function latestOf(s: QuorumState, home: NodeId, key: string): KeyRecord | null {
  const pending = pendingOf(s, home, key);
  return pending === undefined ? durableOf(s, home, key) : pending.record;
}

export const pendingOf = (s: QuorumState, home: NodeId, key: string): PendingRecord | undefined =>
  s.pendingRecords.get(home)?.get(key);

export function setPending(s: QuorumState, { home, key, record }: Change, id: number): void {
  let pending = s.pendingRecords.get(home);
  if (pending === undefined) s.pendingRecords.set(home, (pending = new Map()));
  pending.set(key, { id, record });
}

/** Returns the durable record of a key. Only durable records may be sent to peers. */
export const durableOf = (s: QuorumState, home: NodeId, key: string): KeyRecord | null =>
  s.tables.get(home)?.get(key) ?? null;

/** Like `durableOf`, but without a copy. The bytes of the record's values must not be kept or sent. */
export function peekDurable(s: QuorumState, home: NodeId, key: string): KeyRecord | null {
  const table = s.tables.get(home);
  const slot = table?.index.slotOf(key) ?? NO_SLOT;
  return slot === NO_SLOT ? null : table!.peekAt(slot);
}

/** Like `latestOf`, but without a copy. */
export function peekLatest(s: QuorumState, home: NodeId, key: string): KeyRecord | null {
  const pending = pendingOf(s, home, key);
  return pending === undefined ? peekDurable(s, home, key) : pending.record;
}

/** Queues a change for the write at the end of this step. */
export function queueWrite(s: QuorumState, change: Change): void {
  // Most steps have one change, and the first `push` would reserve room for 17.
  if (s.queuedWrites.length === 0) {
    s.queuedWrites = [change];
  } else {
    s.queuedWrites.push(change);
  }
  setPending(s, change, s.lastId + 1);
}

/** Applies a durable change to the record tables and the Merkle tree. */
export function applyDurable(s: QuorumState, change: Change): void {
  const { home, key, record } = change;
  let table = s.tables.get(home);
  if (table === undefined) s.tables.set(home, (table = new RecordTable()));

  const slot = table.index.slotOf(key);
  if (slot === NO_SLOT) return record === null ? undefined : account(s, change, table.insert(key, record), null);

  account(s, change, slot, table.peekAt(slot));
  if (record === null) {
    table.delete(key);
  } else {
    table.replaceAt(slot, record);
  }
}

/** Updates the Merkle tree, the tombstones and the sizes for a record that replaces `old` in a slot. */
export function account(s: QuorumState, { home, key, record }: Change, slot: number, old: KeyRecord | null): void {
  if (old !== null) {
    s.liveBytes -= bytesOf(key, old);
    s.heapBytes -= heapBytesOf(key, old);
  }

  if (record !== null) {
    s.liveBytes += bytesOf(key, record);
    s.heapBytes += heapBytesOf(key, record);
  }

  if (home !== s.id) return;

  updateTree(s.merkleTree, s, key, slot, record);
  if (record !== null && isDeleted(record)) {
    s.tombstones.add(key);
  } else {
    s.tombstones.delete(key);
  }
}

/** Returns the number of durable keys and hints. */
export function recordCountOf({ tables }: QuorumState): number {
  let sum = 0;
  for (const table of tables.values()) sum += table.size;
  return sum;
}

/** Number of records after which a scan pauses, so that the event loop can run. */
export const SCAN_RECORDS = 1_000;

/**
 * Visits the durable keys of some shards, starting at `first`. Returns the shard at which to continue, which is
 * `SHARDS` at the end.
 */
export function scan(s: QuorumState, first: number, visit: (home: NodeId, key: string, slot: number) => void): number {
  const tables = [...s.tables].filter(([, { size }]) => size > 0);
  let shard = first;
  for (let visited = 0; shard < SHARDS && visited < SCAN_RECORDS; shard++) {
    for (const [home, { index }] of tables) {
      for (const slot of index.slotsIn(shard)) {
        visited++;
        visit(home, index.keyAt(slot), slot);
      }
    }
  }
  return shard;
}

/** Switches to another ring. If that alters the peers that share each key, it starts to rebuild the Merkle tree. */
export function usePlacement(s: QuorumState, placement: Placement, now: number): void {
  const isSame = isSameLayout(placement, s.placement);
  s.placement = placement;
  if (isSame) return;
  s.merkleTree = emptyTree();
  s.reindex = { shard: 0, at: now };
  continueReindex(s, now);
}

/** Adds the next shards to the Merkle tree. Counting a key twice has no effect, so writes can continue meanwhile. */
export function continueReindex(s: QuorumState, now: number): void {
  if (s.reindex === null || now < s.reindex.at) return;
  const shard = scan(s, s.reindex.shard, (home, key, slot) => {
    if (home === s.id) updateTree(s.merkleTree, s, key, slot, s.tables.get(home)!.peekAt(slot));
  });
  s.reindex = shard < SHARDS ? { shard, at: now + 1 } : null;
}

/** Estimates a record's size in the log. This is an upper bound unless the key has non-ASCII characters. */
export const bytesOf = (key: string, record: KeyRecord): number =>
  64 + key.length + valueBytesOf(record) + metadataBytesOf(record);

export const changeBytes = ({ key, record }: Change): number =>
  record === null ? 64 + key.length : bytesOf(key, record);

/**
 * Maximum size of a record with new values. `QuorumNode` checks that four records fit in one append, even if they were
 * written under a higher `maxValueBytes`.
 */
export const largestRecord = ({ settings, placement }: QuorumState): number =>
  maxEncodedRecordBytes(placement.maxCopies, settings.maxValueBytes);

export function recordOf({ id }: QuorumState, { home, key, record }: Change): QuorumRecord {
  if (record === null) return home === id ? { type: 'forget', key } : { type: 'drop', home, key };
  return { type: 'keep', home: home === id ? null : home, key, record };
}
