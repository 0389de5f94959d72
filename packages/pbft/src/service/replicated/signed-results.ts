/**
 * Decides which part of a result checkpoints cover.
 *
 *                       format version 3                              from format version 4
 *     command's result  signed                                        signed
 *     command's error   signed; only the name of a built-in error     a fixed marker
 *     query             like a command                                nothing
 */
import type { ThrownError } from '@dsys/core/service';
import { decodeValue, encodeThrown, RESULT_KIND } from '@dsys/core/service/internal';
import { UPGRADE_VERSION } from '../../codec/limits.ts';
import type { ServiceRules } from '../../reply-cache/table.ts';
import { isQuery } from './operation.ts';

/** The errors that the runtime throws. Their messages and codes differ between its versions. */
export const BUILT_IN_ERRORS: readonly string[] = [
  'AggregateError',
  'DataCloneError',
  'EvalError',
  'InvalidCharacterError',
  'RangeError',
  'ReferenceError',
  'SyntaxError',
  'TypeError',
  'URIError',
];

/** Stands for a command's error. It is part of checkpoints, so it must never change. */
export const FAILURE_MARKER: ThrownError = { name: 'Error', message: 'its error is not available', code: null };

/** Returns the error in a result, or null if it has none. It throws if the bytes are malformed. */
export function errorIn(result: Uint8Array): ThrownError | null {
  if (result[0] !== RESULT_KIND.threw) return null;
  const [name, message, code] = decodeValue(result.subarray(1)) as [string, string, string | null];
  return { name, message, code };
}

/** Returns the result as version 3 signs it. */
function withoutRuntimeText(result: Uint8Array): Uint8Array {
  const error = errorIn(result);
  if (error === null || !BUILT_IN_ERRORS.includes(error.name)) return result;
  return encodeThrown({ name: error.name, message: '', code: null });
}

export function signedFormOf(result: Uint8Array, version: number): Uint8Array {
  if (version < UPGRADE_VERSION) return withoutRuntimeText(result);
  return result[0] === RESULT_KIND.threw ? encodeThrown(FAILURE_MARKER) : result;
}

export const serviceRulesOf = (initialVersion: number): ServiceRules => ({ initialVersion, isQuery, signedFormOf });
