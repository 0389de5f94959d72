/**
 * The coordinator's table of requests. Each phase of a request is entered under a new number, which the replicas
 * return in the request ID (`ticket`). A late response to an earlier phase therefore finds no request.
 */

import type { NodeId } from '@dsys/transport';
import type { MessageBody } from '../message.ts';
import { joined, placeOf, preferenceListsOf, type RingPosition } from '../rebalancing/ring-transition.ts';
import { type KeyRecord, mergeRecords, type RequestId } from '../records/record.ts';
import type { Outputs, QuorumState } from '../state.ts';
import type { QuorumAnswer } from '../types.ts';
import { hasResponseFrom, MAJORITY } from './quorums.ts';
import type { Request, Responses } from './state.ts';

/** A request that is not in `s.requests` yet. A function that is given a draft may modify it. */
export type Draft = { -readonly [Field in keyof Request]: Request[Field] };

export const NONE: readonly NodeId[] = [];

/** The defaults for a new request. */
export const BLANK: Request = {
  ref: null,
  kind: 'get',
  key: '',
  phase: 'reading',
  to: [],
  needed: MAJORITY,
  standIns: false,
  heard: [],
  above: 0,
  value: null,
  context: [],
  record: null,
  at: 0,
  isLate: false,
  postponements: 0,
  probe: 0,
  covered: NONE,
  refused: NONE,
  reason: null,
  mayBeStored: false,
  endsBatch: false,
};

/**
 * Copies a request. In V8 each object spread creates its own hidden class, and copying objects of many classes is
 * slow, so the frequent paths use this function instead.
 */
export const draftOf = (request: Request): Draft => ({
  ref: request.ref,
  kind: request.kind,
  key: request.key,
  phase: request.phase,
  to: request.to,
  needed: request.needed,
  standIns: request.standIns,
  heard: request.heard,
  above: request.above,
  value: request.value,
  context: request.context,
  record: request.record,
  at: request.at,
  isLate: request.isLate,
  postponements: request.postponements,
  probe: request.probe,
  covered: request.covered,
  refused: request.refused,
  reason: request.reason,
  mayBeStored: request.mayBeStored,
  endsBatch: request.endsBatch,
});

/** Sends the draft's phase to the nodes that have not responded yet, and returns its request number. */
export function startPhase(s: QuorumState, draft: Draft, now: number, out: Outputs): number {
  const number = ++s.lastRequestNumber;
  const request = draftOf(draft);
  request.at = now + halfTimeout(s);
  request.isLate = false;
  request.postponements = 0;
  request.probe = 0;
  s.requests.set(number, request);

  const to = draft.heard.length === 0 ? draft.to : draft.to.filter((id) => !hasResponseFrom(draft.heard, id));
  if (to.length > 0) out.push({ type: 'send', to, message: messageOf(s, number, request) });
  return number;
}

/** Returns the message for the request's current phase. */
export function messageOf(
  s: QuorumState,
  number: number,
  { phase, key, value, context, record }: Request,
): MessageBody & { at: RingPosition } {
  const at = placeOf(s.rings);
  const ticket = requestIdOf(s, number);
  switch (phase) {
    case 'reading':
      return { type: 'read', at, ticket, key };
    case 'updating':
      return { type: 'update', at, ticket, key, value, context, over: record };
    case 'storing':
      return { type: 'store', at, ticket, sentAt: lastRequestIdOf(s), home: null, key, record: record! };
  }
}

/**
 * Returns the request that awaits this response from this node. Ignores request IDs from an earlier boot or
 * incarnation.
 */
export function requestOf(s: QuorumState, from: NodeId, { incarnation, boot, number }: RequestId): Request | null {
  if (boot !== s.boot || incarnation !== s.incarnation) return null;
  const request = s.requests.get(number);
  return request?.to.includes(from) ? request : null;
}

/** Records a response. A node can respond twice after a resend, and the later response counts. */
export const withResponse = (responses: Responses, id: NodeId, record: KeyRecord | null): Responses =>
  hasResponseFrom(responses, id)
    ? responses.map((each) => (each[0] === id ? [id, record] : each))
    : [...responses, [id, record]];

/** Reconciles the responses: superseded versions are dropped, and concurrent ones are kept (Dynamo §4.4). */
export const mergeResponses = (responses: Responses): KeyRecord | null => {
  let merged: KeyRecord | null = null;
  for (const [, record] of responses) merged = mergeRecords(merged, record);
  return merged;
};

/** Responds to the client, unless it already has a response. */
export function answer({ ref }: Pick<Request, 'ref'>, result: QuorumAnswer, out: Outputs): void {
  if (ref !== null) out.push({ type: 'answer', ref, answer: result });
}

/** Fails a request. The outcome is `unavailable` if nothing can have been written, and `unknown` otherwise. */
export function failRequest(request: Request, out: Outputs): void {
  const { kind, phase, reason } = request;
  const outcome = kind === 'get' || phase === 'reading' ? 'unavailable' : 'unknown';
  answer(request, { outcome, ...(reason !== null && { reason }) }, out);
}

/**
 * Fails all requests when the node leaves. Peers ignore it from then on and it may be closed, so clients should retry
 * elsewhere at once.
 */
export function failAllRequests(s: QuorumState, out: Outputs): void {
  for (const request of s.requests.values()) failRequest(request, out);
  for (const listing of s.listings.values()) answer(listing, { outcome: 'unavailable' }, out);
  s.requests.clear();
  s.listings.clear();
}

/** Returns the request ID for a request number. */
export const requestIdOf = ({ incarnation, boot }: QuorumState, number: number): RequestId => ({
  incarnation,
  boot,
  number,
});

/** Returns the last request ID that this node issued. */
export const lastRequestIdOf = (s: QuorumState): RequestId => requestIdOf(s, s.lastRequestNumber);

/** Returns the key's preference list. During a membership change, it includes the old and the new replicas. */
export const replicasFor = (s: QuorumState, key: string): readonly NodeId[] => joined(preferenceListsOf(s, key));

export const halfTimeout = ({ settings }: QuorumState): number => Math.ceil(settings.requestTimeoutMs / 2);

/** A prime, so that the renewal is due regularly however many numbers each request uses. */
const RENEWAL_INTERVAL = 251;

/**
 * Replaces the map of requests with a copy from time to time. In V8, each table that a map outgrows refers to the next,
 * so once one is in the old generation, finished requests survive every young-generation collection.
 */
export function renewRequestMap(s: QuorumState): void {
  if (s.lastRequestNumber % RENEWAL_INTERVAL === 0 && s.requests.size < RENEWAL_INTERVAL) {
    s.requests = new Map(s.requests);
  }
}
