/**
 * Tracks durable and pending writes. An acknowledgement is held back until the record is durable.
 *
 * Log compaction is incremental. Each write also rewrites a few live records, and once all of them lie after the
 * compaction point, the log is freed up to that point. No write has to wait for a long compaction.
 */
import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import { identityOf, planOf } from './cluster.js';
import { NOTHING_COLLECTED, type QuorumRecord } from './disk-record.js';
import { count } from './merkle-tree.js';
import { isDeleted, type KeyRecord, metadataBytesOf, mostRecordBytes, valueBytesOf } from './record.js';
import type { Change, Outputs, Pending, QuorumState, Reply } from './state.js';

/** Returns the latest record of a key, which may not be durable yet. */
export function latestOf(s: QuorumState, home: NodeId, key: string): KeyRecord | null {
  const pending = pendingOf(s, home, key);
  return pending === undefined ? durableOf(s, home, key) : pending.record;
}

const pendingOf = (s: QuorumState, home: NodeId, key: string): Pending | undefined => s.pending.get(home)?.get(key);

function setPending(s: QuorumState, { home, key, record }: Change, id: number): void {
  let pending = s.pending.get(home);
  if (pending === undefined) s.pending.set(home, (pending = new Map()));
  pending.set(key, { id, record });
}

/** Returns the durable record of a key. Only durable records may be sent to peers. */
export const durableOf = (s: QuorumState, home: NodeId, key: string): KeyRecord | null =>
  s.shelves.get(home)?.get(key) ?? null;

/** Queues a change for the write at the end of this step. */
export function keep(s: QuorumState, change: Change): void {
  s.changes.push(change);
  setPending(s, change, s.lastId + 1);
}

/** Sends the reply once the latest record of the key is durable. */
export function replyWhenDurable(
  s: QuorumState,
  of: Pick<Change, 'home' | 'key'>,
  reply: Omit<Reply, 'id' | 'of'>,
  out: Outputs,
): void {
  const pending = pendingOf(s, of.home, of.key);
  if (pending === undefined) out.push({ type: 'send', to: [reply.to], message: reply.message });
  else s.replies.push({ to: reply.to, message: reply.message, of, id: pending.id });
}

/** Sends a message once the current tombstone collection state is durable. */
export function sendWhenKept(s: QuorumState, to: NodeId, message: Reply['message'], out: Outputs): void {
  if (s.collected === s.collectedAsked) out.push({ type: 'send', to: [to], message });
  else s.replies.push({ id: s.lastId + 1, of: null, to, message });
}

/**
 * Emits `persist` outputs for all queued changes. They are split into several writes if they exceed the log's append
 * limit.
 */
export function persistChanges(s: QuorumState, out: Outputs): void {
  if (s.changes.length === 0) persist(s, [], out);
  else persistBatches(s, out);
  s.isTidying = false;
}

function persistBatches(s: QuorumState, out: Outputs): void {
  const batches = batchesOf(s);
  s.changes = [];
  // `keep` assigned every change to the first write, so renumber those of later batches.
  const first = s.lastId + 1;
  for (const [i, changes] of batches.entries())
    if (i > 0) for (const change of changes) setPending(s, change, first + i);
  if (batches.length > 1)
    s.replies = s.replies.map((reply) =>
      reply.id < first || reply.of === null ? reply : { ...reply, id: pendingOf(s, reply.of.home, reply.of.key)!.id },
    );
  for (const changes of batches) persist(s, changes, out);
}

/** Splits this step's changes into batches that fit one append, skipping superseded changes. */
function batchesOf(s: QuorumState): Change[][] {
  const batches: Change[][] = [];
  let room = 0;
  for (const change of s.changes) {
    const { home, key, record } = change;
    if (pendingOf(s, home, key)?.record !== record) continue;
    const bytes = changeBytes(change);
    if (bytes > room) {
      batches.push([]);
      room = largestRecord(s);
    }
    batches.at(-1)!.push(change);
    room -= bytes;
  }
  return batches;
}

function persist(s: QuorumState, changes: readonly Change[], out: Outputs): void {
  const { memory, settings, placement } = s;
  const isMemoryNew = memory !== s.memoryAsked || s.collected !== s.collectedAsked || s.ringsWanted !== s.ringsAsked;
  if (changes.length === 0 && !(isMemoryNew && s.writeAgainAt === null)) return;
  const resumeAt = s.memoryAsked === null ? s.resumeAt : null;
  const writes = changes.map((change) => recordOf(s, change));
  const compactTo = changes.length > 0 || s.isTidying ? advanceCompaction(s, changes, writes) : null;
  const essential = writes.length === 0 && compactTo === null;
  if (isMemoryNew && compactTo === null) s.loggedBytes += memoryBytesOf(s);
  if (isMemoryNew || compactTo !== null) {
    const identity = identityOf(placement, s.id, settings.incarnation);
    const { now, next } = s.ringsWanted;
    writes.unshift(
      { type: 'identity', identity, mark: placement.rules, memory },
      { type: 'rings', rings: { ...s.ringsWanted, now: planOf(now), next: next && planOf(next) } },
      ...(s.collected === NOTHING_COLLECTED ? [] : [{ type: 'collected', collected: s.collected } as const]),
    );
  }
  const id = ++s.lastId;
  if (isMemoryNew) s.ringsAskedBy = id;
  s.inFlight.push({ id, changes });
  s.memoryAsked = memory;
  s.collectedAsked = s.collected;
  s.ringsAsked = s.ringsWanted;
  // Key removals that the disk rejected are not part of this write, so their retry timer must stay set.
  if (!s.areDropsRefused) s.writeAgainAt = null;
  const upTo = resumeAt ?? compactTo;
  out.push({ type: 'persist', id, writes, essential, ...(upTo !== null && { compactTo: upTo }) });
}

/** Handles the notification that all writes up to `id` are durable. */
export function onPersisted(s: QuorumState, id: number, position: Position, out: Outputs): void {
  s.position = position;
  const kept = s.inFlight.findIndex((each) => each.id > id);
  for (const each of s.inFlight.splice(0, kept === -1 ? s.inFlight.length : kept))
    for (const change of each.changes) {
      shelve(s, change);
      const pending = s.pending.get(change.home);
      if (pending?.get(change.key)?.id === each.id) pending.delete(change.key);
    }
  for (const { id: awaited, to, message } of s.replies)
    if (awaited <= id) out.push({ type: 'send', to: [to], message });
  s.replies = s.replies.filter((each) => each.id > id);
}

/** Handles a full disk: discards this write and all later ones. This is safe because none of them was acknowledged. */
export function onWriteRefused(s: QuorumState, id: number, now: number, out: Outputs): void {
  s.areDropsRefused ||= s.inFlight.some(
    (each) => each.id >= id && each.changes.some(({ home, record }) => home === s.id && record === null),
  );
  const refused = s.inFlight.findIndex((each) => each.id >= id);
  if (refused !== -1) s.inFlight.length = refused;
  s.pending.clear();
  for (const each of s.inFlight) for (const change of each.changes) setPending(s, change, each.id);
  for (const { id: awaited, to, message } of s.replies)
    if (awaited >= id)
      out.push({ type: 'send', to: [to], message: { type: 'refused', ticket: message.ticket, reason: 'full' } });
  s.replies = s.replies.filter((each) => each.id < id);
  // The discarded writes may have included metadata, or records that the compaction relies on.
  s.memoryAsked = null;
  s.ringsAsked = null;
  s.writeAgainAt = now + s.settings.requestTimeoutMs;
  s.pass = null;
  s.loggedBytes = mostLogged(s) + 1;
}

/** Applies a durable change to the record maps and the Merkle tree. */
export function shelve(s: QuorumState, { home, key, record }: Change): void {
  let shelf = s.shelves.get(home);
  if (shelf === undefined) s.shelves.set(home, (shelf = new Map()));
  const old = shelf.get(key);
  if (home === s.id) count(s.tree, { placement: s.placement, self: s.id }, key, record);
  if (old !== undefined) s.liveBytes -= bytesOf(key, old);
  if (record === null) {
    shelf.delete(key);
    if (home === s.id) s.deleted.delete(key);
    return;
  }
  if (home === s.id && isDeleted(record)) s.deleted.add(key);
  else if (home === s.id) s.deleted.delete(key);
  shelf.set(key, record);
  s.liveBytes += bytesOf(key, record);
}

/** Rebuilds the Merkle tree after a ring change, which alters the peers that share each key. */
export function rebuildTree(s: QuorumState): void {
  s.tree.clear();
  for (const [key, record] of s.shelves.get(s.id)!) count(s.tree, { placement: s.placement, self: s.id }, key, record);
}

/**
 * Advances compaction by appending live records to `writes`. When it finishes, returns the position up to which the log
 * can be freed; otherwise null.
 */
function advanceCompaction(s: QuorumState, changes: readonly Change[], writes: QuorumRecord[]): Position | null {
  const bytes = changes.reduce((sum, change) => sum + changeBytes(change), 0);
  s.loggedBytes += bytes;
  if (s.pass === null) {
    if (s.loggedBytes <= mostLogged(s)) return null;
    const places = Array.from(s.shelves, ([home, shelf]) => Array.from(shelf.keys(), (key) => [home, key] as const));
    s.pass = { mark: s.position, places: places.flat(), next: 0 };
    s.loggedBytes = bytes;
  }
  const { mark, places } = s.pass;
  let { next } = s.pass;
  const most = 2 * bytes + Math.min(s.settings.compactAfterBytes / 64, largestRecord(s));
  for (let carried = 0; next < places.length; next++) {
    const [home, key] = places[next]!;
    // A change in a later batch may still be rejected, so copy the durable record instead.
    const pending = pendingOf(s, home, key);
    const isBehind = pending !== undefined && pending.id > s.lastId + 1;
    const record = isBehind ? durableOf(s, home, key) : latestOf(s, home, key);
    if (record === null) continue;
    const more = bytesOf(key, record);
    if (carried > 0 && carried + more > most) break;
    writes.push(recordOf(s, { home, key, record }));
    carried += more;
    s.loggedBytes += more;
  }
  s.pass = next < places.length ? { mark, places, next } : null;
  return s.pass === null ? mark + 1 : null;
}

const mostLogged = ({ liveBytes, settings }: QuorumState): number => 2 * liveBytes + settings.compactAfterBytes;

/** Estimates a record's size in the log. This is an upper bound unless the key has non-ASCII characters. */
const bytesOf = (key: string, record: KeyRecord): number =>
  64 + key.length + valueBytesOf(record) + metadataBytesOf(record);

/** Estimates the size of the metadata records. In a large cluster they exceed most key records. */
function memoryBytesOf({ ringsWanted: { now, next }, collected }: QuorumState): number {
  let sum = 128 + 32 * collected.fences.length;
  for (const { id, zone = '', address = '', url = '' } of [...now.members, ...(next?.members ?? [])])
    sum += 16 + id.length + zone.length + address.length + url.length;
  return sum;
}

const changeBytes = ({ key, record }: Change): number => (record === null ? 64 + key.length : bytesOf(key, record));

/** Maximum size of a record. `QuorumNode` checks that four of them fit in one append. */
const largestRecord = ({ settings, placement }: QuorumState): number =>
  mostRecordBytes(placement.mostCopies, settings.maxValueBytes);

function recordOf({ id }: QuorumState, { home, key, record }: Change): QuorumRecord {
  if (record === null) return home === id ? { type: 'forget', key } : { type: 'drop', home, key };
  return { type: 'keep', home: home === id ? null : home, key, record };
}
