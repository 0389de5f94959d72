/**
 * Assertions. There are three kinds of failure: a bug in this code fails an `assert`; an invalid argument or invalid
 * bytes cause a typed error before any state changes; and an expected protocol rejection is a return value.
 */
import { BrandedError } from './branded-error.ts';

/**
 * Thrown when an internal invariant does not hold, which indicates a bug. The program's state is no longer reliable, so
 * do not catch it and continue.
 *
 * @example
 * ```ts
 * import { InvariantViolation } from '@dsys/codec';
 *
 * declare const error: unknown;
 * if (error instanceof InvariantViolation) console.error('This is a bug; please report it.', error);
 * ```
 */
export class InvariantViolation extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/codec InvariantViolation';
  override readonly name: string = 'InvariantViolation';
  /** An assertion failed because of a bug. Restart the process, and report the error with its stack trace. */
  readonly code = 'invariant-violation';
}

/**
 * Throws {@link InvariantViolation} if the condition is false. Assertions also run in production, so the condition
 * should take constant time.
 *
 * @param claim - The invariant, phrased as a true statement. It becomes the error message.
 * @example
 * ```ts
 * import { assert } from '@dsys/codec';
 *
 * declare const commitIndex: number, lastIndex: number;
 * assert(commitIndex <= lastIndex, 'only stored entries are committed');
 * ```
 */
export function assert(condition: boolean, claim: string): asserts condition {
  if (!condition) throw new InvariantViolation(claim);
}

/**
 * Marks the end of an exhaustive `switch`. A missing case is a compile error, and an unexpected value throws
 * {@link InvariantViolation}.
 *
 * @example
 * ```ts
 * import { unreachable } from '@dsys/codec';
 *
 * declare const role: 'leader' | 'follower';
 * switch (role) {
 *   case 'leader':
 *   case 'follower':
 *     break;
 *   default:
 *     unreachable(role);
 * }
 * ```
 */
export function unreachable(value: never): never {
  const actual: unknown = value;
  const type = (actual as { type?: unknown } | null | undefined)?.type;
  throw new InvariantViolation(`unhandled case: ${String(type === undefined ? actual : type)}`);
}
