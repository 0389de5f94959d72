import { BrandedError, mustBe } from '@dsys/codec';

export { type BadOption, outOfRange, requireOptions, resolveOptions, wrongType } from '@dsys/codec';

/** The stable code of a {@link RingError}. */
export type RingErrorCode =
  /** No node is left, or none was given. */
  | 'empty-ring'
  /** Two nodes have the same id. */
  | 'duplicate-node'
  /** No node has this id. */
  | 'unknown-node'
  /** No node has a point, because the dialect rounded every point count down to 0. */
  | 'no-points'
  /** The JSON is invalid. The message names the field. Invalid bytes throw a `DecodeError` instead. */
  | 'bad-json'
  /** Stored bytes or JSON name a dialect that was not passed in. */
  | 'unknown-dialect'
  /** The two rings can't be compared, since they hash keys differently. */
  | 'different-dialects'
  /** `revive` returned a node whose ID differs from the stored ID. */
  | 'different-node'
  /** Every node is marked down. */
  | 'no-node-up';

/**
 * Thrown when an operation on a ring is invalid. The ring is unchanged.
 *
 * @example
 * ```ts
 * import { Ring, type RingError } from '@dsys/hashring';
 *
 * try {
 *   Ring.of(['a', 'b']).without('c');
 * } catch (error) {
 *   console.log((error as RingError).code); // unknown-node
 * }
 * ```
 */
export class RingError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/hashring RingError';
  override readonly name: string = 'RingError';
  /** Identifies the kind of error. */
  readonly code: RingErrorCode;

  constructor(code: RingErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Throws a `RingError` with code `bad-json` that names `field`, unless `ok` is true. */
export function expectJson(ok: boolean, field: string, expected: string, found: unknown): asserts ok {
  if (!ok) throw new RingError('bad-json', mustBe(field, expected, found));
}
