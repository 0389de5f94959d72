/** Passes decided batches to the state machine in slot order, each exactly once and without gaps (PBFT §4.2). */

import type { Entry } from '@dsys/core';
import { requestDigest } from '../authentication/digest.ts';
import { takeCheckpoint } from '../checkpoints/checkpoints.ts';
import { isReconfiguration, type Request } from '../message.ts';
import { isUpgrade } from '../reconfiguration/format-upgrade.ts';
import { approvedChangeIn } from '../reconfiguration/request.ts';
import type { PbftState } from '../state.ts';
import type { Outputs, PbftEntry } from '../types.ts';
import { noteProgress } from '../view-change/timeouts.ts';
import { bodyOf } from './batches.ts';
import { answer } from './callers.ts';
import { noteExecution, noteResult, trimResults } from './recent-results.ts';
import { removePending } from './requests.ts';
import { endOf, slotUpTo } from './slots.ts';

/** Executes all decided slots up to the first gap, or to the end of the epoch. */
export function execute(s: PbftState, now: number, out: Outputs): void {
  while (s.pendingChange === null) {
    const slot = s.slots.get(s.lastExecuted + 1);
    if (slot === undefined || slot.decided === null) return;

    // A slot can be decided before its batch arrives. `fetchBodies` then requests the batch.
    const batch = bodyOf(slot, slot.decided.digest);
    if (batch === null) return;

    s.lastExecuted++;
    s.lastProgressAt = now;
    noteProgress(s, slot.decided, batch, now);
    applyBatch(s, slot.sequence, batch, now, out);

    if (s.pendingChange !== null) skipToCheckpoint(s, now, out);
    if (s.lastExecuted % s.cluster.checkpointSlots === 0) takeCheckpoint(s, s.lastExecuted, out);
  }
}

/** Treats the slots between a reconfiguration and the next checkpoint as empty, whatever is decided in them. */
function skipToCheckpoint(s: PbftState, now: number, out: Outputs): void {
  const { checkpointSlots } = s.cluster;
  if (s.lastExecuted % checkpointSlots === 0) return;
  s.lastExecuted = Math.ceil(s.lastExecuted / checkpointSlots) * checkpointSlots;
  applyBatch(s, s.lastExecuted, [], now, out);
}

function applyBatch(s: PbftState, sequence: number, batch: readonly Request[], now: number, out: Outputs): void {
  const first = endOf(sequence - 1) + 1;
  const entries: PbftEntry[] = [];
  for (const [i, request] of batch.entries()) {
    const { client, timestamp, operation } = request;
    const index = first + i;
    const digest = requestDigest(s.cluster, request);
    const refs = removePending(s, digest);
    if (isReconfiguration(request) && !isUpgrade(request)) {
      s.pendingChange ??= approvedChangeIn(s.cluster, request)?.change ?? null;
      // No entry has this index, so the callers wait until the epoch ends.
      if (refs.length > 0) s.callersByIndex.set(index, refs);
      continue;
    }

    if (timestamp > (s.lastTimestamps.get(client) ?? -1)) s.lastTimestamps.set(client, timestamp);
    if (index <= s.appliedIndexAtStart) continue; // A durable state machine applied it before the restart. No caller is waiting.

    if (refs.length > 0) s.callersByIndex.set(index, refs);
    noteExecution(s, digest, index, now);
    const entry = { index, bytes: operation, client, timestamp };
    entries.push(isUpgrade(request) ? { ...entry, isUpgrade: true } : entry);
  }

  const index = endOf(sequence);
  if (index > s.appliedIndexAtStart) out.push({ type: 'apply', index, entries, refs: entries.map(() => null) });
}

/** Returns the state machine's results to the callers that wait for them. */
export function onApplied(
  s: PbftState,
  index: number,
  entries: readonly Entry[],
  results: readonly Uint8Array[],
  out: Outputs,
): void {
  s.lastApplied = Math.max(s.lastApplied, slotUpTo(index));
  for (const [i, entry] of entries.entries()) {
    noteResult(s, entry.index, results[i]!);
    const refs = s.callersByIndex.get(entry.index);
    if (refs === undefined) continue;
    s.callersByIndex.delete(entry.index);
    for (const ref of refs) answer(s, ref, { outcome: 'applied', index: entry.index, result: results[i]! }, out);
  }
  trimResults(s);
}
