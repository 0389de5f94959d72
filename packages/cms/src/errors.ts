export { type BadOption, outOfRange, requireOptions, resolveOptions, wrongType } from '@dsys/codec';

/**
 * The reason of a `CountMinError`. Codes are stable. Compare `error.code`, since two installed copies break
 * `instanceof`.
 */
export type CountMinErrorCode =
  /**
   * Two sketches can't be joined because their shape, counters, window or kind differ. The message names the
   * difference.
   */
  | 'different-parameters'
  /** A counter, or the sum of all counts, would overflow. */
  | 'counter-overflow'
  /** The call would remove more counts than were added. */
  | 'negative-count'
  /** The pane has left the window, or has not come yet. */
  | 'outside-window';

/** The sketch can't do this. It is unchanged. */
export class CountMinError extends Error {
  override readonly name: string = 'CountMinError';
  readonly code: CountMinErrorCode;

  constructor(code: CountMinErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Throws `CountMinError` different-parameters unless both have the same value for each of the names. */
export function checkSame<T extends object>(mine: T, other: T, names: readonly (keyof T & string)[]): void {
  for (const name of names)
    if (!Object.is(mine[name], other?.[name]))
      throw new CountMinError(
        'different-parameters',
        `both sketches must have the same ${name}: this one has ${String(mine[name])}, the other one ${String(other?.[name])}`,
      );
}
