/**
 * Keeps track of what is on disk, and on its way there. A reply that says that a record is kept waits until it is durable.
 *
 * The log is written anew bit by bit: each write carries a few of the live records along, and once all of them stand behind a
 * mark, the log is freed up to there. So no write waits for a long one.
 */
import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import { identityOf, planOf } from './cluster.js';
import { NOTHING_COLLECTED, type QuorumRecord } from './disk-record.js';
import { count } from './merkle-tree.js';
import { besideBytesOf, isDeleted, type KeyRecord, mostRecordBytes, valueBytesOf } from './record.js';
import type { Change, Outputs, Pending, QuorumState, Reply } from './state.js';

/** The record that the node goes by: perhaps it is not on disk yet. */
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

/** The record on disk: all that others may hear of. */
export const durableOf = (s: QuorumState, home: NodeId, key: string): KeyRecord | null =>
  s.shelves.get(home)?.get(key) ?? null;

/** Has the disk hold this, by the write that ends the step. */
export function keep(s: QuorumState, change: Change): void {
  s.changes.push(change);
  setPending(s, change, s.lastId + 1);
}

/** Sends the reply, once all that the node knows of this key is durable. */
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

/** Sends a message once all that this step has the disk hold is durable. */
export function sendWhenKept(s: QuorumState, to: NodeId, message: Reply['message'], out: Outputs): void {
  if (s.collected === s.collectedAsked) out.push({ type: 'send', to: [to], message });
  else s.replies.push({ id: s.lastId + 1, of: null, to, message });
}

/**
 * Asks for what the disk was not yet asked to hold. A step can change many keys, and a log takes only so much at once: then there are
 * several writes.
 */
export function persistChanges(s: QuorumState, out: Outputs): void {
  if (s.changes.length === 0) persist(s, [], out);
  else persistBatches(s, out);
  s.isTidying = false;
}

function persistBatches(s: QuorumState, out: Outputs): void {
  const batches = batchesOf(s);
  s.changes = [];
  // `keep` has numbered all changes as if they went into the first write.
  const first = s.lastId + 1;
  for (const [i, changes] of batches.entries())
    if (i > 0) for (const change of changes) setPending(s, change, first + i);
  if (batches.length > 1)
    s.replies = s.replies.map((reply) =>
      reply.id < first || reply.of === null ? reply : { ...reply, id: pendingOf(s, reply.of.home, reply.of.key)!.id },
    );
  for (const changes of batches) persist(s, changes, out);
}

/** The changes of this step that no later one has replaced, in parts that a log takes. */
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
  const compactTo = changes.length > 0 || s.isTidying ? carryAlong(s, changes, writes) : null;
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
  // Keys that the disk has refused to drop are in none of these writes: they wait for their time.
  if (!s.areDropsRefused) s.writeAgainAt = null;
  const upTo = resumeAt ?? compactTo;
  out.push({ type: 'persist', id, writes, essential, ...(upTo !== null && { compactTo: upTo }) });
}

/** All writes up to `id` are durable. */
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

/** The disk was full for this write and all behind it. Nobody has heard of them, and they are forgotten. */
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
  // The writes may have carried the memory, or records that a pass relies on.
  s.memoryAsked = null;
  s.ringsAsked = null;
  s.writeAgainAt = now + s.settings.requestTimeoutMs;
  s.pass = null;
  s.loggedBytes = mostLogged(s) + 1;
}

/** Takes a durable change over into the shelves and the tree. */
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

/** Counts all records anew: another ring says with which nodes this one shares them. */
export function countAnew(s: QuorumState): void {
  s.tree.clear();
  for (const [key, record] of s.shelves.get(s.id)!) count(s.tree, { placement: s.placement, self: s.id }, key, record);
}

/** Adds live records to these writes. Gives the position up to which the log is of no use then, or null. */
function carryAlong(s: QuorumState, changes: readonly Change[], writes: QuorumRecord[]): Position | null {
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
    // A change that is written behind this write may still be refused: it is not carried along before.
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

/** At least the bytes of a record in the log, but for keys that are not plain text. */
const bytesOf = (key: string, record: KeyRecord): number =>
  64 + key.length + valueBytesOf(record) + besideBytesOf(record);

/** About the bytes of the records that say by what the node goes. With many nodes they are larger than those of most keys. */
function memoryBytesOf({ ringsWanted: { now, next }, collected }: QuorumState): number {
  let sum = 128 + 32 * collected.fences.length;
  for (const { id, zone = '', address = '', url = '' } of [...now.members, ...(next?.members ?? [])])
    sum += 16 + id.length + zone.length + address.length + url.length;
  return sum;
}

const changeBytes = ({ key, record }: Change): number => (record === null ? 64 + key.length : bytesOf(key, record));

/** A log takes four of them at once: the driver sees to it. */
const largestRecord = ({ settings, placement }: QuorumState): number =>
  mostRecordBytes(placement.mostCopies, settings.maxValueBytes);

function recordOf({ id }: QuorumState, { home, key, record }: Change): QuorumRecord {
  if (record === null) return home === id ? { type: 'forget', key } : { type: 'drop', home, key };
  return { type: 'keep', home: home === id ? null : home, key, record };
}
