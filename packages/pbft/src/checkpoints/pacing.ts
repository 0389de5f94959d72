/**
 * Paces the retransmission of large payloads. A stalled peer asks for messages every `resendMs`. On a slow link, it is
 * stalled because they are still in transit, and each copy would delay the votes behind it further.
 *
 * A payload is therefore not sent to a peer again during a pause. The pause grows exponentially, up to the time in which
 * a slow link would carry all that was sent on it. To the protocol, a withheld copy is a lost message, which is safe.
 * One real loss does not replace the primary: a request has a second path through its relay, and the first pause of any
 * other payload is at most half of the view change timeout.
 */
import type { NodeId } from '@dsys/transport';
import { requestDigest } from '../authentication/digest.ts';
import { sizeOf } from '../codec/messages.ts';
import type { PbftMessage } from '../message.ts';
import { bodyOf } from '../ordering/batches.ts';
import { slowTransferMs } from '../slow-link.ts';
import type { PbftState } from '../state.ts';
import type { Outputs } from '../types.ts';
import { transferPause, viewChangeTimeout } from '../view-change/timeouts.ts';

/** Smaller payloads are not paced. */
export const MIN_PACED_BYTES = 1_024;
/** The factor by which the pause grows with each copy. */
const BACKOFF = 4;
/** Caps the estimate of a link's backlog, which would grow for ever on a busy, fast link. */
const MAX_BACKLOG_MS = 60_000;

interface Payload {
  readonly to: NodeId;
  readonly key: string;
  readonly bytes: number;
  readonly firstPauseMs: number;
}

/** Returns the outputs of a step without the copies that come too early. */
export function paced(s: PbftState, out: Outputs, now: number): Outputs {
  if (!out.some((output) => output.type === 'send' && isLarge(output.message))) return out;
  return out.flatMap((output): Outputs => {
    if (output.type !== 'send' || !isLarge(output.message)) return [output];
    const copies = [output.to].flat().map((to) => ({ to, message: duePartOf(s, to, output.message, now) }));
    // A broadcast stays whole if it can, because it is then encoded and signed once.
    if (copies.every(({ message }) => message === output.message)) return [output];
    return copies.flatMap(({ to, message }) => (message === null ? [] : [{ ...output, to, message }]));
  });
}

function isLarge(message: PbftMessage): boolean {
  if ('requests' in message) return message.requests.some(({ operation }) => operation.length >= MIN_PACED_BYTES);
  return sizeOf(message) >= MIN_PACED_BYTES;
}

function duePartOf(s: PbftState, to: NodeId, message: PbftMessage, now: number): PbftMessage | null {
  if (!('requests' in message)) {
    const bytes = sizeOf(message);
    return claim(s, { to, key: keyOf(message), bytes, firstPauseMs: transferPause(s, bytes) }, now) ? message : null;
  }

  const isRelay = message.type === 'vouch';
  const proposed = proposedRequests(s);
  const requests = message.requests.filter((request) => {
    const bytes = request.operation.length;
    if (bytes < MIN_PACED_BYTES) return true;
    const digest = requestDigest(s.cluster, request);
    const hasVouched = s.pendingRequests.get(digest)?.vouches.some(({ replica }) => s.cluster.ids[replica] === to);
    // A relay starts the primary's deadline, so it must also reach a primary that has restarted since its vouch.
    if (proposed.has(digest) || (hasVouched && !isRelay)) return false;
    // The primary may have rejected the request when it came without vouches.
    const key = isRelay && !hasVouched ? `relay ${digest}` : digest;
    return claim(s, { to, key, bytes, firstPauseMs: slowTransferMs(bytes) }, now);
  });
  if (requests.length === message.requests.length) return message;
  return requests.length > 0 || isRelay ? { ...message, requests } : null;
}

/** Returns the large requests in the next slots. The primary is sending them, and those slots have their own deadline. */
function proposedRequests(s: PbftState): ReadonlySet<string> {
  const digests = new Set<string>();
  for (
    let slot = s.slots.get(s.lastExecuted + 1);
    slot?.proposal?.view === s.view;
    slot = s.slots.get(slot.sequence + 1)
  ) {
    for (const request of bodyOf(slot, slot.proposal.digest) ?? []) {
      if (request.operation.length >= MIN_PACED_BYTES) digests.add(requestDigest(s.cluster, request));
    }
  }
  return digests;
}

/** Identifies a payload. A decision repeats the batch of its PRE-PREPARE. */
function keyOf(message: PbftMessage): string {
  if ('vote' in message) return `${message.type} ${message.vote.view} ${message.vote.sequence}`;
  if ('certificate' in message) return `prePrepare ${message.certificate.view} ${message.certificate.sequence}`;
  if ('viewChange' in message) return `viewChange ${message.viewChange.view} ${message.viewChange.replica}`;
  if ('newView' in message) return `newView ${message.newView.view}`;
  if ('offset' in message) return `state ${message.sequence} ${message.offset}`;
  return 'sequence' in message ? `${message.type} ${message.sequence}` : message.type;
}

/** Returns whether a payload may be sent now, and if so starts its next pause. */
function claim(s: PbftState, { to, key, bytes, firstPauseMs }: Payload, now: number): boolean {
  const last = s.inTransit.get(`${to} ${key}`);
  if (last !== undefined && now < last.resendAt) return false;
  const transferMs = slowTransferMs(bytes);
  const aheadMs = Math.max(0, (s.links.get(to)?.drainedAt ?? now) - now);
  const backlogMs = Math.min(aheadMs + transferMs, MAX_BACKLOG_MS);
  s.links.set(to, { drainedAt: now + backlogMs });
  const pauseMs = last === undefined ? firstPauseMs : Math.min(backlogMs, BACKOFF * Math.max(last.pauseMs, transferMs));
  s.inTransit.set(`${to} ${key}`, { pauseMs, resendAt: now + pauseMs });
  return true;
}

/** Forgets the payloads that have not been needed again. Called every `resendMs`. */
export function forgetDelivered(s: PbftState, now: number): void {
  for (const [key, { resendAt, pauseMs }] of s.inTransit) {
    if (now >= resendAt + pauseMs + viewChangeTimeout(s)) s.inTransit.delete(key);
  }
}
