/** Hinted handoff (Dynamo §4.6): delivers the hints that this node holds to their intended replicas, in batches. */

import { below } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { BOTH, isServing } from '../rebalancing/ring-transition.ts';
import { isSameRecord, type KeyRecord } from '../records/record.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { peekLatest, pendingOf, queueWrite } from '../storage/store.ts';
import { endTransfer, linkTo, pacedBytesOf, startTransfer, windowOf } from './flow-control.ts';
import { BLANK, startPhase } from './requests.ts';
import type { Request } from './state.ts';

/** Maximum number of hints per batch. */
const BATCH = 64;

/** Sends a batch to each replica that has hints, if an attempt is due. */
export function maybeHandOff(s: QuorumState, now: number, out: Outputs): void {
  if (now < s.handoffAt) return;
  s.handoffAt = now + s.settings.handoffIntervalMs;
  for (const home of s.tables.keys()) {
    const isSending = now < (s.links.get(home)?.hints?.expiresAt ?? now);
    if (home !== s.id && !isSending) sendHints(s, home, now, out);
  }
}

/** Ends the current batch of hints for one replica, and sends the next. */
function sendHints(s: QuorumState, home: NodeId, now: number, out: Outputs): void {
  const link = s.links.get(home);
  if (link?.hints) {
    endTransfer(s, home, link.hints, now);
    link.hints = null;
  }

  // An old replica that has already transferred its keys would not forward a hint. During a membership change,
  // `rebalance.ts` sends hints to the new replicas instead.
  if (s.rings.step >= BOTH || !isServing(s)) return;

  const table = s.tables.get(home)!;
  // Probe an unresponsive node with one hint, and send a full batch once it responds.
  const batchSize = s.suspected.has(home) ? 1 : BATCH;
  if (table.size === 0) return;

  const shards = [...table.index.shards];
  // Start at a random offset, because the replica may keep rejecting some records.
  const first = table.size > batchSize || link !== undefined ? below(s.random, shards.length) : 0;
  const batch: [string, KeyRecord][] = [];
  let bytes = 0;
  const hasCapacity = (): boolean => batch.length < batchSize && bytes < windowOf(s, home);

  for (let i = 0; i < shards.length && hasCapacity(); i++) {
    for (const slot of table.index.slotsIn(shards[(first + i) % shards.length]!)) {
      const key = table.index.keyAt(slot);
      if (!hasCapacity() || pendingOf(s, home, key)?.record === null) continue;
      const record = table.recordAt(slot);
      batch.push([key, record]);
      bytes += pacedBytesOf(record);
    }
  }

  if (bytes > 0 && !s.down.has(home)) {
    linkTo(s, home).hints = { ...startTransfer(s, home, bytes, now), number: s.lastRequestNumber + 1 };
  }
  for (const [i, hint] of batch.entries()) handOff(s, home, hint, i === batch.length - 1, now, out);
}

/** Sends a hint to its intended replica. */
function handOff(
  s: QuorumState,
  home: NodeId,
  [key, record]: readonly [string, KeyRecord],
  endsBatch: boolean,
  now: number,
  out: Outputs,
): void {
  startPhase(
    s,
    { ...BLANK, kind: 'handOff', phase: 'storing', key, record, to: [home], needed: 1, endsBatch },
    now,
    out,
  );
}

/** Handles the intended replica's acknowledgement of a hint. */
export function onHintDelivered(
  s: QuorumState,
  home: NodeId,
  number: number,
  { key, record, endsBatch }: Request,
  now: number,
  out: Outputs,
): void {
  s.requests.delete(number);

  // Delete the hint only if it has not changed since it was sent. Otherwise it is sent again.
  if (isSameRecord(peekLatest(s, home, key), record)) queueWrite(s, { home, key, record: null });

  if (endsBatch) sendHints(s, home, now, out);
}
