export { outOfRange, requireOptions, resolveOptions, wrongType } from '@dsys/codec';

/**
 * The reason of an `HllError`. Codes are stable. Compare `error.code`, since two installed copies break `instanceof`.
 */
export type HllErrorCode =
  /** Two sketches can't be joined, since they hash keys or index registers differently. */
  | 'different-dialects'
  /** Two sketches of one dialect have parameters that don't fit. */
  | 'different-parameters'
  /** A key was given to a sketch of the caller's own hashes, or a hash to a sketch of keys. */
  | 'foreign-hash';

/** The sketch can't do this. It is unchanged. */
export class HllError extends Error {
  override readonly name: string = 'HllError';
  readonly code: HllErrorCode;

  constructor(code: HllErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/**
 * The rules by which a sketch hashes and places keys. Two sketches can be joined only if all their rules are the same.
 */
export interface Dialect {
  readonly name: 'dsys' | 'redis' | 'postgres' | 'datasketches' | 'ultraloglog';
  /** The hash with its seed, and the bits of index and rank, in words. */
  readonly rule: string;
}

/** A value with a dialect: every sketch of this package, also from another installed copy. */
export interface HasDialect {
  readonly dialect: Dialect;
}

/**
 * Throws unless both sketches have the same rules. It compares the texts, since two installed copies share no objects.
 */
export function checkDialect(mine: Dialect, other: HasDialect): void {
  const theirs = other?.dialect;
  if (theirs?.name === mine.name && theirs.rule === mine.rule) return;
  throw new HllError(
    'different-dialects',
    `this is of ${mine.name} (${mine.rule}), the other of ${theirs?.name} (${theirs?.rule}): keys are gone, hashes don't convert, so count again in one dialect`,
  );
}
