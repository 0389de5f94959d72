/**
 * The simulator's built-in invariants. Saved runs contain their names and programs compare them, so the names never
 * change. Text for people uses {@link describeInvariant} instead.
 */
import { wrongType } from '@dsys/codec';
import type { Violation } from '@dsys/core';

/** The invariant name under which an uncaught error in a node, or a failed assertion or a bug in a call, is reported. */
export const NO_UNCAUGHT_ERROR = 'no node fails of itself';

/** The invariant name under which `checkAfterRecovery` failures are reported. */
export const RECOVERS = 'it comes right again when faults end';

/** The invariant name under which a {@link Judge}'s `illegal` verdict is reported. */
export const JUDGED = 'what clients saw can be explained';

/** The invariant name under which the liveness mode reports a stall. */
export const STALLED = 'operations keep succeeding while faults last';

const DESCRIPTIONS: ReadonlyMap<string, string> = new Map([
  [NO_UNCAUGHT_ERROR, 'no node stops with an uncaught error'],
  [RECOVERS, 'the system recovers after faults stop'],
  [JUDGED, 'the client history passes the consistency check'],
]);

/**
 * Returns the text to show for a violation's `invariant`. The built-in invariants have fixed names, which this function
 * translates. The name of any other invariant is returned unchanged.
 *
 * @example
 * ```ts
 * import { describeInvariant, parseRun } from '@dsys/sim';
 *
 * declare const savedRun: string;
 * const { violation } = parseRun(savedRun);
 * if (violation !== null) console.log(describeInvariant(violation.invariant));
 * ```
 */
export function describeInvariant(invariant: string): string {
  if (typeof invariant !== 'string') throw wrongType('invariant', 'a string', invariant);
  return DESCRIPTIONS.get(invariant) ?? invariant;
}

/**
 * Creates a violation. Like an error's, its `message` is not enumerable, so it is not part of a saved run and does not
 * affect a deep comparison with `{ invariant, detail }`.
 */
export function createViolation(invariant: string, detail: string): Violation {
  const message = `The invariant "${DESCRIPTIONS.get(invariant) ?? invariant}" is violated: ${detail}`;
  return Object.defineProperty({ invariant, detail }, 'message', { value: message });
}
