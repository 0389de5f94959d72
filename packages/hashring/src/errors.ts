import { BrandedError, mustBe } from '@dsys/codec';

export { type BadOption, outOfRange, resolveStructureOptions, wrongType } from '@dsys/codec';

/** The stable code of a {@link RingError}. */
export type RingErrorCode =
  /**
   * No node is left, or none was given. Pass at least one node, and add a replacement before you remove the last one.
   */
  | 'empty-ring'
  /** Two nodes have the same id. Give each node its own id, and use a weight to give a node more keys. */
  | 'duplicate-node'
  /** No node has this id. Check the id, and that you are using the ring that the last change returned. */
  | 'unknown-node'
  /** No node has a point, because the dialect rounded every point count down to 0. Increase the weights. */
  | 'no-points'
  /**
   * The JSON does not describe a valid ring. Correct the field that the message names, or pass the unchanged result of
   * `toJSON()`.
   */
  | 'bad-json'
  /**
   * Stored bytes or JSON name a dialect that was not passed in. Pass the same `dialect` option as when the ring was
   * created.
   */
  | 'unknown-dialect'
  /**
   * The two rings can't be compared, since they hash keys differently. Use one dialect for both, or compare the owners
   * of your keys one by one.
   */
  | 'different-dialects'
  /**
   * `revive` returned a node whose ID differs from the stored ID. Return a node with the ID that `revive` was given.
   */
  | 'different-node'
  /**
   * Every node is marked down or skipped. Mark a node as up when it recovers, and fail or delay requests until then.
   */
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
 *   console.log((error as RingError).code); // → unknown-node
 * }
 * ```
 */
export class RingError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/hashring RingError';
  override readonly name: string = 'RingError';
  /** Identifies the kind of error. */
  declare readonly code: RingErrorCode;

  constructor(code: RingErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Throws a `RingError` with code `bad-json` that names `field`, unless `ok` is true. */
export function expectJson(ok: boolean, field: string, expected: string, found: unknown): asserts ok {
  if (!ok) throw new RingError('bad-json', mustBe(field, expected, found));
}
