/**
 * Tombstone garbage collection. A deleted key keeps its versions as a tombstone, which distinguishes an old value from a new write.
 * The tombstone can be removed once nothing can resurrect an old value: no replica, no hint and no message in flight.
 * One node coordinates four phases, each of which needs a response from every node:
 *
 *     have    every replica has the same tombstone on disk, so none will send an older version
 *     stop    no node has a hint or a pending request for the key; each reports the last request ID that it has issued
 *     fence   each node durably rejects messages up to those IDs, and confirms that it still has no other version
 *     drop    the replicas remove the key, and reject messages sent before the last response, because a hint that was sent twice
 *             may still be in flight
 *
 * A rejected message counts as lost, which the protocol tolerates. Collection pauses while a node is down. It also pauses during a
 * membership change or a refill, because new replicas must receive the tombstone, or an old value in transit to them would reappear.
 *
 * `docs/decisions/0060-tombstone-gc.md` has the reasons for having no grace period.
 */
import { assert } from '@dsys/codec';
import { below } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { preferenceListOf } from '../configuration/cluster.ts';
import { ruleOf } from '../configuration/prefix-config.ts';
import type { GcPhase, KeyDigest, MessageOf } from '../message.ts';
import { isServing, isStable } from '../rebalancing/ring-transition.ts';
import { compareRequestIds, isDeleted, type RequestId } from '../records/record.ts';
import { countOf } from '../records/version-vector.ts';
import { actorIdOf } from '../replication/actor-id.ts';
import { requestIdOf } from '../replication/requests.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { sendWhenDurable } from '../storage/durability.ts';
import { peekDurable, peekLatest, pendingOf, queueWrite } from '../storage/store.ts';
import { digestOf } from './digest.ts';

/** Limits per collection: number of keys, their total size, and the number of tombstones examined. */
const KEYS = 256;
const KEY_BYTES = 32 << 10;
const MAX_SCANNED_KEYS = 4_096;
const STEPS: readonly GcPhase[] = ['have', 'stop', 'fence', 'drop'];

/** If a collection is due, starts one for the tombstones whose primary replica is this node. */
export function maybeCollect(s: QuorumState, now: number, out: Outputs): void {
  if (s.gcRound !== null && now >= s.gcRound.at) s.gcRound = null;
  if (now < s.tombstoneGcAt) return;
  s.tombstoneGcAt = now + s.settings.tombstoneGcIntervalMs;
  if (s.gcRound !== null || !isServing(s)) return;
  const keys = keysToCollect(s);
  if (keys.length > 0) ask(s, 'have', keys, [], now, out);
}

function keysToCollect(s: QuorumState): KeyDigest[] {
  const all = [...s.tombstones];
  // Start at a random offset, because some keys may be in use.
  const first = all.length > KEYS ? below(s.random, all.length) : 0;
  const keys: KeyDigest[] = [];
  let remainingBytes = KEY_BYTES;

  for (const key of [...all.slice(first), ...all.slice(0, first)].slice(0, MAX_SCANNED_KEYS)) {
    if (preferenceListOf(s.placement, key)[0] !== s.id) continue;
    remainingBytes -= 3 * key.length + 8;
    if (remainingBytes < 0 || keys.length === KEYS) break;
    keys.push({ key, digest: digestOf(key, peekDurable(s, s.id, key)!) });
  }

  return keys;
}

function ask(
  s: QuorumState,
  step: GcPhase,
  keys: readonly KeyDigest[],
  fences: MessageOf<'collect'>['fences'],
  now: number,
  out: Outputs,
): void {
  const number = ++s.lastRequestNumber;
  const isLast = step === 'drop';
  assert(!isLast || fences.length === s.placement.ids.length, 'every node is fenced before a tombstone is dropped');
  s.gcRound = isLast ? null : { number, step, keys, heard: new Map(), at: now + s.settings.requestTimeoutMs };
  out.push({
    type: 'send',
    to: s.placement.ids,
    message: { type: 'collect', ticket: requestIdOf(s, number), step, keys, fences },
  });
}

/** Runs one phase of a collection on this node, and responds with the keys that meet the conditions of that phase. */
export function onCollect(s: QuorumState, from: NodeId, message: MessageOf<'collect'>, out: Outputs): void {
  if (!isStable(s.rings)) return;

  const { ticket, step, fences } = message;
  const asked = message.keys.filter(({ key, digest }) => hasOnly(s, key, digest));
  raise(s, fences);

  if (step === 'drop') {
    // A node that replicates none of these keys still logs the fences, so it must compact its log even if no key
    // changes.
    s.isCompactionRequested = true;
    return purge(
      s,
      asked.map(({ key }) => key),
    );
  }

  const inUse = new Set(Array.from(s.requests.values(), ({ key }) => key));
  const keys = step === 'have' ? asked : asked.filter(({ key }) => !inUse.has(key) && !hasHints(s, key));
  const upTo = requestIdOf(s, s.lastRequestNumber);
  s.lastRequestNumber++; // Later messages get a higher number, and so pass the fence.
  sendWhenDurable(s, from, { type: 'collected', ticket, keys: keys.map(({ key }) => key), upTo }, out);
}

/** Records a node's response, and starts the next phase once all nodes have responded. */
export function onCollected(
  s: QuorumState,
  from: NodeId,
  { ticket, keys, upTo }: MessageOf<'collected'>,
  now: number,
  out: Outputs,
): void {
  const { gcRound } = s;
  if (gcRound === null || compareRequestIds(ticket, requestIdOf(s, gcRound.number)) !== 0) return;

  const agreed = new Set(keys);
  const left = gcRound.keys.filter(({ key }) => agreed.has(key));
  const heard = new Map(gcRound.heard).set(from, upTo);
  s.gcRound = left.length === 0 ? null : { ...gcRound, keys: left, heard };
  if (left.length === 0 || s.placement.ids.some((id) => !heard.has(id))) return;

  const next = STEPS[STEPS.indexOf(gcRound.step) + 1]!;
  // More tombstones may be waiting, so start the next collection early.
  if (next === 'drop') s.tombstoneGcAt = now + Math.ceil(s.settings.tombstoneGcIntervalMs / 64);
  const fences = next === 'stop' ? [] : s.placement.ids.map((id) => ({ id, upTo: heard.get(id)! }));
  ask(s, next, left, fences, now, out);
}

/** Whether a message was sent before its sender confirmed that it has no older versions. */
export const isBehindFence = ({ gcState }: QuorumState, from: NodeId, sentAt: RequestId): boolean =>
  gcState.fences.some(({ id, upTo }) => id === from && compareRequestIds(sentAt, upTo) <= 0);

/**
 * Whether this node has exactly this tombstone on disk with no write pending, or has no record and is not a replica of
 * the key.
 */
function hasOnly(s: QuorumState, key: string, digest: number): boolean {
  const record = peekDurable(s, s.id, key);
  const pending = pendingOf(s, s.id, key);
  if (pending !== undefined && (pending.record !== null || record !== null)) return false;
  if (record === null) return !preferenceListOf(s.placement, key).includes(s.id);
  return isDeleted(record) && digestOf(key, record) === digest;
}

const hasHints = (s: QuorumState, key: string): boolean =>
  [...s.tables.keys(), ...preferenceListOf(s.placement, key)].some(
    (home) => home !== s.id && (peekDurable(s, home, key) !== null || peekLatest(s, home, key) !== null),
  );

function raise(s: QuorumState, fences: MessageOf<'collect'>['fences']): void {
  if (fences.length === 0) return;

  // Messages from nodes that have left are rejected anyway, so their fences can go.
  const memberFences = s.gcState.fences.filter(({ id }) => s.placement.ids.includes(id));
  const all = new Map(memberFences.map(({ id, upTo }) => [id, upTo]));
  for (const { id, upTo } of fences) {
    const before = all.get(id);
    if (!s.placement.ids.includes(id)) continue;
    if (before === undefined || compareRequestIds(before, upTo) < 0) all.set(id, upTo);
  }

  const sorted = Array.from(all, ([id, upTo]) => ({ id, upTo })).sort((a, b) => (a.id < b.id ? -1 : 1));
  s.gcState = { ...s.gcState, fences: sorted };
}

/**
 * Removes keys, and raises `floor` and `stampFloor`, the lower bounds for new version counters, to the counters of
 * those keys. If a removed key's counter restarted at 1, a client's old context would wrongly supersede new writes.
 */
export function purge(s: QuorumState, keys: Iterable<string>): void {
  let { floor, stampFloor } = s.gcState;
  for (const key of keys) {
    const record = peekDurable(s, s.id, key);
    if (record === null) continue;
    if (record.type === 'versions') {
      floor = Math.max(floor, countOf(record.seen, actorIdOf(s)));
    } else if (ruleOf(s.placement, key) === 'linearizable') {
      stampFloor = Math.max(stampFloor, record.stamp.count);
    }
    queueWrite(s, { home: s.id, key, record: null });
  }

  if (floor !== s.gcState.floor || stampFloor !== s.gcState.stampFloor) {
    s.gcState = { ...s.gcState, floor, stampFloor };
  }
}
