/**
 * Requests that wait to be executed, and the patience with the primary. The timer runs for the *oldest* request and stops only when that
 * one is executed: a primary that serves all others and starves one is found out (B10). Each further view change doubles the time, and an
 * execution sets it back.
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

/** Clients have asked this replica. The primary is told at once. */
export function propose(s: PbftState, commands: readonly Command[], now: number, out: Outputs): void {
  if (s.waiting.size === 0) s.movedAt = now; // Nothing was owed until now.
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
  if (!isPrimary(s)) tell(s, [s.cluster.ids[primaryOf(s.cluster, s.view)]!], taken, out);
}

function readRequest(bytes: Uint8Array): Request | null {
  try {
    return decodeRequest(bytes);
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}

/** Another replica has these, and waits for them. */
export function onRequests(s: PbftState, from: number, requests: readonly Request[], now: number): void {
  if (s.waiting.size === 0) s.movedAt = now;
  if (isWithinLimits(s, requests)) for (const request of requests) wait(s, request, null, from);
}

/**
 * Lets the request wait here, or names the limit that it would pass. Each replica has room of its own here: a liar that repeats what clients have asked long ago keeps
 * out nothing new, and a client that asks each replica for something else can't have the primary refuse what the others wait for.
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
  // One alone is always taken, however large.
  if (all.requests > 0 && all.bytes + length > waitingBytes * part) return 'waitingBytes';
  if (ofClient.requests > 0 && ofClient.bytes + length > openBytes) return 'openBytes';
  s.open.set(nameOfAll, { requests: all.requests + 1, bytes: all.bytes + length });
  s.open.set(nameOfClient, { requests: ofClient.requests + 1, bytes: ofClient.bytes + length });
  s.waiting.set(digest, { digest, request, source, refs: ref === null ? [] : [ref] });
  if (isPrimary(s)) s.queue.push(digest); // Others gather theirs when they begin to lead.
  return null;
}

const NOTHING: Share = { requests: 0, bytes: 0 };

/** Names of what a replica has waiting here, and of what it has of this client. */
const sharesOf = (source: number, { client }: Request): readonly [string, string] => [
  `${source}`,
  `${source} ${client}`,
];

/** The request is executed. Returns the callers that wait for its result. */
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

/** Some requests may have been executed unseen, in a state that came as a whole: the callers have to ask again. */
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
 * All waiting requests are proposed anew in a new view, but for those that its first slots hold. A slot that was executed long ago helps none of
 * them: a request that came again since would wait for ever, and view would follow view.
 */
export function queueAgain(s: PbftState): void {
  const held = new Set<string>();
  for (const { sequence, proposal, bodies } of s.slots.values())
    if (sequence > s.handed && proposal?.view === s.view)
      for (const { digest, batch } of bodies)
        if (digest === proposal.digest) for (const request of batch) held.add(requestDigest(s.cluster, request));
  s.queue = [...s.waiting.keys()].filter((digest) => !held.has(digest));
}

/** The primary fills the next slots with what has gathered. */
export function fillSlots(s: PbftState): void {
  if (s.queue.length === 0 || !isPrimary(s) || !takesPart(s)) return;
  while (s.queue.length > 0 && isInWindow(s, s.nextSequence) && underWay(s) < s.settings.pipeline) {
    const batch = nextBatch(s);
    if (batch.length === 0) return;
    const { view, replica } = s;
    const sequence = s.nextSequence++;
    const digest = batchDigest(s.cluster, batch);
    const slot = slotAt(s, sequence);
    // These requests were verified. A liar may have sent the same ones with other signatures, by which backups would refuse them.
    slot.bodies = slot.bodies.filter((body) => body.digest !== digest);
    addBody(slot, digest, batch);
    accept(s, slot, { view, sequence, digest, replica, signature: UNSIGNED });
  }
}

/** Slots that are proposed and not yet handed on. */
const underWay = ({ nextSequence, handed }: PbftState): number => nextSequence - 1 - handed;

/** The oldest requests that are to be proposed. Some may have been executed meanwhile: an earlier primary had them too. */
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

/** Hands the oldest requests that wait here to the primary, as many as one slot holds. */
export function tellPrimary(s: PbftState, out: Outputs): void {
  if (!isPrimary(s)) tellOldest(s, [s.cluster.ids[primaryOf(s.cluster, s.view)]!], [...s.waiting.values()], out);
}

/**
 * Tells all of them, each time after twice as long while the same one is the oldest: where there is too much to do, each repeat is one more thing to
 * verify. They are told at least once in the time that a primary has.
 */
export function maybeTellAll(s: PbftState, now: number, out: Outputs): void {
  const { resendMs, viewChangeMs } = s.settings;
  const [oldest] = s.waiting.keys();
  const before = s.told?.oldest === oldest ? s.told : null;
  if (before !== null && now < before.until) return;
  const forMs = before === null ? resendMs : Math.min(2 * before.forMs, viewChangeMs);
  s.told = { oldest: oldest!, forMs, until: now + forMs };
  tellAll(s, out);
}

/**
 * Hands them to all. One that was executed here, and came again from another replica, goes to the primary alone: all others would wait for
 * it too. Where messages are slow they would tell each other of it again and again, and have it ordered for ever.
 */
function tellAll(s: PbftState, out: Outputs): void {
  const waiting = [...s.waiting.values()];
  // Those that clients have asked for here are owed in any case.
  const executed = waiting.every(({ refs }) => refs.length > 0) ? NOBODYS : executedLately(s);
  const isOwed = ({ digest, refs }: Waiting) => refs.length > 0 || !executed.has(digest);
  tellOldest(s, othersOf(s), waiting.filter(isOwed), out);
  if (!waiting.every(isOwed)) tellPrimary(s, out);
}

const NOBODYS: ReadonlySet<string> = new Set();

/** The requests of the slots that are kept. */
function executedLately(s: PbftState): ReadonlySet<string> {
  const executed = new Set<string>();
  for (const { sequence, decided, bodies } of s.slots.values())
    if (sequence <= s.handed)
      for (const { digest, batch } of bodies)
        if (digest === decided?.digest) for (const request of batch) executed.add(requestDigest(s.cluster, request));
  return executed;
}

function tellOldest(s: PbftState, to: readonly string[], waiting: readonly Waiting[], out: Outputs): void {
  const oldest = waiting.map(({ request }) => request);
  tell(s, to, oldest.slice(0, fitting(s, oldest, 0)), out);
}

function tell(s: PbftState, to: readonly string[], requests: readonly Request[], out: Outputs): void {
  for (let from = 0; from < requests.length; ) {
    const end = fitting(s, requests, from);
    out.push({ type: 'send', to, message: { type: 'requests', requests: requests.slice(from, end) } });
    from = end;
  }
}

/** Where a batch ends that begins with the request at `from`, and is as large as a slot may be. */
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

/** Starts the timer for the oldest request, where it does not run for that one already. */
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

/** Whether the oldest request has waited for so long that its message may be lost. */
export const isOverdue = (s: PbftState, now: number): boolean =>
  s.viewChangeAt !== null && now >= s.viewChangeAt - viewChangeTimeout(s) + s.settings.resendMs;

/** The time doubles no more often: when a full disk or a cut link is mended after hours, a faulty primary must not have hours too. */
const DOUBLINGS = 6;

/** How long the primary of a view has. */
export const viewChangeTimeout = ({ settings, attempts }: PbftState): number =>
  settings.viewChangeMs * 2 ** Math.min(Math.max(0, attempts - 1), DOUBLINGS);
