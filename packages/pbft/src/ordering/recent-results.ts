/**
 * The results of recently executed requests. Under load, a client's request often reaches a replica after the replica
 * has executed it from the primary's proposal. Ordering such a late copy again would add load when there is least room
 * for it, so its caller gets the result of that execution, exactly as if the copy had arrived in time.
 *
 * This is only a shortcut. An older request is ordered again, and the reply cache then supplies its result.
 */

import type { PbftState } from '../state.ts';
import type { Outputs } from '../types.ts';
import { answer } from './callers.ts';
import type { Caller } from './state.ts';

/** Maximum number and total size of the results that are kept. */
export const MAX_RECENT: { readonly requests: number; readonly bytes: number } = { requests: 8_192, bytes: 4 << 20 };

/** Records that a request was passed to the state machine. */
export function noteExecution(s: PbftState, digest: string, index: number, now: number): void {
  if (s.recentRequests.has(digest)) return;
  s.recentRequests.set(digest, { index, executedAt: now });
  s.recentResults.set(index, null);
}

/** Records the result of an entry, if `noteExecution` has recorded its request. */
export function noteResult(s: PbftState, index: number, result: Uint8Array): void {
  if (!s.recentResults.has(index)) return;
  s.recentResults.set(index, result);
  s.recentBytes += result.length;
}

/** Drops the oldest results until the rest are within the limits. */
export function trimResults(s: PbftState): void {
  for (const [digest, { index }] of s.recentRequests) {
    if (s.recentRequests.size <= MAX_RECENT.requests && s.recentBytes <= MAX_RECENT.bytes) return;
    s.recentBytes -= s.recentResults.get(index)?.length ?? 0;
    s.recentResults.delete(index);
    s.recentRequests.delete(digest);
  }
}

export function clearResults(s: PbftState): void {
  s.recentRequests.clear();
  s.recentResults.clear();
  s.recentBytes = 0;
}

/** Answers the caller of a recently executed request, as soon as it has a result. Returns false for any other request. */
export function answerIfExecuted(s: PbftState, digest: string, caller: Caller, out: Outputs): boolean {
  const index = s.recentRequests.get(digest)?.index;
  if (index === undefined) return false;
  const result = s.recentResults.get(index);
  if (result) {
    answer(s, caller, { outcome: 'applied', index, result }, out);
  } else {
    s.callersByIndex.set(index, [...(s.callersByIndex.get(index) ?? []), caller]);
  }
  return true;
}

/** Whether a request was executed less than `resendMs` ago, so that its proposal may still be on its way to a backup. */
export const wasJustExecuted = (s: PbftState, digest: string, now: number): boolean =>
  now - (s.recentRequests.get(digest)?.executedAt ?? -Infinity) < s.settings.resendMs;
