/**
 * Retransmission of pending requests, and vouching. Replicas may disagree on whether a request is valid, for example
 * while a new client key has reached only some of them. A primary must not be replaced for a request that it cannot
 * accept, so a replica *vouches* for each request that waits too long: it signs that it has verified the request.
 *
 *     overdue ─► broadcast it, with a VOUCH ─► f + 1 vouches ─► relay them to the primary ─► the timer runs
 *                                           └► fewer ─► the request expires
 *
 * One of f + 1 replicas is honest, so every replica accepts their vouches in place of the client's signature. A request
 * that is executed within `resendMs` needs no vouches.
 */
import type { NodeId } from '@dsys/transport';
import { requestDigest } from '../authentication/digest.ts';
import { type Request, UNSIGNED, type Vote, type Vouch } from '../message.ts';
import { isPrimary, type PbftState, peersOf } from '../state.ts';
import type { Outputs } from '../types.ts';
import { resendTimeout, verificationSlowdown, viewChangeTimeout } from '../view-change/timeouts.ts';
import { drop, fitting, forward, isVouchedFor, MAX_FORWARDED, primaryIdOf } from './requests.ts';
import type { PendingRequest } from './state.ts';

/** Maximum size of the operations that are retransmitted per `resendMs`. A single request may exceed it. */
const MAX_FORWARDED_BYTES = 1 << 20;
/** Number of view change timeouts for which a replica waits for vouches. */
const EXPIRY_TIMEOUTS = 5;
/** However slow verification is, this many requests with a near deadline are retransmitted per `resendMs`. */
const MIN_URGENT = 4;
/** Maximum number of requests that are retransmitted early, per `resendMs`, while the primary executes others. */
const MAX_FORWARDED_WHILE_EXECUTING = 2;

/** Records vouches for pending requests. Others are dropped, because their senders repeat them. */
export function onVouches(s: PbftState, vouches: readonly Vouch[]): void {
  for (const vouch of vouches) {
    const known = s.pendingRequests.get(vouch.digest);
    if (known === undefined || vouch.replica >= s.cluster.ids.length || hasVouched(known, vouch.replica)) continue;
    // Act on the news at the next opportunity, by vouching too or by relaying the vouches.
    const resendAt = known.relayedAt === null && !isVouchedFor(s, known) ? known.arrivedAt : known.resendAt;
    s.pendingRequests.set(vouch.digest, { ...known, vouches: [...known.vouches, vouch], resendAt });
  }
}

const hasVouched = ({ vouches }: PendingRequest, replica: number): boolean =>
  vouches.some((each) => each.replica === replica);

/** Retransmits overdue requests, each with exponential backoff, and expires those that too few replicas vouch for. */
export function resendRequests(s: PbftState, now: number, out: Outputs): void {
  expire(s, now, out);
  const due = overdue(s, now).map((waiting) => markResent(s, waiting, now));
  const verified = due.filter(({ isVerified }) => isVerified);

  // A receiver drops a whole frame if it rejects one request in it, so each client gets its own frames.
  for (const requests of byClient(verified).values()) {
    forward(
      s,
      peersOf(s),
      requests.map(({ request }) => request),
      out,
    );
  }

  const vouches = verified.flatMap((waiting) => waiting.vouches.filter(({ replica }) => replica === s.replica));
  if (vouches.length > 0) {
    out.push({ type: 'send', to: peersOf(s), message: { type: 'vouch', vouches, requests: [] } });
  }

  if (!isPrimary(s)) {
    relay(
      s,
      primaryIdOf(s),
      due.filter((waiting) => isVouchedFor(s, waiting)),
      out,
    );
  }
}

/**
 * Returns the requests to retransmit, longest overdue first. Vouches add signatures to a cluster that may be
 * overloaded, so only a few requests are chosen until they have used up half of their time.
 */
function overdue(s: PbftState, now: number): readonly PendingRequest[] {
  const due: PendingRequest[] = [];
  const timeoutMs = resendTimeout(s);
  const arrivedBy = timeoutMs > s.settings.resendMs ? now - timeoutMs : now;
  for (const waiting of s.pendingRequests.values()) {
    if (now >= waiting.resendAt && waiting.arrivedAt <= arrivedBy && representativeOf(s, waiting) === waiting) {
      due.push(waiting);
    }
  }

  due.sort((a, b) => priorityOf(b) - priorityOf(a) || a.resendAt - b.resendAt);
  const urgentBefore = now - viewChangeTimeout(s) / 2;

  // While requests are being executed, most of the overdue ones are only queued. A censored one soon is the oldest.
  const isExecuting = now - (s.executedAt ?? -Infinity) < viewChangeTimeout(s) / 2;
  const ordinary = shareOf(s, isExecuting ? MAX_FORWARDED_WHILE_EXECUTING : MAX_FORWARDED.ordinary);
  const urgent = Math.max(MIN_URGENT, shareOf(s, MAX_FORWARDED.urgent));
  const chosen: PendingRequest[] = [];
  let bytes = 0;

  for (const waiting of due) {
    if (chosen.length >= urgent || bytes >= MAX_FORWARDED_BYTES) break;
    if (chosen.length >= ordinary && waiting.arrivedAt > urgentBefore) continue;
    chosen.push(waiting);
    bytes += waiting.request.operation.length;
  }

  return chosen;
}

/**
 * Requests whose timer is running come first. The primary's quotas may have rejected the last relay, and a retry that
 * waited behind a backlog would miss the deadline. Next are those for which `onVouches` has recorded a new vouch, so that
 * replicas with different backlogs vouch for the same requests.
 */
function priorityOf({ relayedAt, resendAt, arrivedAt }: PendingRequest): number {
  if (relayedAt !== null) return 2;
  return resendAt === arrivedAt ? 1 : 0;
}

/**
 * Scales a limit for four idle replicas to this cluster. Every replica must verify the vouches of all its peers, so with
 * a fixed limit, they would take all the time of a large or slow cluster, and more requests would become overdue. The
 * limit falls with the square of the verification delay, so the share of time for vouches falls as the delay grows.
 */
function shareOf(s: PbftState, limit: number): number {
  const peersFactor = (s.cluster.ids.length - 1) / 3;
  const slowdown = verificationSlowdown(s);
  return Math.ceil(limit / (slowdown > 1 ? (peersFactor * slowdown) ** 2 : peersFactor));
}

function markResent(s: PbftState, waiting: PendingRequest, now: number): PendingRequest {
  const { digest, isVerified, resendMs } = waiting;
  const { viewChangeTimeoutMs } = s.settings;
  const own: Vouch = { digest, replica: s.replica, signature: UNSIGNED };

  // A replica that abstains may not hold its member key, and an invalid vouch would invalidate every frame that has it.
  const mayVouch = isVerified && s.abstainReason === null;
  const vouches = mayVouch && !hasVouched(waiting, s.replica) ? [...waiting.vouches, own] : waiting.vouches;
  const isFirstRelay = waiting.relayedAt === null && vouches.length > s.cluster.f;

  // The timer starts with the first relay. Restart the backoff, so that one lost message does not cause a suspicion.
  const pauseMs = isFirstRelay ? s.settings.resendMs : resendMs;
  const resent: PendingRequest = {
    ...waiting,
    vouches,
    resendAt: now + pauseMs,
    resendMs: Math.min(2 * pauseMs, viewChangeTimeoutMs),
    expiresAt: waiting.expiresAt ?? now + EXPIRY_TIMEOUTS * viewChangeTimeoutMs,
    relayedAt: isFirstRelay ? now : waiting.relayedAt,
  };

  s.pendingRequests.set(digest, resent);
  return resent;
}

/**
 * Returns the request that is retransmitted and timed in place of this one: the first of its bundle, while that is
 * pending. One deadline binds the primary, and a vouch for each request would multiply the signatures that the bundle
 * has saved. Every other request represents itself, and so does one that a replica has vouched for.
 */
export function representativeOf(s: Readonly<PbftState>, waiting: PendingRequest): PendingRequest {
  const first = s.pendingRequests.get(firstOfBundle(waiting));
  // A faulty client can sign bundles that start with each other's requests, and none of them would ever expire.
  return first !== undefined && firstOfBundle(first) === first.digest && waiting.vouches.length === 0 ? first : waiting;
}

const firstOfBundle = ({ request, digest }: PendingRequest): string => request.bundle?.[0] ?? digest;

/** Sends requests together with their vouches. */
function relay(s: PbftState, to: NodeId, waiting: readonly PendingRequest[], out: Outputs): void {
  const all = waiting.map(({ request }) => request);
  for (let from = 0; from < all.length;) {
    const requests = all.slice(from, fitting(s, all, from));
    out.push({ type: 'send', to, message: { type: 'vouch', vouches: vouchesFor(s, requests), requests } });
    from += requests.length;
  }
}

/** Returns f + 1 vouches for each of these requests that has as many. */
function vouchesFor(s: PbftState, requests: readonly Request[]): readonly Vouch[] {
  return requests.flatMap((request) => {
    const waiting = s.pendingRequests.get(requestDigest(s.cluster, request));
    return waiting !== undefined && isVouchedFor(s, waiting) ? waiting.vouches.slice(0, s.cluster.f + 1) : [];
  });
}

/**
 * Lets a backup accept a batch although it cannot verify one of its requests, by repeating the PRE-PREPARE with f + 1
 * vouches for that request. Sends nothing if no request has as many.
 */
export function sendVouchedProposal(
  s: PbftState,
  { vote, batch }: { readonly vote: Vote; readonly batch: readonly Request[] },
  to: NodeId | readonly NodeId[],
  out: Outputs,
): void {
  const vouches = vouchesFor(s, batch);
  if (vouches.length > 0) out.push({ type: 'send', to, message: { type: 'vouchedPrePrepare', vote, batch, vouches } });
}

/** Whether a batch has a request that was vouched for, but that a quorum is not known to accept. */
export function needsVouches(s: PbftState, batch: readonly Request[]): boolean {
  return batch.some((request) => {
    const waiting = s.pendingRequests.get(requestDigest(s.cluster, request));
    if (waiting === undefined || !isVouchedFor(s, waiting)) return false;
    return !waiting.isVerified || waiting.vouches.length < s.cluster.quorum;
  });
}

/** The outcome is `unknown`, because other replicas may hold the request and accept its client later. */
function expire(s: PbftState, now: number, out: Outputs): void {
  const expired: PendingRequest[] = [];
  for (const each of s.pendingRequests.values()) {
    const waiting = representativeOf(s, each);
    if (waiting.expiresAt !== null && now >= waiting.expiresAt && lacksSupport(s, waiting, now)) expired.push(each);
  }
  drop(s, expired, out);
  for (const [client, { length }] of byClient(expired)) {
    out.push({ type: 'event', event: { type: 'requestsExpired', client, requests: length } });
  }
}

/**
 * Whether too few replicas wait for a request: it lacks vouches, or its deadline is long past and the view has not
 * changed. The latter happens if the other backups drop it as a replay, and a Byzantine primary vouches for it but never
 * orders it.
 */
function lacksSupport(s: PbftState, waiting: PendingRequest, now: number): boolean {
  if (!isVouchedFor(s, waiting)) return true;
  const { relayedAt } = waiting;
  return s.isActive && !isPrimary(s) && relayedAt !== null && now >= relayedAt + 2 * viewChangeTimeout(s);
}

function byClient(all: readonly PendingRequest[]): ReadonlyMap<string, readonly PendingRequest[]> {
  const clients = new Map<string, PendingRequest[]>();
  for (const waiting of all) {
    const { client } = waiting.request;
    const known = clients.get(client);
    if (known === undefined) {
      clients.set(client, [waiting]);
    } else {
      known.push(waiting);
    }
  }
  return clients;
}

/** Called when a view starts. The new primary has yet to receive the pending requests and their vouches. */
export function forwardToNewPrimary(s: PbftState, now: number, out: Outputs): void {
  const { resendMs } = s.settings;
  const oldest: Request[] = [];
  for (const waiting of s.pendingRequests.values()) {
    s.pendingRequests.set(waiting.digest, { ...waiting, resendAt: now + resendMs, resendMs, relayedAt: null });
    if (waiting.isVerified) oldest.push(waiting.request);
  }
  if (!isPrimary(s)) forward(s, [primaryIdOf(s)], oldest.slice(0, fitting(s, oldest, 0)), out);
}
