/**
 * Distinguishes a bug in a test's call from the effect of a fault. The class of the error is not enough, because `fetch`
 * and other clients report a broken connection with a `TypeError`.
 */
import { isError } from './realms.ts';

/** The messages of the `TypeError`s that V8, JavaScriptCore and SpiderMonkey throw for a value of the wrong type. */
const ENGINE_MESSAGES = [
  /^Cannot (?:(?:read|set|create|destructure) propert|convert .* to an? \w+$|convert undefined|use 'in'|mix BigInt)/,
  /^(?:Assignment to constant|Reduce of empty array|can't access property)/,
  / is not (?:a function|a constructor|(?:async )?iterable|an object \(evaluating)/,
];

/**
 * @internal Returns whether the engine or an argument check of Node.js threw an error because of a bug in the program.
 * An error inside an installed library does not count, because the program cannot correct how that handles a fault.
 */
export function isProgrammingError(error: unknown): error is Error {
  if (!isError(error)) return false;

  const { name, message, code, stack } = error as Error & { code?: unknown };
  const isWrongType = code === 'ERR_INVALID_ARG_TYPE' || ENGINE_MESSAGES.some((pattern) => pattern.test(message));
  if (name !== 'ReferenceError' && !(name === 'TypeError' && isWrongType)) return false;

  const place = stack?.match(/^\s+at (?!.*\bnode:).*:\d+/m)?.[0];
  return !place?.includes('node_modules');
}
