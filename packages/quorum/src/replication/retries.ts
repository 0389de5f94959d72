/** Retries or fails a coordinator's request after a timeout, a rejection or a change of its preference list. */

import type { NodeId } from '@dsys/transport';
import type { Placement } from '../configuration/cluster.ts';
import { ruleOf } from '../configuration/prefix-config.ts';
import type { MessageOf } from '../message.ts';
import type { Outputs, QuorumState } from '../state.ts';
import type { LimitReason } from '../types.ts';
import { finishReadPhase, startReadPhase, startStorePhase, startUpdatePhase } from './coordinator.ts';
import { isQueued } from './flow-control.ts';
import { hasQuorum, hasResponseFrom } from './quorums.ts';
import { readRepair } from './read-repair.ts';
import { answer, failRequest, halfTimeout, requestOf, withResponse } from './requests.ts';
import { resend } from './retransmission.ts';
import { isSloppy, replaceLateReplicas } from './sloppy-quorum.ts';
import type { Request } from './state.ts';

/** Maximum number of times that a slow link extends the deadline of one phase. */
const MAX_POSTPONEMENTS = 20;

/** Handles expired requests: resends after the first half of the timeout, and fails the request after the second. */
export function onRequestTimeouts(s: QuorumState, now: number, out: Outputs): void {
  // The map is ordered by deadline. A resent request is reinserted at the end with a later one.
  for (const [number, request] of s.requests) {
    if (request.at > now) return;
    s.requests.delete(number);
    if (isInTransit(s, number, request, now)) {
      s.requests.set(number, { ...request, at: now + halfTimeout(s), postponements: request.postponements + 1 });
    } else if (request.ref === null || request.isLate) {
      giveUp(s, request, out);
    } else {
      retry(s, number, request, now, out);
    }
  }
}

/** Whether a request would reach its quorum with the responses that a slow link is delaying. */
function isInTransit(s: QuorumState, number: number, request: Request, now: number): boolean {
  const { kind, ref, phase, to, heard, postponements } = request;
  if (kind === 'handOff') {
    const batch = s.links.get(to[0]!)?.hints;
    return batch != null && number >= batch.number && now < batch.expiresAt;
  }
  if (ref === null || postponements >= MAX_POSTPONEMENTS) return false;
  const delayed = to.filter((id) => !hasResponseFrom(heard, id) && isQueued(s, id, number, now));
  if (delayed.length === 0) return false;
  return phase === 'updating' || hasQuorum(s, request, [...heard, ...delayed.map((id) => [id, null] as const)]);
}

/** Handles a phase that has no quorum after half of the timeout. */
function retry(s: QuorumState, number: number, request: Request, now: number, out: Outputs): void {
  const { phase, to, heard } = request;
  const late = to.filter((id) => !hasResponseFrom(heard, id));

  // A late node may have restarted with a release that cannot read the negotiated format version.
  for (const id of late) s.versions.delete(id);

  // Fallback nodes have nothing to read. A sloppy CRDT update proceeds with the replicas that responded, and fallback
  // nodes store the result.
  if (phase === 'reading' && isSloppy(s, request) && heard.length > 0) {
    return finishReadPhase(s, number, request, now, out);
  }

  s.requests.set(number, { ...request, at: now + halfTimeout(s), isLate: true });

  // Never resend an `update` to another replica: the first may have applied it, and both would survive as siblings.
  // Suspect the replica, so that other requests avoid it.
  if (phase === 'updating') {
    for (const id of late) s.suspected.add(id);
  } else {
    resend(s, number, late, out);
  }

  if (phase === 'storing') replaceLateReplicas(s, number, request, late, out);
}

/** Ends an expired request, and suspects the nodes that have not responded. */
function giveUp(s: QuorumState, request: Request, out: Outputs): void {
  const { kind, phase, to, heard } = request;
  for (const id of to) if (!hasResponseFrom(heard, id)) s.suspected.add(id);
  if (phase === 'reading' && kind === 'get') readRepair(s, request, out);
  failRequest(request, out);
}

/** Handles a replica's rejection. An `update` that failed for lack of space moves on to the next replica. */
export function onRefused(
  s: QuorumState,
  from: NodeId,
  { ticket, reason }: MessageOf<'refused'>,
  now: number,
  out: Outputs,
): void {
  const request = requestOf(s, from, ticket);
  if (request === null) return;
  if (request.kind === 'handOff') return void s.requests.delete(ticket.number);

  const isNodeFull = reason === 'full' || reason === 'quota';
  const refused: Request = { ...request, reason: reason === 'quota' ? 'quota-exceeded' : 'node-full' };
  if (request.phase === 'storing' && isNodeFull) return onStoreRefused(s, ticket.number, refused, from, out);

  if (request.phase !== 'updating') return;
  s.requests.delete(ticket.number);
  if (!isNodeFull) return answer(request, { outcome: 'too-many-siblings', reason: LIMITS[reason] }, out);
  startUpdatePhase(s, { ...refused, heard: withResponse(request.heard, from, null) }, now, out);
}

const LIMITS = {
  siblings: 'sibling-limit',
  size: 'size-limit',
  entries: 'entry-limit',
  counter: 'counter-limit',
} as const satisfies Record<string, LimitReason>;

/**
 * Fails a write at once if every replica is over its quota. After any other refusal the request continues, because a full
 * disk may have room when the write is resent, and fallback nodes may take it.
 */
function onStoreRefused(s: QuorumState, number: number, request: Request, from: NodeId, out: Outputs): void {
  const { kind, to, heard, reason, isLate, mayBeStored } = request;
  const refused = reason === 'quota-exceeded' ? [...request.refused, from] : request.refused;
  s.requests.set(number, { ...request, refused });

  if (!to.every((id) => refused.includes(id))) return;
  s.requests.delete(number);
  const isUncertain = kind === 'put' && (mayBeStored || isLate || heard.length > 0);
  answer(request, { outcome: isUncertain ? 'unknown' : 'unavailable', reason: 'quota-exceeded' }, out);
}

/**
 * Restarts the current phase of every request after the preference lists have changed. Earlier responses do not count,
 * because a new replica may have responded before it had any data. A pending `update` is not restarted, because the
 * replica may have applied it.
 *
 * @param previous - The placement under which the requests started their phase.
 */
export function restartRequests(s: QuorumState, previous: Placement, now: number, out: Outputs): void {
  for (const [number, request] of [...s.requests]) {
    if (request.phase === 'updating') continue;

    s.requests.delete(number);
    if (request.ref === null) continue;

    const draft = { ...request, heard: [], mayBeStored: request.phase === 'storing' };
    // A new prefix may have changed the key's rule, for which a write's value and quorum were chosen.
    const isWriting = request.kind === 'put' || request.phase === 'storing';
    if (isWriting && ruleOf(previous, request.key) !== ruleOf(s.placement, request.key)) {
      failRequest(request, out);
    } else if (request.phase === 'storing') {
      startStorePhase(s, draft, now, out);
    } else {
      startReadPhase(s, draft, now, out);
    }
  }
}
