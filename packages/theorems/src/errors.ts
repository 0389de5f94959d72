import { BrandedError } from '@dsys/codec';

/** The stable codes of a {@link TheoremsError}. */
export type TheoremsErrorCode =
  /** The system has more states than `maxStates`: raise the limit, or make the system smaller. */
  | 'too-many-states'
  /** A simulation did not finish within `maxSteps`. */
  | 'too-many-steps'
  /** The caller's signal aborted the search. */
  | 'aborted'
  /** The system violates one of its own invariants. */
  | 'broken-invariant'
  /** More than 30 different values are decided. */
  | 'too-many-values'
  /** A path contains an action that is not enabled at that point. */
  | 'no-such-step'
  /** Two steps of one state have the same name but lead to different states. */
  | 'same-name'
  /** The system is nondeterministic, or `canonicalize` merges states that behave differently. */
  | 'not-repeatable'
  /** A read does not return the write even without a partition, so staleness cannot be detected. */
  | 'write-not-seen'
  /** The store does not respond even without a partition, so availability cannot be measured. */
  | 'unanswered'
  /** The nodes communicate without messages, for example through a shared variable. */
  | 'not-by-messages';

/**
 * The system cannot be analyzed. `code` gives the reason.
 *
 * @example
 * ```ts
 * import { TheoremsError } from '@dsys/theorems';
 *
 * declare function analyze(): void;
 * try {
 *   analyze();
 * } catch (error) {
 *   if (!(error instanceof TheoremsError)) throw error;
 *   console.log(error.code, error.message);
 * }
 * ```
 */
export class TheoremsError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/theorems TheoremsError';
  override readonly name: string = 'TheoremsError';
  readonly code: TheoremsErrorCode;

  constructor(code: TheoremsErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
