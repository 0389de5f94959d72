import { BrandedError } from '@dsys/codec';

/** The code of a {@link BloomError}. New codes may be added, but existing ones keep their meaning. */
export type BloomErrorCode =
  /**
   * The filters have different parameters and cannot be combined. Create both with the same options, and call
   * `advanceTo` on both rotating filters or on neither.
   */
  | 'unlike-filters'
  /**
   * The filter's buffer was transferred to another thread. Restore the filter from the transferred parts, and use that
   * copy.
   */
  | 'filter-moved'
  /** The filter is far beyond its capacity, or is full and may not grow. Give it a larger capacity, or let it scale. */
  | 'filter-full'
  /**
   * The period is before a rotating filter's newest one, or a merged filter is more than one period ahead. Use
   * `followClock` if periods come from a clock, and advance a filter before you merge into it.
   */
  | 'outside-window';

/**
 * Thrown when an operation on a filter is not possible.
 *
 * @example
 * ```ts
 * import { BloomError, BloomFilter } from '@dsys/bloom';
 *
 * const a = BloomFilter.forItems({ expected: 1000, falsePositiveRate: 0.01 });
 * const b = BloomFilter.forItems({ expected: 3000, falsePositiveRate: 0.01 });
 * try {
 *   a.merge(b);
 * } catch (error) {
 *   if (!(error instanceof BloomError)) throw error;
 *   console.log(error.code); // → unlike-filters
 * }
 * ```
 */
export class BloomError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/bloom BloomError';
  override readonly name: string = 'BloomError';
  /** Identifies the kind of error. */
  readonly code: BloomErrorCode;

  constructor(code: BloomErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Throws an error that names the first of these parameters in which the two filters differ. */
export function checkCompatible<F extends object>(ours: F, theirs: F, parameters: readonly (keyof F & string)[]): void {
  for (const parameter of parameters) {
    const [a, b] = [ours[parameter], theirs?.[parameter]];
    if (a !== b) {
      throw new BloomError(
        'unlike-filters',
        `filters must have the same ${parameter}, got ${String(a)} and ${String(b)}`,
      );
    }
  }
}

/** The error for a filter whose buffer is detached, which would otherwise cause false negatives. */
export const moved = (): BloomError =>
  new BloomError(
    'filter-moved',
    'the buffer of this filter was transferred; restore the filter from the transferred parts',
  );
