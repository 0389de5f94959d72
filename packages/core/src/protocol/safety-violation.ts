import { InvariantViolation } from '@dsys/codec';

/**
 * Stops a node whose peer contradicts a decision, such as a leader that lacks a committed entry. Consensus rules this
 * out, unless members forget what they acknowledged: they started from an older copy of their directory, or their disks
 * lost synced writes. The message names the contradiction and the remedy.
 *
 * It has the code of {@link InvariantViolation}, because the node must not continue after either.
 *
 * @example
 * ```ts
 * import { SafetyViolation } from '@dsys/core';
 *
 * declare const error: unknown;
 * if (error instanceof SafetyViolation) console.error('Keep all data directories.', error.message);
 * ```
 */
export class SafetyViolation extends InvariantViolation {
  protected static override readonly errorBrand: string = '@dsys/core SafetyViolation';
  override readonly name: string = 'SafetyViolation';
}
