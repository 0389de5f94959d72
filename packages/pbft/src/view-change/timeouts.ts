/**
 * The view change timer (PBFT §4.4, §4.5.2). A backup suspects the primary when one of these has waited for the timeout:
 *
 * - A request that f + 1 replicas vouch for (see `ordering/forwarding.ts`). The deadline counts from the request's
 *   arrival, so a primary gains no time by executing other requests.
 * - The next slot, once the primary has proposed it.
 *
 * The timeout grows for three reasons, none of which a faulty primary can sustain: view changes that fail, overload,
 * and a slow local disk.
 */

import type { Certificate, Request } from '../message.ts';
import type { Settings } from '../options.ts';
import { slowTransferMs } from '../slow-link.ts';
import { isPrimary, lowWatermark, mayVote, type PbftState } from '../state.ts';

/**
 * Caps the backoff for all three reasons together. Otherwise, after an outage of hours, a faulty primary would also get
 * hours. The doublings for failed view changes end when a request is executed.
 */
const DOUBLINGS = 6;
/** Number of timeouts after which one doubling for overload is undone. */
const OVERLOAD_TIMEOUTS = 16;
/** A request takes three writes in sequence, and may have to wait as long for a free slot in the pipeline. */
const WRITES_PER_TIMEOUT = 8;
/** A request is verified in four steps in sequence, and may have to wait as long for the slots before its own. */
const VERIFICATIONS_PER_SLOT = 4;
const VERIFICATIONS_PER_RESEND = 2 * VERIFICATIONS_PER_SLOT;
/** Number of slots in a NEW-VIEW for which its primary gets one more timeout. */
const SLOTS_PER_TIMEOUT = 256;
/** The factor by which the measured latencies shrink per `resendMs`, so that one slow operation is soon forgotten. */
const DECAY = 0.9;

/** The current view change timeout, including backoff. */
export function viewChangeTimeout(s: PbftState): number {
  const { viewChangeTimeoutMs } = s.settings;
  const overloadFactor = 2 ** s.overloadDoublings;

  // A slow disk also looks like overload. Multiplying the two allowances would count that one cause twice.
  const diskMs = WRITES_PER_TIMEOUT * s.writeLatencyMs;
  const baseMs = Math.max(viewChangeTimeoutMs * overloadFactor, diskMs);
  const doublings = Math.max(0, s.viewChangeAttempts - 1);
  return Math.min(baseMs * 2 ** doublings, viewChangeTimeoutMs * 2 ** DOUBLINGS);
}

/**
 * The time for the next primary to start its view. A NEW-VIEW has several signatures for each slot since the stable
 * checkpoint, and a later view would have to sign and verify as many again.
 */
export function newViewTimeout(s: PbftState): number {
  const slots = Math.max(0, s.lastExecuted - lowWatermark(s));
  return viewChangeTimeout(s) + s.settings.viewChangeTimeoutMs * Math.floor(slots / SLOTS_PER_TIMEOUT);
}

/** Adjusts the deadlines and the backoff after a slot is executed. */
export function noteProgress(
  s: PbftState,
  { view, sequence }: Certificate,
  batch: readonly Request[],
  now: number,
): void {
  s.proposedAt = null;

  // New requests must wait for the slots of the NEW-VIEW, so each of those restarts the deadlines. They are fixed when
  // the view starts, so a faulty primary cannot prolong this.
  if (sequence <= (s.newView?.proposals.at(-1)?.sequence ?? 0)) s.viewEnteredAt = now;

  // Executing a request of the current view shows that its primary works, so reset the timeout backoff.
  if (view === s.view && s.isActive && batch.length > 0) {
    s.viewChangeAttempts = 0;
    s.executedAt = now;
  }
}

/**
 * The time without progress after which a message is presumed lost. While verification is slow, the message is more
 * likely in a queue, and retransmissions would add to the backlog. The delay is measured locally, so packet loss
 * does not extend it. A Byzantine replica can, with a flood of signatures, so the cap leaves time to vouch for a request.
 */
export function resendTimeout(s: Readonly<PbftState>): number {
  const busyMs = Math.min(VERIFICATIONS_PER_RESEND * s.verifyLatencyMs, viewChangeTimeout(s) / 2);
  return Math.max(s.settings.resendMs, busyMs);
}

/** The time before a payload of this size is first presumed lost. The cap leaves time to send it again. */
export const transferPause = (s: PbftState, bytes: number): number =>
  Math.min(slowTransferMs(bytes), Math.ceil(viewChangeTimeout(s) / 2));

/** The time that a request needs for its verifications, in units of `resendMs`. Above 1, verification is *slow*. */
export const verificationSlowdown = ({ settings, verifyLatencyMs }: Readonly<PbftState>): number =>
  (VERIFICATIONS_PER_RESEND * verifyLatencyMs) / settings.resendMs;

/**
 * The time for which a partial batch waits for the slots in flight. Pipelining hides network delays, but while a slot
 * waits for verification, another one would only queue behind it and add its own signatures.
 */
export const batchDelay = ({ batchDelayMs, resendMs }: Settings, verifyMs: number): number =>
  batchDelayMs === 0 ? 0 : Math.max(batchDelayMs, Math.min(VERIFICATIONS_PER_SLOT * verifyMs, resendMs));

/** Whether a verification that took this long would extend the batch delay or the resend timeout. */
export const isSlowVerification = ({ settings, verifyLatencyMs }: Readonly<PbftState>, delayMs: number): boolean =>
  delayMs > verifyLatencyMs &&
  (batchDelay(settings, delayMs) > settings.batchDelayMs || VERIFICATIONS_PER_RESEND * delayMs > settings.resendMs);

/** Stops the timer at the start of a view, so that the new primary gets a full timeout. */
export function resetTimer(s: PbftState, now: number): void {
  s.viewChangeAt = null;
  s.viewEnteredAt = now;
  s.executedAt = null;
  s.proposedAt = null;
}

/** Sets the timer to the earliest deadline. During a view change, the timer runs for the new primary instead. */
export function armTimer(s: PbftState, now: number): void {
  if (!mayVote(s)) return;

  s.viewChangeAt = null;

  // A replica that is behind the stable checkpoint cannot tell which requests the others have executed. While an
  // epoch ends, no primary can order anything.
  const isWatching = !isPrimary(s) && s.lastExecuted >= lowWatermark(s) && s.pendingChange === null;
  const isProposed = isWatching && s.slots.get(s.lastExecuted + 1)?.proposal?.view === s.view;
  s.proposedAt = isProposed ? (s.proposedAt ?? now) : null;
  if (!isWatching) return;

  const timeoutMs = viewChangeTimeout(s);
  let deadline = (s.proposedAt ?? Infinity) + timeoutMs;
  for (const { arrivedAt, relayedAt } of s.pendingRequests.values()) {
    if (relayedAt === null) continue;
    // The primary may be unable to accept the request until it has the vouches, so it gets time after those too.
    const at = Math.max(Math.max(arrivedAt, s.viewEnteredAt) + timeoutMs, relayedAt + timeoutMs / 2);
    if (at < deadline) deadline = at;
  }

  if (deadline < Infinity) s.viewChangeAt = deadline;
}

/**
 * Called when the replica leaves an active view. If the primary was still executing requests, the cluster may be
 * overloaded, and the next primary would miss the same deadlines. The timeout is therefore doubled for a while.
 */
export function backOffIfOverloaded(s: PbftState, now: number): void {
  const wasExecuting = s.executedAt !== null && now - s.executedAt < viewChangeTimeout(s) / 2;
  if (wasExecuting && s.pendingRequests.size > 0) setOverload(s, Math.min(s.overloadDoublings + 1, DOUBLINGS), now);
}

/** Shrinks the timeout as time passes. Called every `resendMs`. */
export function decayBackoff(s: PbftState, now: number): void {
  s.writeLatencyMs = Math.floor(s.writeLatencyMs * DECAY);
  s.verifyLatencyMs = Math.floor(s.verifyLatencyMs * DECAY);
  if (s.overloadUntil !== null && now >= s.overloadUntil) setOverload(s, s.overloadDoublings - 1, now);
}

function setOverload(s: PbftState, doublings: number, now: number): void {
  s.overloadDoublings = doublings;
  s.overloadUntil = doublings === 0 ? null : now + OVERLOAD_TIMEOUTS * s.settings.viewChangeTimeoutMs * 2 ** doublings;
}
