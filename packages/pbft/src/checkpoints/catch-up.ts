/**
 * Retransmission. Replicas keep no list of messages to resend. Instead, a replica that makes no progress broadcasts its
 * position, and the others respond with the messages that it is missing.
 *
 *     STATUS { view, executed } ─► the NEW-VIEW, decided slots with their certificates, votes for undecided slots,
 *                                  or a stable checkpoint if the slots were discarded
 */

import type { NodeId } from '@dsys/transport';
import { isQuorum } from '../authentication/certificates.ts';
import { batchDigest } from '../authentication/digest.ts';
import { bytesOf } from '../bundles/bundle.ts';
import { readableBy } from '../bundles/support.ts';
import type { Certificate, PbftMessage, Request } from '../message.ts';
import { addBody, bodyOf, bounded } from '../ordering/batches.ts';
import { sendVouchedProposal } from '../ordering/forwarding.ts';
import { advance, decide, sendProposal } from '../ordering/normal-case.ts';
import { isPrimary, lowWatermark, type PbftState, peersOf, type Slot, slotAt } from '../state.ts';
import { maybeWriteProposal } from '../storage/durability.ts';
import type { Outputs } from '../types.ts';
import { resendTimeout, verificationSlowdown } from '../view-change/timeouts.ts';
import { retryCheckpoint, servedCheckpoint } from './checkpoints.ts';
import { releaseIdleSnapshots, watchTransfer } from './state-transfer.ts';

/** Maximum number of slots, and bytes of operations, in the response to one STATUS. */
const RESPONSE_SLOTS = 16;
const RESPONSE_BYTES = 1 << 20;
/** Maximum number of slots sent to one replica per `resendMs`. */
const MAX_RESENT_SLOTS = 4 * RESPONSE_SLOTS;
/** An idle replica broadcasts STATUS once per this many `resendMs`. */
export const IDLE_INTERVALS = 10;

/** Broadcasts STATUS and retries fetches if the replica has stalled. Called every `resendMs`. */
export function broadcastStatus(s: PbftState, now: number, out: Outputs): void {
  const { resendMs } = s.settings;
  s.resendAt = now + resendMs;
  s.resentSlotCounts.fill(0);
  releaseIdleSnapshots(s, now, out);

  const to = peersOf(s);
  const { view, isActive } = s;
  const waitsFor = isUnfinished(s) ? resendTimeout(s) : IDLE_INTERVALS * resendMs;

  // A replica that has missed a NEW-VIEW still executes what the others decide, so progress does not excuse it.
  if (isActive && now - s.lastProgressAt < waitsFor) return;

  // The response is large, and the previous one may still be waiting for verification.
  if (s.statusSentAt !== null && now - s.statusSentAt < resendTimeout(s)) return;

  s.statusSentAt = verificationSlowdown(s) > 1 ? now : null;
  if (!isUnfinished(s)) s.lastProgressAt = now;
  const executed = reached(s);
  out.push({ type: 'send', to, message: { type: 'status', view, isActive, executed, stable: lowWatermark(s) } });
  fetchBodies(s, out);
  watchTransfer(s, now, out);
  retryCheckpoint(s, out);
}

/** Whether this replica is waiting for messages from others. */
function isUnfinished(s: PbftState): boolean {
  if (s.pendingChange !== null) return true;
  if (!s.isActive || s.pendingRequests.size > 0 || s.stateTransfer !== null || lowWatermark(s) > s.lastExecuted) {
    return true;
  }
  for (const slot of s.slots.values()) if (slot.sequence > s.lastExecuted && !isAbandoned(slot, s.view)) return true;
  return false;
}

/** Whether a view change has dropped the slot's proposal. Such a slot stays open until another request arrives. */
function isAbandoned({ proposal, prepares, commits, decided }: Slot, view: number): boolean {
  if (proposal === null || decided !== null) return false;
  return [proposal, ...prepares, ...commits].every((vote) => vote === null || vote.view < view);
}

/**
 * Returns the last slot up to which the replica needs no retransmission. During a state transfer, it requests the slots
 * after the snapshot, because the others may have discarded them by the time the transfer ends.
 */
function reached(s: PbftState): number {
  if (s.stateTransfer === null) return s.lastExecuted;
  let sequence = Math.max(s.lastExecuted, s.stateTransfer.stable.sequence);
  for (;;) {
    const slot = s.slots.get(sequence + 1);
    if (!slot?.decided || bodyOf(slot, slot.decided.digest) === null) return sequence;
    sequence++;
  }
}

/** Requests the missing batches of the next slots. */
export function fetchBodies(s: PbftState, out: Outputs): void {
  const from = reached(s);
  for (let sequence = from + 1; sequence <= from + RESPONSE_SLOTS; sequence++) {
    const slot = s.slots.get(sequence);
    const digest = slot === undefined ? null : wantedDigest(s, slot);
    if (digest === null || bodyOf(slot!, digest) !== null) continue;
    out.push({ type: 'send', to: peersOf(s), message: { type: 'fetchBatch', sequence, digest } });
  }
}

/** Returns the digest of the slot's decided batch, or else of its proposal in the current view. */
const wantedDigest = (s: PbftState, { decided, proposal }: Slot): string | null =>
  decided?.digest ?? (proposal?.view === s.view ? proposal.digest : null);

/**
 * Rate-limits responses per replica. Requests are small and responses are large, so a flood of requests could overload
 * this replica. If an honest replica exceeds the limit, it repeats its request later.
 */
export function mayRespond(s: PbftState, replica: number, slots: number): boolean {
  if (s.resentSlotCounts[replica]! + slots > MAX_RESENT_SLOTS) return false;
  s.resentSlotCounts[replica]! += slots;
  return true;
}

export function onFetchBatch(s: PbftState, from: number, sequence: number, digest: string, out: Outputs): void {
  const slot = s.slots.get(sequence);
  const batch = slot === undefined ? null : bodyOf(slot, digest);
  if (batch === null || !mayRespond(s, from, 1)) return;
  const message = { type: 'batch', sequence, batch: readableBy(s, from, batch) } as const;
  out.push({ type: 'send', to: s.cluster.ids[from]!, message });
}

/** Accepts a fetched batch only if it matches a known digest, because the message is not signed. */
export function onBatch(s: PbftState, sequence: number, batch: readonly Request[], out: Outputs): void {
  const slot = s.slots.get(sequence);
  if (slot === undefined) return;
  const digest = batchDigest(s.cluster, batch);
  if (digest !== slot.decided?.digest && digest !== slot.proposal?.digest) return;
  addBody(slot, digest, bounded(s, batch));
  maybeWriteProposal(s, slot);
  advance(s, slot, out);
}

/** Accepts a decided slot from another replica. The certificate proves it, so the sender need not be trusted. */
export function onDecided(s: PbftState, certificate: Certificate, batch: readonly Request[]): void {
  const { sequence, digest } = certificate;

  // During a state transfer, buffer the decisions that follow the snapshot.
  const high = Math.max(s.lastExecuted, s.stateTransfer === null ? 0 : lowWatermark(s)) + s.cluster.windowSlots;
  if (sequence <= s.lastExecuted || sequence > high) return;
  if (!isQuorum(s.cluster, certificate.signatures) || batchDigest(s.cluster, batch) !== digest) return;

  const slot = slotAt(s, sequence);
  decide(s, slot, certificate);
  addBody(slot, digest, bounded(s, batch));
}

export function onStatus(
  s: PbftState,
  from: number,
  { view, isActive, executed }: Extract<PbftMessage, { type: 'status' }>,
  out: Outputs,
): void {
  if (!mayRespond(s, from, RESPONSE_SLOTS)) return;

  const to = s.cluster.ids[from]!;
  const send = (message: PbftMessage) => out.push({ type: 'send', to, message });
  const isBehind = view < s.view || (view === s.view && !isActive);
  if (isBehind && s.isActive && s.newView !== null && s.isNewViewDurable) send({ type: 'newView', newView: s.newView });

  const own = s.viewChanges[s.replica];
  if (!s.isActive && own?.view === s.view) send({ type: 'viewChange', viewChange: own });
  resendCheckpoints(s, executed, send);

  // In a busy cluster, a peer that is not far behind probably has the messages in its own queue. It gets only the slot
  // that blocks it, and no votes before it has verified the NEW-VIEW.
  const isBusy = verificationSlowdown(s) > 1 && s.lastExecuted - executed <= s.settings.pipeline;
  const last = executed + (isBusy ? 1 : RESPONSE_SLOTS);
  if (executed < s.lastExecuted) return resendDecisions(s, from, executed, last, send);
  if (isBusy && isBehind) return;
  if (s.isActive && s.abstainReason === null) resendVotes(s, to, executed, last, out);
}

/**
 * Resends this replica's votes for checkpoints that are not stable yet, and the stable checkpoint if the peer has
 * reached it.
 */
function resendCheckpoints(s: PbftState, executed: number, send: (message: PbftMessage) => void): void {
  for (const votes of s.checkpointVotes.values()) {
    const checkpoint = votes[s.replica] ?? null;
    if (checkpoint !== null) send({ type: 'checkpoint', checkpoint });
  }
  if (s.stableCheckpoint !== null && executed >= s.stableCheckpoint.sequence) {
    send({ type: 'stable', stable: s.stableCheckpoint });
  }
}

function resendDecisions(
  s: PbftState,
  peer: number,
  executed: number,
  last: number,
  send: (message: PbftMessage) => void,
): void {
  let bytes = 0;
  for (let sequence = executed + 1; sequence <= Math.min(s.lastExecuted, last); sequence++) {
    const slot = s.slots.get(sequence);
    const certificate = slot?.decided ?? null;
    const batch = certificate === null ? null : bodyOf(slot!, certificate.digest);
    if (certificate === null || batch === null) {
      const stable = servedCheckpoint(s);
      if (stable !== null && sequence === executed + 1) send({ type: 'stable', stable });
      return;
    }

    bytes += bytesOf(batch);
    if (bytes > RESPONSE_BYTES && sequence > executed + 1) return;
    send({ type: 'decided', certificate, batch: readableBy(s, peer, batch) });
  }
}

/** Resends this replica's votes for the slots after `executed`, up to `last`. */
function resendVotes(s: PbftState, to: NodeId, executed: number, last: number, out: Outputs): void {
  const send = (message: PbftMessage) => out.push({ type: 'send', to, message });
  const { replica, view } = s;
  for (let sequence = executed + 1; sequence <= last; sequence++) {
    const slot = s.slots.get(sequence);
    if (slot === undefined) continue;
    const { isProposalDurable, prepares, commits } = slot;
    const hasAccepted = prepares[s.cluster.ids.indexOf(to)]?.view === view;
    const proposal = isProposalDurable && !hasAccepted ? sendProposal(s, slot, view, to, out) : null;
    if (proposal !== null) sendVouchedProposal(s, proposal, to, out);
    const prepare = prepares[replica]!;
    if (prepare?.view === view && !isPrimary(s)) send({ type: 'prepare', vote: prepare });
    const commit = commits[replica]!;
    if (commit?.view === view) send({ type: 'commit', vote: commit });
  }
}
