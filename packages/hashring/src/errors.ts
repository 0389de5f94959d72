import { mustBe } from '@dsys/codec';

export { type BadOption, outOfRange, requireOptions, resolveOptions, wrongType } from '@dsys/codec';

/**
 * The reason of a `RingError`. Codes are stable. Compare `error.code`, since two installed copies break `instanceof`.
 */
export type RingErrorCode =
  /** No node is left, or none was given. */
  | 'empty-ring'
  /** Two nodes have the same id. */
  | 'duplicate-node'
  /** No node has this id. */
  | 'unknown-node'
  /** With these weights no node has a point, since some dialects round down to 0. */
  | 'no-points'
  /** The JSON is not the output of `toJSON`. The message names the field. (For bytes there is `DecodeError`.) */
  | 'bad-json'
  /** Stored bytes or JSON name a dialect that was not passed in. */
  | 'unknown-dialect'
  /** The two rings can't be compared, since they hash keys differently. */
  | 'different-dialects'
  /** `revive` gave a node of another id than the stored one. */
  | 'different-node'
  /** Every node is marked down. */
  | 'no-node-up';

/** The ring can't do this. It is unchanged. */
export class RingError extends Error {
  override readonly name: string = 'RingError';
  readonly code: RingErrorCode;

  constructor(code: RingErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Throws `RingError` bad-json for `field` unless `ok`. */
export function expectJson(ok: boolean, field: string, expected: string, found: unknown): asserts ok {
  if (!ok) throw new RingError('bad-json', mustBe(field, expected, found));
}
