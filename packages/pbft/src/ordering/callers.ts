/** Answers to local callers. A bundle is one call, which is answered when all its requests are, or when one fails. */
import type { Answer, Applied, Ref } from '@dsys/core';
import type { PbftState } from '../state.ts';
import type { Outputs, PbftTypes } from '../types.ts';
import type { Caller } from './state.ts';

/** The answer to an executed bundle. `index` and `result` belong to the request that was executed last. */
export interface BundleApplied extends Applied {
  /** The result of each request, in the order of the bundle. */
  readonly results: readonly Uint8Array[];
}

/** Starts a call for this many requests, and returns the caller of each. */
export function openCall(s: PbftState, ref: Ref, count: number): readonly Caller[] {
  if (count === 1) return [ref];
  s.bundleResults.set(ref, new Array<Uint8Array | null>(count).fill(null));
  return Array.from({ length: count }, (_, position) => ({ ref, position }));
}

/** Answers a caller. A bundle with a rejected request is `unknown`, because its other requests may be executed. */
export function answer(s: PbftState, caller: Caller, given: Answer<PbftTypes>, out: Outputs): void {
  if (typeof caller === 'number') {
    out.push({ type: 'answer', ref: caller, answer: given });
    return;
  }

  const { ref, position } = caller;
  const results = s.bundleResults.get(ref);
  if (results === undefined) return;

  let whole: BundleApplied | { readonly outcome: 'unknown' } = { outcome: 'unknown' };
  if (given.outcome === 'applied') {
    results[position] = given.result;
    if (results.includes(null)) return;
    whole = { ...given, results: results as Uint8Array[] };
  }

  s.bundleResults.delete(ref);
  out.push({ type: 'answer', ref, answer: whole });
}

/** Answers these callers with `unknown`. */
export function abandon(s: PbftState, callers: readonly Caller[], out: Outputs): void {
  for (const caller of callers) answer(s, caller, { outcome: 'unknown' }, out);
}
