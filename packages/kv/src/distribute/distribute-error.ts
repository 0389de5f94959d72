import { BrandedError } from '@dsys/codec';

/**
 * The problem in a group.
 *
 * - `work-failed`: the work threw the error in `cause`. It is restarted, unless its signal had aborted.
 * - `work-returned`: the work returned before its signal aborted. It is restarted.
 * - `work-overdue`: the work is still running one TTL after its signal aborted. It keeps its claim.
 * - `unclaimed`: items have had no owner for a TTL.
 * - `duplicate-id`: a newer instance has the same ID. This one has no share until that one leaves.
 */
export type DistributeErrorCode = 'work-failed' | 'work-returned' | 'work-overdue' | 'unclaimed' | 'duplicate-id';

/**
 * A problem that {@link distribute} reports to `onError`. The group continues.
 *
 * @example
 * ```ts
 * import { DistributeError } from '@dsys/kv/distribute';
 *
 * declare const error: unknown;
 * if (error instanceof DistributeError && error.code === 'work-failed') console.log(error.items, error.cause);
 * ```
 */
export class DistributeError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/kv DistributeError';
  override readonly name: string = 'DistributeError';
  /** The kind of problem. */
  readonly code: DistributeErrorCode;
  /** The affected items: one for a problem with the work, and none for `duplicate-id`. */
  readonly items: readonly string[];

  constructor(code: DistributeErrorCode, items: readonly string[], message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.items = items;
  }
}
