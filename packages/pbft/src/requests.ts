/**
 * Pending requests and the view change timer. The timer runs for the *oldest* request and resets only when that request
 * is executed, so a primary cannot starve one request by serving others. Each consecutive view change doubles the
 * timeout, and an execution resets it.
 */

import { isDecodeError } from '@dsys/codec';
import type { Command, Ref } from '@dsys/core';
import { primaryOf } from './cluster.js';
import { decodeRequest } from './codec/messages.js';
import { batchDigest, requestDigest } from './digest.js';
import { type Request, UNSIGNED } from './message.js';
import { accept, addBody, isWithinLimits } from './normal-case.js';
import {
  isInWindow,
  isPrimary,
  othersOf,
  type PbftState,
  type Share,
  slotAt,
  takesPart,
  type Waiting,
} from './state.js';
import type { Outputs, WaitingLimit } from './types.js';

/** Accepts requests from clients. A backup forwards them to the primary immediately. */
export function propose(s: PbftState, commands: readonly Command[], now: number, out: Outputs): void {
  if (s.waiting.size === 0) s.movedAt = now; // The replica was idle, not stalled.
  const taken: Request[] = [];
  for (const { ref, bytes } of commands) {
    const request = readRequest(bytes);
    if (request === null) {
      out.push({ type: 'answer', ref, answer: { outcome: 'malformed' } });
      continue;
    }
    const operationBytes = request.operation.length;
    const limit = operationBytes > s.cluster.requestBytes ? null : wait(s, request, ref, s.replica);
    if (operationBytes > s.cluster.requestBytes)
      out.push({ type: 'answer', ref, answer: { outcome: 'too-large', operationBytes } });
    else if (limit !== null) out.push({ type: 'answer', ref, answer: { outcome: 'too-many-open', limit } });
    else taken.push(request);
  }
  if (!isPrimary(s)) forward(s, [s.cluster.ids[primaryOf(s.cluster, s.view)]!], taken, out);
}

function readRequest(bytes: Uint8Array): Request | null {
  try {
    return decodeRequest(bytes);
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}

/** Accepts requests that another replica has forwarded. */
export function onRequests(s: PbftState, from: number, requests: readonly Request[], now: number): void {
  if (s.waiting.size === 0) s.movedAt = now;
  if (isWithinLimits(s, requests)) for (const request of requests) wait(s, request, null, from);
}

/**
 * Adds a pending request, or returns the limit that it would exceed. Quotas are per source replica. A Byzantine replica
 * that replays old requests therefore cannot block new ones, and a client that sends different requests to each replica
 * cannot make the primary reject those that the backups are waiting for.
 */
function wait(s: PbftState, request: Request, ref: Ref | null, source: number): WaitingLimit | null {
  const digest = requestDigest(s.cluster, request);
  const known = s.waiting.get(digest);
  if (known !== undefined) {
    if (ref !== null) s.waiting.set(digest, { ...known, refs: [...known.refs, ref] });
    return null;
  }
  const { openRequests, openBytes, waitingRequests, waitingBytes } = s.settings;
  const part = source === s.replica ? 1 : 1 / s.cluster.ids.length;
  const { length } = request.operation;
  const [nameOfAll, nameOfClient] = sharesOf(source, request);
  const all = s.open.get(nameOfAll) ?? NOTHING;
  const ofClient = s.open.get(nameOfClient) ?? NOTHING;
  if (all.requests >= Math.ceil(waitingRequests * part)) return 'waitingRequests';
  if (ofClient.requests >= openRequests) return 'openRequests';
  // A single request is always accepted, regardless of its size.
  if (all.requests > 0 && all.bytes + length > waitingBytes * part) return 'waitingBytes';
  if (ofClient.requests > 0 && ofClient.bytes + length > openBytes) return 'openBytes';
  s.open.set(nameOfAll, { requests: all.requests + 1, bytes: all.bytes + length });
  s.open.set(nameOfClient, { requests: ofClient.requests + 1, bytes: ofClient.bytes + length });
  s.waiting.set(digest, { digest, request, source, refs: ref === null ? [] : [ref] });
  if (isPrimary(s)) s.queue.push(digest); // A backup builds its queue when it becomes the primary.
  return null;
}

const NOTHING: Share = { requests: 0, bytes: 0 };

/** Returns the quota keys for a source replica, and for this client within that source. */
const sharesOf = (source: number, { client }: Request): readonly [string, string] => [
  `${source}`,
  `${source} ${client}`,
];

/** Removes an executed request, and returns the callers that wait for its result. */
export function forget(s: PbftState, digest: string): readonly Ref[] {
  const known = s.waiting.get(digest);
  if (known === undefined) return [];
  for (const share of sharesOf(known.source, known.request)) {
    const { requests, bytes } = s.open.get(share)!;
    if (requests === 1) s.open.delete(share);
    else s.open.set(share, { requests: requests - 1, bytes: bytes - known.request.operation.length });
  }
  s.waiting.delete(digest);
  return known.refs;
}

/**
 * Fails all pending requests with `unknown` after a state transfer, because the snapshot may include them. The callers
 * must retry.
 */
export function forgetAll(s: PbftState, out: Outputs): void {
  for (const { refs } of s.waiting.values())
    for (const ref of refs) out.push({ type: 'answer', ref, answer: { outcome: 'unknown' } });
  for (const refs of s.answers.values())
    for (const ref of refs) out.push({ type: 'answer', ref, answer: { outcome: 'unknown' } });
  s.waiting.clear();
  s.open.clear();
  s.answers.clear();
  s.queue = [];
}

/**
 * Queues all pending requests in a new view, except those in its unexecuted slots. Executed slots do not count: a
 * request that was resent after its execution would otherwise stay pending forever and cause endless view changes.
 */
export function queueAgain(s: PbftState): void {
  const held = new Set<string>();
  for (const { sequence, proposal, bodies } of s.slots.values())
    if (sequence > s.handed && proposal?.view === s.view)
      for (const { digest, batch } of bodies)
        if (digest === proposal.digest) for (const request of batch) held.add(requestDigest(s.cluster, request));
  s.queue = [...s.waiting.keys()].filter((digest) => !held.has(digest));
}

/** On the primary, proposes the queued requests in the next slots. */
export function fillSlots(s: PbftState): void {
  if (s.queue.length === 0 || !isPrimary(s) || !takesPart(s)) return;
  while (s.queue.length > 0 && isInWindow(s, s.nextSequence) && slotsInFlight(s) < s.settings.pipeline) {
    const batch = nextBatch(s);
    if (batch.length === 0) return;
    const { view, replica } = s;
    const sequence = s.nextSequence++;
    const digest = batchDigest(s.cluster, batch);
    const slot = slotAt(s, sequence);
    // Use the verified copies. A Byzantine replica may have sent the same batch with invalid signatures, which backups
    // would reject.
    slot.bodies = slot.bodies.filter((body) => body.digest !== digest);
    addBody(slot, digest, batch);
    accept(s, slot, { view, sequence, digest, replica, signature: UNSIGNED });
  }
}

/** Number of slots that are proposed but not yet executed. */
const slotsInFlight = ({ nextSequence, handed }: PbftState): number => nextSequence - 1 - handed;

/** Dequeues the oldest requests. It skips those that were already executed from an earlier primary's proposal. */
function nextBatch(s: PbftState): readonly Request[] {
  const { batchRequests } = s.cluster;
  const first: Request[] = [];
  let seen = 0;
  for (; seen < s.queue.length && first.length < batchRequests; seen++) {
    const waiting = s.waiting.get(s.queue[seen]!);
    if (waiting !== undefined) first.push(waiting.request);
  }
  const batch = first.slice(0, fitting(s, first, 0));
  const rest = first.slice(batch.length).map((request) => requestDigest(s.cluster, request));
  s.queue = [...rest, ...s.queue.slice(seen)];
  return batch;
}

/** Forwards the oldest pending requests to the primary, up to one batch. */
export function forwardToPrimary(s: PbftState, out: Outputs): void {
  if (!isPrimary(s)) forwardOldest(s, [s.cluster.ids[primaryOf(s.cluster, s.view)]!], [...s.waiting.values()], out);
}

/**
 * Broadcasts the oldest pending requests, with exponential backoff while the oldest stays the same, because every
 * repeat adds verification work to an overloaded cluster. The interval is capped at the view change timeout.
 */
export function maybeBroadcastPending(s: PbftState, now: number, out: Outputs): void {
  const { resendMs, viewChangeMs } = s.settings;
  const [oldest] = s.waiting.keys();
  const before = s.told?.oldest === oldest ? s.told : null;
  if (before !== null && now < before.until) return;
  const forMs = before === null ? resendMs : Math.min(2 * before.forMs, viewChangeMs);
  s.told = { oldest: oldest!, forMs, until: now + forMs };
  broadcastPending(s, out);
}

/**
 * Broadcasts pending requests. A forwarded request that this replica has already executed goes only to the primary.
 * Otherwise the backups would wait for it too, and on a slow network they would keep forwarding it to each other and
 * have it ordered forever.
 */
function broadcastPending(s: PbftState, out: Outputs): void {
  const waiting = [...s.waiting.values()];
  // Requests with a local caller are always broadcast.
  const executed = waiting.every(({ refs }) => refs.length > 0) ? NO_DIGESTS : recentlyExecuted(s);
  const isOwed = ({ digest, refs }: Waiting) => refs.length > 0 || !executed.has(digest);
  forwardOldest(s, othersOf(s), waiting.filter(isOwed), out);
  if (!waiting.every(isOwed)) forwardToPrimary(s, out);
}

const NO_DIGESTS: ReadonlySet<string> = new Set();

/** Returns the digests of the executed requests in the retained slots. */
function recentlyExecuted(s: PbftState): ReadonlySet<string> {
  const executed = new Set<string>();
  for (const { sequence, decided, bodies } of s.slots.values())
    if (sequence <= s.handed)
      for (const { digest, batch } of bodies)
        if (digest === decided?.digest) for (const request of batch) executed.add(requestDigest(s.cluster, request));
  return executed;
}

function forwardOldest(s: PbftState, to: readonly string[], waiting: readonly Waiting[], out: Outputs): void {
  const oldest = waiting.map(({ request }) => request);
  forward(s, to, oldest.slice(0, fitting(s, oldest, 0)), out);
}

function forward(s: PbftState, to: readonly string[], requests: readonly Request[], out: Outputs): void {
  for (let from = 0; from < requests.length; ) {
    const end = fitting(s, requests, from);
    out.push({ type: 'send', to, message: { type: 'requests', requests: requests.slice(from, end) } });
    from = end;
  }
}

/** Returns the end index of the largest batch that starts at `from`. */
function fitting({ cluster }: PbftState, requests: readonly Request[], from: number): number {
  const { batchRequests, batchBytes } = cluster;
  let bytes = 0;
  let end = from;
  for (; end < requests.length && end - from < batchRequests; end++) {
    bytes += requests[end]!.operation.length;
    if (bytes > batchBytes) break;
  }
  return end;
}

/** Starts the view change timer for the oldest request, unless it is already running for that request. */
export function watchOldest(s: PbftState, now: number): void {
  if (!s.isActive || s.abstains !== null) return;
  const oldest = isPrimary(s) ? undefined : s.waiting.keys().next().value;
  if (oldest === undefined) {
    s.timed = null;
    s.viewChangeAt = null;
  } else if (s.timed !== oldest) {
    s.timed = oldest;
    s.viewChangeAt = now + viewChangeTimeout(s);
  }
}

/** Whether the oldest request has waited for `resendMs`, so that its forwarding may have been lost. */
export const isOverdue = (s: PbftState, now: number): boolean =>
  s.viewChangeAt !== null && now >= s.viewChangeAt - viewChangeTimeout(s) + s.settings.resendMs;

/** Caps the backoff. Otherwise, after an outage of hours, a faulty primary would also get hours. */
const DOUBLINGS = 6;

/** The current view change timeout, including backoff. */
export const viewChangeTimeout = ({ settings, attempts }: PbftState): number =>
  settings.viewChangeMs * 2 ** Math.min(Math.max(0, attempts - 1), DOUBLINGS);
