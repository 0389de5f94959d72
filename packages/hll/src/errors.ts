import { BrandedError } from '@dsys/codec';

export { outOfRange, resolveStructureOptions, wrongType } from '@dsys/codec';

/** The stable code of an {@link HllError}. */
export type HllErrorCode =
  /**
   * Two sketches cannot be merged, since they hash keys or index registers differently. Rebuild them from the original
   * keys, with the same dialect and `hash` option.
   */
  | 'different-dialects'
  /**
   * The sketches have incompatible parameters, or a format does not support the requested precision or encoding. Change
   * the parameter that the message names.
   */
  | 'different-parameters'
  /**
   * A key was passed to a sketch that expects hashes, or a hash to a sketch that expects keys. Pass the original key,
   * or call the method that the message names.
   */
  | 'foreign-hash';

/**
 * Thrown when an operation on a sketch is not possible. The sketch is unchanged.
 *
 * @example
 * ```ts
 * import { HllError, HyperLogLog } from '@dsys/hll';
 *
 * const a = HyperLogLog.create();
 * const b = HyperLogLog.create({ hash: 'other' });
 * try {
 *   a.merge(b);
 * } catch (error) {
 *   if (!(error instanceof HllError)) throw error;
 *   console.log(error.code); // → different-dialects
 * }
 * ```
 */
export class HllError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/hll HllError';
  override readonly name: string = 'HllError';
  /** Identifies the kind of error. */
  readonly code: HllErrorCode;

  constructor(code: HllErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** The rules by which a sketch hashes keys and selects registers. Only sketches with the same dialect can be merged. */
export interface Dialect {
  /** The dialect's name. */
  readonly name: 'dsys' | 'redis' | 'postgres' | 'datasketches' | 'ultraloglog';
  /** A description of the hash function, its seed, and the bits used for index and rank. */
  readonly rule: string;
}

/**
 * An object with a dialect. Every sketch implements this, including sketches from another installed copy of the
 * package.
 */
export interface HasDialect {
  /** The sketch's dialect. */
  readonly dialect: Dialect;
}

/**
 * Throws unless both sketches have the same dialect. Dialects are compared by value, because a sketch may come from
 * another installed copy of the package.
 */
export function checkDialect(mine: Dialect, other: HasDialect): void {
  const theirs = other?.dialect;
  if (theirs?.name === mine.name && theirs.rule === mine.rule) return;
  throw new HllError(
    'different-dialects',
    `cannot combine the dialects ${mine.name} (${mine.rule}) and ${theirs?.name} (${theirs?.rule}); rebuild both sketches from the original keys in one dialect`,
  );
}
