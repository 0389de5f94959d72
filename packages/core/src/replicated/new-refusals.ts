/**
 * The rings and sketches of 0.11.10 accepted calls that this release refuses, and had methods that it lacks. So a command
 * that succeeded on that release can throw when its entry is replayed, which would drop an acknowledged write. The log does
 * not record outcomes. Such an error is therefore only a suspicion, which a later state check can dispel.
 */
import { maskMessage } from '@dsys/codec';
import { thrownError } from './thrown-errors.ts';

const CODES: readonly unknown[] = ['bad-option', 'filter-full', 'outside-window'];
const MISSING_FUNCTION = / is not a (?:function|constructor)$/;

/** The remedy if the entry is replayed. */
export const CORRECT_BEFORE_UPGRADE =
  'Go back to 0.11.10, let every member take a snapshot, and correct the command before you upgrade.';

/** Describes the error of a command from before transactions if 0.11.10 may not have thrown it. Otherwise, returns null. */
export function newRefusalIn(command: string, logIndex: number, error: unknown): string | null {
  const { name, message, code } = thrownError(error);
  if (!CODES.includes(code) && !(name === 'TypeError' && MISSING_FUNCTION.test(message))) return null;

  return `The command "${command}" at log index ${logIndex} may have succeeded on release 0.11.10, but now throws, so its writes would be lost (${maskMessage(message)}).`;
}
