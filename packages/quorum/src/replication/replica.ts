/**
 * The replica's side of reads and writes (Dynamo §4.4, §4.5). It returns and acknowledges only durable records, so a
 * crash cannot undo a response that a coordinator has counted.
 */

import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { isCrdt, isGovernedBy, ruleOf } from '../configuration/prefix-config.ts';
import type { MessageOf, RefusalReason } from '../message.ts';
import { placeOf } from '../rebalancing/ring-transition.ts';
import { isRemoval, withChange } from '../records/crdt.ts';
import { compareStamps, type KeyRecord, mergeRecords, type RequestId, valueBytesOf } from '../records/record.ts';
import { joinSeen, type Versions, withWrite } from '../records/version-vector.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { replyWhenDurable } from '../storage/durability.ts';
import { exceedsQuota } from '../storage/quota.ts';
import { durableOf, latestOf, peekLatest, queueWrite } from '../storage/store.ts';
import { isFilled } from '../topology/own-disk.ts';
import { diskOf } from '../topology/topology.ts';
import { actorIdOf, maybeChangeActorId } from './actor-id.ts';
import { exceededLimit, isWithinLimits, maxRecordValueBytes } from './record-limits.ts';

/** Responds to a read with the durable record. */
export function onRead(s: QuorumState, from: NodeId, { ticket, key }: MessageOf<'read'>, out: Outputs): void {
  if (!mayServeRead(s, key)) return;

  out.push({
    type: 'send',
    to: [from],
    message: {
      type: 'found',
      at: placeOf(s.rings),
      ticket,
      record: durableOf(s, s.id, key),
      above: s.gcState.stampFloor,
    },
  });
}

/** Creates the new version for a write, and responds with the resulting record once it is durable. */
export function onUpdate(s: QuorumState, from: NodeId, message: MessageOf<'update'>, out: Outputs): void {
  const { ticket, key, value, context, over } = message;
  const own = latestOf(s, s.id, key);
  const known = versionsKnownTo(message);
  maybeChangeActorId(s, own, known, out);

  // A CRDT update also builds on the records that the coordinator has read.
  const latest = mergeRecords(own, over);
  assert(latest?.type !== 'register', 'both records of a key have the same type');

  // Advance this replica's count in the version vector. A plain write replaces the versions in the client's context,
  // and the other versions remain as its siblings.
  const { floor } = s.gcState;
  const by = actorIdOf(s);
  const rule = ruleOf(s.placement, key);
  const record = isCrdt(rule)
    ? withChange(latest, rule, { by, change: value, floor })
    : withWrite(latest, { by, context, value, floor });
  if (record === null) return refuse(from, ticket, rule === 'counter' ? 'counter' : 'size', out);

  // Enforce the limits. A removal from a CRDT is exempt, so that an oversized one can shrink.
  const isShrinking = isCrdt(rule) && isRemoval(value) && isWithinLimits(s, s.id, latest, record);
  if (!isShrinking) {
    const limit = exceededLimit(s, record, isCrdt(rule));
    if (limit !== null) return refuse(from, ticket, limit, out);
    if (exceedsQuota(s, own, record, 'client')) return refuse(from, ticket, 'quota', out);
  }

  queueWrite(s, { home: s.id, key, record });
  const response = { type: 'found', at: placeOf(s.rings), ticket, record, above: 0 } as const;
  replyWhenDurable(s, { home: s.id, key }, { to: from, message: response }, out);
}

/** Returns the versions that the client or the coordinator of an update has seen. */
function versionsKnownTo({ context, over }: MessageOf<'update'>): Pick<Versions, 'seen' | 'siblings'> {
  if (over?.type !== 'versions') return { seen: context, siblings: [] };
  return { seen: joinSeen(over.seen, context), siblings: over.siblings };
}

/** Stores a replicated record or a hint, and acknowledges it once it is durable. */
export function onStore(s: QuorumState, from: NodeId, message: MessageOf<'store'>, out: Outputs): void {
  const { ticket, key, record } = message;

  // Reconcile it with the stored record. A hint is kept separately, under its intended replica (§4.6).
  const home = message.home ?? s.id;
  const merged = mergeIn(s, home, message, ticket === null ? 'repair' : 'client', out);
  if (typeof merged === 'string') return refuse(from, ticket, merged, out);

  // A repair has no request ID, and needs no acknowledgement.
  if (ticket === null || !mayAcknowledge(s, key)) return;

  const response = { type: 'stored', at: placeOf(s.rings), ticket, newer: supersedingCount(merged, record) } as const;
  replyWhenDurable(s, { home, key }, { to: from, message: response }, out);
}

/** Returns the count of the stored timestamp if it has won against the received record, and otherwise null. */
function supersedingCount(merged: KeyRecord, record: KeyRecord): number | null {
  const isSuperseded =
    merged.type === 'register' && record.type === 'register' && compareStamps(merged.stamp, record.stamp) !== 0;
  return isSuperseded ? merged.stamp.count : null;
}

/**
 * Merges a record into the stored one and returns the result, or the reason why it does not fit. The bytes of the
 * result's values must not be kept or sent.
 */
export function mergeIn(
  s: QuorumState,
  home: NodeId,
  { key, record }: { readonly key: string; readonly record: KeyRecord },
  origin: 'client' | 'repair',
  out: Outputs,
): KeyRecord | 'full' | 'quota' {
  // A register is replaced as a whole, so its old value is never kept and needs no copy.
  const latest = record.type === 'register' ? peekLatest(s, home, key) : latestOf(s, home, key);
  const merged = mergeRecords(latest, record)!;
  if (merged === latest) return merged;

  if (!isWithinLimits(s, home, latest, merged)) {
    const valueBytes = valueBytesOf(merged);
    if (valueBytes > maxRecordValueBytes(s)) s.lastOversized = { valueBytes };
    return 'full';
  }
  if (exceedsQuota(s, latest, merged, origin)) return 'quota';

  if (home === s.id && record.type === 'versions') maybeChangeActorId(s, latest, record, out);
  queueWrite(s, { home, key, record: merged });
  return merged;
}

/**
 * Whether this replica counts toward the read quorum of the key. If it is not filled, a quorum that includes it could
 * miss an acknowledged write. A disk that was replaced before the first epoch may have been refilled long ago without a
 * record of it, so it still serves the keys that are not `linearizable`.
 */
function mayServeRead(s: QuorumState, key: string): boolean {
  if (isFilled(s)) return true;
  const { topology } = s.rings;
  return (topology === undefined || diskOf(topology, s.id)?.since === 0) && ruleOf(s.placement, key) !== 'linearizable';
}

/** Whether this replica counts toward the write quorum of the key. An admitted disk does, even while it is refilled. */
const mayAcknowledge = (s: QuorumState, key: string): boolean => s.rings.topology !== undefined || mayServeRead(s, key);

function refuse(from: NodeId, ticket: RequestId | null, reason: RefusalReason, out: Outputs): void {
  if (ticket !== null) out.push({ type: 'send', to: [from], message: { type: 'refused', ticket, reason } });
}

/** Whether the record's type matches the key's rule. Peers with the same configuration never send any other. */
export const matchesRule = (s: QuorumState, key: string, record: KeyRecord | null): boolean =>
  record === null || (record.type === 'versions') === usesVersionVectors(s, key);

/** Whether writes to the key are refused, because a rule is being added for its prefix. */
export const isReserved = ({ placement, rings, latestRings }: QuorumState, key: string): boolean => {
  const reserved = latestRings.topology?.reserved ?? rings.topology?.reserved ?? null;
  return reserved !== null && isGovernedBy(placement, reserved, key);
};

/** Whether the key uses version vectors, so that one replica applies each write and assigns its dot. */
export function usesVersionVectors(s: QuorumState, key: string): boolean {
  const rule = ruleOf(s.placement, key);
  return rule === 'siblings' || isCrdt(rule);
}
