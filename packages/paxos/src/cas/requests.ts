/** Per-key queues of pending requests. */
import type { Ref } from '@dsys/core';
import type { CasRequest } from './request.ts';
import type { CasState, Pending, Turn, Work } from './state.ts';
import type { CasAnswer } from './types.ts';

/** The fields of a node's state for admission control. */
export interface RequestFields {
  /** Number of pending requests. */
  pendingRequestCount: number;
}

/**
 * Queues a request and returns its key's queue. The caller starts the ballot after queuing all of the step's requests.
 */
export function enqueue(s: CasState, t: Turn, { key, change, argument }: CasRequest, ref: Ref | null): Work {
  const untilMs = t.now + s.settings.requestTimeoutMs;
  const request = { ref, key, change, argument, untilMs, isOver: false, tries: NONE, mayBeCollected: false };
  s.pendingRequestCount++;

  const known = s.proposals.get(key);
  if (known !== undefined) {
    known.requests.push(request);
    return known;
  }

  const work = { requests: [request], attempt: null, refusedCount: 0, expiredMs: 0, yieldedTo: null, atMs: t.now };
  s.proposals.set(key, work);
  return work;
}

const NONE: Pending['tries'] = [];

/** Cancels a key's requests if all of them are internal. The ballot is abandoned, as in a crash. */
export function dropOwn(s: CasState, t: Turn, key: string): void {
  const work = s.proposals.get(key);
  if (work === undefined || work.requests.length === 0 || work.requests.some(({ ref }) => ref !== null)) return;
  for (const request of work.requests) answerRequest(s, t, request, { outcome: 'unknown' });
  s.proposals.delete(key);
}

/** Completes a request unless it has already completed. */
export function answerRequest(
  s: CasState,
  t: Turn,
  request: Pending,
  answer: CasAnswer | { readonly outcome: 'unknown' },
): void {
  if (request.isOver) return;
  request.isOver = true;
  s.pendingRequestCount--;
  if (request.ref !== null) t.out.push({ type: 'answer', ref: request.ref, answer });
}
