/** Pending requests: admission, quotas and batching. */

import { isDecodeError } from '@dsys/codec';
import type { Command } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { vouchedIn } from '../authentication/certificates.ts';
import { batchDigest, requestDigest } from '../authentication/digest.ts';
import { bytesAfter, bytesOf, isBundled } from '../bundles/bundle.ts';
import { admitsBundles } from '../bundles/support.ts';
import { primaryOf } from '../cluster.ts';
import { decodeRequests } from '../codec/bundles.ts';
import { isReconfiguration, type Request, type Vouch } from '../message.ts';
import { consentsIn, isUpgrade } from '../reconfiguration/format-upgrade.ts';
import { approvedChangeIn } from '../reconfiguration/request.ts';
import { isInWindow, isPrimary, mayVote, type PbftState } from '../state.ts';
import type { Outputs, WaitingLimit } from '../types.ts';
import { batchDelay, transferPause } from '../view-change/timeouts.ts';
import { isWithinLimits } from './batches.ts';
import { abandon, answer, openCall } from './callers.ts';
import { proposeBatch } from './normal-case.ts';
import { answerIfExecuted, clearResults, wasJustExecuted } from './recent-results.ts';
import type { Caller, PendingRequest, QuotaUsage } from './state.ts';

/**
 * Maximum number of requests that one of four replicas retransmits per `resendMs`: in general, and when their deadlines
 * are near. In a cluster of any size, the primary orders at most this many replays for each replica.
 */
export const MAX_FORWARDED = { ordinary: 32, urgent: 256 } as const;

/** Maximum number of callers that wait for one request. */
const MAX_CALLERS = 16;

export const primaryIdOf = ({ cluster, view }: PbftState): NodeId => cluster.ids[primaryOf(cluster, view)]!;

/** Whether f + 1 replicas vouch for a request, so that an honest one has verified it. */
export const isVouchedFor = ({ cluster }: PbftState, { vouches }: PendingRequest): boolean =>
  vouches.length > cluster.f;

/** Accepts requests from clients. A backup forwards them to the primary immediately. */
export function propose(s: PbftState, commands: readonly Command[], now: number, out: Outputs): void {
  if (s.pendingRequests.size === 0) s.lastProgressAt = now; // The replica was idle, not stalled.
  const taken: Request[] = [];
  for (const { ref, bytes } of commands) {
    const requests = readRequests(s, bytes);
    // A replica that does not admit bundles refuses them as malformed, so the client signs each request.
    if (requests === null || (isBundled(requests[0]!) && !admitsBundles(s, out))) {
      answer(s, ref, { outcome: 'malformed' }, out);
      continue;
    }

    if (isOutdated(s, requests[0]!)) {
      answer(s, ref, { outcome: 'unknown' }, out);
      continue;
    }

    // A client starts with a probe, which has the timestamp 0. Negotiate now, so that its first bundle is admitted.
    if (requests[0]!.timestamp === 0 && !isReconfiguration(requests[0]!)) admitsBundles(s, out);
    const operationBytes = bytesOf(requests);
    if (operationBytes > s.cluster.requestBytes) {
      answer(s, ref, { outcome: 'too-large', operationBytes }, out);
      continue;
    }

    for (const [i, caller] of openCall(s, ref, requests.length).entries()) {
      const request = requests[i]!;
      if (answerIfExecuted(s, requestDigest(s.cluster, request), caller, out)) continue;
      evictCaller(s, request, out);
      const limit = addPending(s, request, { ref: caller, source: s.replica, isVerified: true }, now);
      if (limit === null) {
        taken.push(request);
      } else {
        answer(s, caller, { outcome: 'too-many-open', limit }, out);
      }
    }
  }
  if (!isPrimary(s)) forward(s, [primaryIdOf(s)], taken, out);
}

/**
 * Whether the epoch may have changed since the request was verified, so that the other replicas would reject it. The
 * core cannot tell which key verified a request. However, a new epoch has a `timeout` due at once, and the driver
 * submits its queued requests before that.
 */
function isOutdated({ cluster, isEpochNew }: PbftState, request: Request): boolean {
  if (isUpgrade(request)) return consentsIn(cluster, request) === null;
  if (isReconfiguration(request)) return approvedChangeIn(cluster, request) === null;
  const key = cluster.clients.get(request.client);
  return key === null || (key !== undefined && isEpochNew);
}

/**
 * Makes room for another caller of a pending request. The core does not learn that a caller has given up, so the
 * callers of a stalled request would accumulate with each retry.
 */
function evictCaller(s: PbftState, request: Request, out: Outputs): void {
  const known = s.pendingRequests.get(requestDigest(s.cluster, request));
  if (known === undefined || known.refs.length < MAX_CALLERS) return;
  answer(s, known.refs[0]!, { outcome: 'unknown' }, out);
  s.pendingRequests.set(known.digest, { ...known, refs: known.refs.slice(1) });
}

function readRequests({ cluster }: PbftState, bytes: Uint8Array): readonly Request[] | null {
  try {
    return decodeRequests(cluster, bytes);
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}

/** Accepts requests that another replica has forwarded. `vouches` replace the client signatures that they cover. */
export function onRequests(
  s: PbftState,
  source: number,
  requests: readonly Request[],
  vouches: readonly Vouch[],
  now: number,
  out: Outputs,
): void {
  if (requests.length === 0 || !isWithinLimits(s, requests)) return;

  if (s.pendingRequests.size === 0) s.lastProgressAt = now;
  const vouched = vouchedIn(s.cluster, vouches);
  const refusesBundles = requests.some(isBundled) && !admitsBundles(s, out);
  for (const request of requests) {
    const digest = requestDigest(s.cluster, request);
    const hasVouches = vouched.has(digest);
    // A vouched request must be ordered, or the primary is replaced.
    if (refusesBundles && isBundled(request) && !hasVouches) continue;
    // The sender is about to execute it too. If it has already done so and needs a result, it will retransmit.
    if (!hasVouches && wasJustExecuted(s, digest, now)) continue;
    if (!s.pendingRequests.has(digest) && mayBeReplay(s, request) && !admitsReplay(s, source, hasVouches)) continue;
    addPending(s, request, { ref: null, source, isVerified: !hasVouches }, now);
  }
}

/**
 * Whether this request, or a later one of its client, has been executed. A request that was merely overtaken is not
 * lost, because its client sends it to all replicas directly.
 */
function mayBeReplay({ lastTimestamps }: PbftState, request: Request): boolean {
  // A configuration change ends its epoch, so it is never a replay, although it has the timestamp of an upgrade.
  if (isReconfiguration(request) && !isUpgrade(request)) return false;
  return request.timestamp <= (lastTimestamps.get(request.client) ?? -1);
}

/**
 * Backups drop replays. The primary orders a few for each replica, because a replica can answer a client's retry only
 * after it has been ordered again.
 */
function admitsReplay(s: PbftState, source: number, hasVouches: boolean): boolean {
  if (!isPrimary(s) || s.replayCounts[source]! >= MAX_FORWARDED[hasVouches ? 'urgent' : 'ordinary']) return false;
  s.replayCounts[source]!++;
  return true;
}

/**
 * Drops the executed requests that this replica accepted again as the primary of the view that it leaves. A replica that
 * still needs a result sends its request to the next primary itself. If each primary passed them on, a large replay
 * on a slow link would cause one view change after another.
 */
export function dropReplays(s: PbftState, out: Outputs): void {
  const replays = [...s.pendingRequests.values()].filter(({ digest }) => s.recentRequests.has(digest));
  drop(s, replays, out);
}

/** How a request has arrived. `ref` is the local caller, if there is one. */
type Arrival = Pick<PendingRequest, 'source' | 'isVerified'> & { readonly ref: Caller | null };

/**
 * Adds a pending request, or returns the limit that it would exceed. Quotas are per source replica. A Byzantine replica
 * that replays old requests therefore cannot block new ones, and a client that sends different requests to each replica
 * cannot make the primary reject those that the backups are waiting for.
 */
function addPending(
  s: PbftState,
  request: Request,
  { ref, source, isVerified }: Arrival,
  now: number,
): WaitingLimit | null {
  const digest = requestDigest(s.cluster, request);
  const known = s.pendingRequests.get(digest);
  if (known !== undefined) {
    const refs = ref === null ? known.refs : [...known.refs, ref];
    if (isVerified && !known.isVerified) {
      s.pendingRequests.set(digest, { ...known, request, isVerified, refs });
    } else if (ref !== null) {
      s.pendingRequests.set(digest, { ...known, refs });
    }
    return null;
  }

  const { maxRequestsPerClient, maxBytesPerClient, maxPendingRequests, maxPendingBytes, resendMs } = s.settings;
  const part = source === s.replica ? 1 : 1 / s.cluster.ids.length;
  const { length } = request.operation;
  const [totalShare, clientShare] = sharesOf(source, request);
  const all = s.quotaUsage.get(totalShare) ?? NOTHING;
  const ofClient = s.quotaUsage.get(clientShare) ?? NOTHING;
  if (all.requests >= Math.ceil(maxPendingRequests * part)) return 'waitingRequests';
  if (ofClient.requests >= maxRequestsPerClient) return 'openRequests';

  // A single request is always accepted, regardless of its size.
  if (all.requests > 0 && all.bytes + length > maxPendingBytes * part) return 'waitingBytes';
  if (ofClient.requests > 0 && ofClient.bytes + length > maxBytesPerClient) return 'openBytes';

  s.quotaUsage.set(totalShare, { requests: all.requests + 1, bytes: all.bytes + length });
  s.quotaUsage.set(clientShare, { requests: ofClient.requests + 1, bytes: ofClient.bytes + length });
  s.pendingRequests.set(digest, {
    digest,
    request,
    source,
    refs: ref === null ? [] : [ref],
    isVerified,
    vouches: [],
    arrivedAt: now,
    resendAt: now + Math.max(resendMs, transferPause(s, length)),
    resendMs,
    expiresAt: null,
    relayedAt: null,
  });

  if (isPrimary(s)) s.proposalQueue.push(digest); // A backup builds its queue when it becomes the primary.
  return null;
}

const NOTHING: QuotaUsage = { requests: 0, bytes: 0 };

/** Returns the quota keys for a source replica, and for this client within that source. */
const sharesOf = (source: number, { client }: Request): readonly [string, string] => [
  `${source}`,
  `${source} ${client}`,
];

/** Removes a pending request, and returns the callers that wait for its result. */
export function removePending(s: PbftState, digest: string): readonly Caller[] {
  const known = s.pendingRequests.get(digest);
  if (known === undefined) return [];

  for (const share of sharesOf(known.source, known.request)) {
    const { requests, bytes } = s.quotaUsage.get(share)!;
    if (requests === 1) {
      s.quotaUsage.delete(share);
    } else {
      s.quotaUsage.set(share, { requests: requests - 1, bytes: bytes - known.request.operation.length });
    }
  }

  s.pendingRequests.delete(digest);
  return known.refs;
}

/**
 * Fails all pending requests with `unknown` after a state transfer, because the snapshot may include them. The callers
 * must retry.
 */
export function forgetAll(s: PbftState, out: Outputs): void {
  for (const { refs } of s.pendingRequests.values()) abandon(s, refs, out);
  for (const refs of s.callersByIndex.values()) abandon(s, refs, out);
  s.pendingRequests.clear();
  s.quotaUsage.clear();
  s.callersByIndex.clear();
  clearResults(s);
  s.proposalQueue = [];
}

/** Fails these pending requests with `unknown`. */
export function drop(s: PbftState, dropped: readonly PendingRequest[], out: Outputs): void {
  for (const { digest } of dropped) abandon(s, removePending(s, digest), out);
  if (dropped.length > 0) s.proposalQueue = s.proposalQueue.filter((digest) => s.pendingRequests.has(digest));
}

/** Drops the bundled requests when a peer can no longer read them. Their clients then sign them one by one. */
export function forgetBundled(s: PbftState, out: Outputs): void {
  const bundled = [...s.pendingRequests.values()].filter(({ request }) => isBundled(request));
  drop(s, bundled, out);
}

/**
 * Queues all pending requests in a new view, except those in its unexecuted slots. Executed slots do not count: a
 * request that was resent after its execution would otherwise stay pending forever and cause endless view changes.
 */
export function requeuePending(s: PbftState): void {
  const held = new Set<string>();
  for (const { sequence, proposal, bodies } of s.slots.values()) {
    if (sequence > s.lastExecuted && proposal?.view === s.view) {
      for (const { digest, batch } of bodies) {
        if (digest === proposal.digest) for (const request of batch) held.add(requestDigest(s.cluster, request));
      }
    }
  }
  s.proposalQueue = [...s.pendingRequests.keys()].filter((digest) => !held.has(digest));
}

/**
 * On the primary, proposes the queued requests in the next slots. A slot costs 2n(n − 1) signed messages whatever its
 * size, so a partial batch waits until the slots in flight are executed or the batch delay has passed.
 */
export function fillSlots(s: PbftState, now: number): void {
  if (s.partialBatchAt !== null && (now >= s.partialBatchAt || slotsInFlight(s) <= 0)) s.partialBatchAt = null;
  if (s.proposalQueue.length === 0 || !isPrimary(s) || !mayVote(s)) return;

  while (s.proposalQueue.length > 0 && canFillSlot(s)) {
    if (s.partialBatchAt !== null && !hasFullBatch(s)) return;

    const batch = nextBatch(s);
    if (batch.length === 0) return;

    if (s.settings.batchDelayMs > 0) s.partialBatchAt = now + batchDelay(s.settings, s.verifyLatencyMs);
    proposeBatch(s, batchDigest(s.cluster, batch), batch);
  }
}

/** Whether the window and the pipeline have room for the next slot, and the epoch is not ending. */
export const canFillSlot = (s: PbftState): boolean =>
  s.pendingChange === null && isInWindow(s, s.nextSequence) && slotsInFlight(s) < s.settings.pipeline;

/** Number of slots that are proposed but not yet executed. */
const slotsInFlight = ({ nextSequence, lastExecuted }: PbftState): number => nextSequence - 1 - lastExecuted;

/** Whether the queued requests reach one of the batch limits. */
function hasFullBatch({ cluster, proposalQueue, pendingRequests }: PbftState): boolean {
  if (proposalQueue.length >= cluster.batchRequests) return true;
  let bytes = 0;
  for (const digest of proposalQueue) bytes += pendingRequests.get(digest)?.request.operation.length ?? 0;
  return bytes >= cluster.batchBytes;
}

/** Dequeues the oldest requests. It skips those that were already executed from an earlier primary's proposal. */
function nextBatch(s: PbftState): readonly Request[] {
  const { batchRequests } = s.cluster;
  const first: Request[] = [];
  let seen = 0;
  for (; seen < s.proposalQueue.length && first.length < batchRequests; seen++) {
    const waiting = s.pendingRequests.get(s.proposalQueue[seen]!);
    if (waiting !== undefined) first.push(waiting.request);
  }

  const batch = first.slice(0, fitting(s, first, 0));
  const rest = first.slice(batch.length).map((request) => requestDigest(s.cluster, request));
  s.proposalQueue = [...rest, ...s.proposalQueue.slice(seen)];
  return batch;
}

/** Sends requests, in as many messages as the batch limits require. */
export function forward(s: PbftState, to: readonly string[], requests: readonly Request[], out: Outputs): void {
  for (let from = 0; from < requests.length;) {
    const end = fitting(s, requests, from);
    out.push({ type: 'send', to, message: { type: 'requests', requests: requests.slice(from, end) } });
    from = end;
  }
}

/** Returns the end index of the largest batch that starts at `from`. */
export function fitting({ cluster }: PbftState, requests: readonly Request[], from: number): number {
  const { batchRequests, batchBytes } = cluster;
  let bytes = 0;
  let end = from;
  for (; end < requests.length && end - from < batchRequests; end++) {
    bytes += bytesAfter(end === from ? undefined : requests[end - 1], requests[end]!);
    if (bytes > batchBytes) break;
  }
  return end;
}
