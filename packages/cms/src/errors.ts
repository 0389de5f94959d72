import { BrandedError } from '@dsys/codec';

export { type BadOption, outOfRange, resolveStructureOptions, wrongType } from '@dsys/codec';

/** The stable code of a {@link CountMinError}. */
export type CountMinErrorCode =
  /**
   * The sketches cannot be combined because their size, counter width, window or kind differs. Create both with the
   * same value of the option that the message names.
   */
  | 'different-parameters'
  /**
   * A counter, or the sum of all counts, would overflow. Create the sketch with `counterBits: 53`, count in larger
   * units, or start a new sketch.
   */
  | 'counter-overflow'
  /** The call would remove more counts than were added. Remove only what you have added to this sketch. */
  | 'negative-count'
  /**
   * The pane is older or newer than the window. Call `advanceTo` before you add to a newer pane, and drop events that
   * are too old. Call `followClock` before a merge, and check the clocks.
   */
  | 'outside-window';

/**
 * Thrown when an operation on a sketch is not possible. The sketch is unchanged, except that `addMany` may have added
 * earlier keys.
 *
 * @example
 * ```ts
 * import { CountMinError, CountMinSketch } from '@dsys/cms';
 *
 * try {
 *   CountMinSketch.create({ width: 64, depth: 4 }).merge(CountMinSketch.create({ width: 100, depth: 3 }));
 * } catch (error) {
 *   if (!(error instanceof CountMinError)) throw error;
 *   console.log(error.code); // → different-parameters
 * }
 * ```
 */
export class CountMinError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/cms CountMinError';
  override readonly name: string = 'CountMinError';
  /** Identifies the kind of error. */
  readonly code: CountMinErrorCode;

  constructor(code: CountMinErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Throws `CountMinError` (`different-parameters`) if the two objects differ in any of the named properties. */
export function checkSame<T extends object>(mine: T, other: T, names: readonly (keyof T & string)[]): void {
  for (const name of names) {
    if (!Object.is(mine[name], other?.[name])) {
      throw new CountMinError(
        'different-parameters',
        `both sketches must have the same ${name}: this one has ${String(mine[name])}, the other one ${String(other?.[name])}`,
      );
    }
  }
}
