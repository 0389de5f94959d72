/**
 * Log compaction is incremental. Each write also rewrites a few live records, and once all of them lie after the
 * compaction point, the log is freed up to that point. No write has to wait for a long compaction.
 */
import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import type { QuorumState } from '../state.ts';
import type { QuorumRecord } from './disk-record.ts';
import { SHARDS } from './shards.ts';
import type { Change, Compaction } from './state.ts';
import { bytesOf, changeBytes, durableOf, largestRecord, latestOf, pendingOf, recordOf, scan } from './store.ts';

/**
 * Advances compaction by appending live records to `writes`. When it finishes, returns the position up to which the log
 * can be freed; otherwise null.
 */
export function advanceCompaction(s: QuorumState, changes: readonly Change[], writes: QuorumRecord[]): Position | null {
  const bytes = changes.reduce((sum, change) => sum + changeBytes(change), 0);
  s.loggedBytes += bytes;
  if (s.compaction === null) {
    if (s.loggedBytes <= maxLoggedBytes(s)) return null;
    s.compaction = { mark: s.position, ...placesFrom(s, 0) };
    s.loggedBytes = bytes;
  }

  const { mark } = s.compaction;
  let { places, next, shard } = s.compaction;
  const maxBytes = 2 * bytes + Math.min(s.settings.compactAfterBytes / 64, largestRecord(s));
  for (let carried = 0; next < places.length || shard < SHARDS; next++) {
    if (next === places.length) ({ places, next, shard } = placesFrom(s, shard));
    if (places.length === 0) break;

    const [home, key] = places[next]!;
    // A change in a later batch may still be rejected, so copy the durable record instead.
    const pending = pendingOf(s, home, key);
    const isBehind = pending !== undefined && pending.id > s.lastId + 1;
    const record = isBehind ? durableOf(s, home, key) : latestOf(s, home, key);
    if (record === null) continue;

    const more = bytesOf(key, record);
    if (carried > 0 && carried + more > maxBytes) break;

    writes.push(recordOf(s, { home, key, record }));
    carried += more;
    s.loggedBytes += more;
  }

  s.compaction = next < places.length ? { mark, places, next, shard } : null;
  return s.compaction === null ? mark + 1 : null;
}

/** Lists the records of the next shards. A key that is added later is logged after the mark anyway. */
function placesFrom(s: QuorumState, first: number): Omit<Compaction, 'mark'> {
  const places: (readonly [NodeId, string])[] = [];
  const shard = scan(s, first, (home, key) => places.push([home, key]));
  return { places, next: 0, shard };
}

export const maxLoggedBytes = ({ liveBytes, settings }: QuorumState): number =>
  2 * liveBytes + settings.compactAfterBytes;

/** Estimates the size of the metadata records. In a large cluster they exceed most key records. */
export function memoryBytesOf({ latestRings: { now, next, topology }, gcState }: QuorumState): number {
  let sum = 128 + 32 * gcState.fences.length;
  for (const { id, zone = '', address = '', url = '' } of [...now.members, ...(next?.members ?? [])]) {
    sum += 16 + id.length + zone.length + address.length + url.length;
  }
  // The topology record has both rings and the target, and so has a vote.
  return topology === undefined ? sum : 5 * sum;
}
