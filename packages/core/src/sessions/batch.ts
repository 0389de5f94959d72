/** Deduplicates a batch in two phases: select the entries to apply, then build the results once they are applied. */
import { assert } from '@dsys/codec';
import type { Entry } from '../protocol/output.ts';
import { encodeResult } from './results.ts';
import type { SessionTable, Verdict } from './table.ts';

/** A batch of entries, after the session table has classified each one. */
export interface Batch {
  readonly verdicts: readonly Verdict[];
  /** The entries for the state machine, in order, with their payloads. */
  readonly toApply: readonly Entry[];
}

export function classifyAll(table: SessionTable, entries: readonly Entry[]): Batch {
  const verdicts: Verdict[] = [];
  const toApply: Entry[] = [];
  for (const entry of entries) {
    const verdict = table.classify(entry);
    verdicts.push(verdict);
    if (verdict.type === 'apply' || verdict.type === 'pass') toApply.push(verdict.entry);
  }
  return { verdicts, toApply };
}

/** Returns one result per entry. A retry in the same batch as its first attempt gets that attempt's result. */
export function resultsOf({ verdicts, toApply }: Batch, applied: readonly Uint8Array[]): Uint8Array[] {
  assert(applied.length === toApply.length, 'a state machine must return one result per entry');
  let at = 0;
  let kept: Uint8Array | null = null;
  return verdicts.map((verdict) => {
    switch (verdict.type) {
      case 'pass':
        return applied[at++]!;
      case 'apply': {
        const result = encodeResult({ outcome: 'applied', result: applied[at++]! });
        // The caller may modify the result or transfer it to a worker, so the table caches a copy. Consecutive equal
        // results share one copy.
        if (verdict.keep !== null) {
          if (kept === null || !isEqual(kept, result)) kept = result.slice();
          verdict.keep.result = kept;
        }
        return result;
      }
      case 'repeat':
        assert(verdict.answer.result !== null, 'a duplicate must follow its original, at the latest in this batch');
        return verdict.answer.result.slice();
      default:
        return verdict.result;
    }
  });
}

function isEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
