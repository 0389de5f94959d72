/**
 * Logs the bugs in an application's functions with their stack traces. A command also throws in order to refuse a call,
 * so only the kinds of error that the runtime throws count as bugs.
 */

import type { Log } from '../../driver/telemetry/hooks.ts';
import type { Clock } from '../../driver/time/clock.ts';
import type { ErrorListener } from '../../replicated/command-runner.ts';
import type { ThrownError } from '../../replicated/errors.ts';
import { stackOf } from '../../replicated/local-errors.ts';

export const PROGRAMMING_ERROR = 'programming-error';

/** Minimum time between two lines about one function. */
const INTERVAL_MS = 10_000;
/** A stack trace begins with the message, which may quote a large argument. So its end is kept. */
const MAX_STACK_LENGTH = 8_000;

const RUNTIME_ERRORS = ['TypeError', 'ReferenceError', 'SyntaxError', 'URIError', 'DataCloneError'];
/** Applications often refuse a call with a `RangeError`, so only V8's common messages count. */
const RUNTIME_RANGE_ERROR =
  /^(?:Invalid (?:(?:typed )?array length|string length|time value|count value)|Division by zero|Maximum call stack|The number \S+ cannot be converted to a BigInt)/;

function isProgrammingError({ name, message, code }: ThrownError): boolean {
  // A code is meant for the caller, unless it is one of Node.js's.
  if (code !== null && !code.startsWith('ERR_')) return false;
  return RUNTIME_ERRORS.includes(name) || (name === 'RangeError' && RUNTIME_RANGE_ERROR.test(message));
}

/** Returns the listener for one member. Each line counts the errors that were `suppressed` since the previous one. */
export function programmingErrorLog(node: string, log: Log, clock: Pick<Clock, 'now'>): ErrorListener {
  const lastLines = new Map<string, { readonly atMs: number; suppressed: number }>();

  return (command, thrown, original) => {
    if (!isProgrammingError(thrown)) return;

    const last = lastLines.get(command);
    if (last !== undefined && clock.now() - last.atMs < INTERVAL_MS) {
      last.suppressed++;
      return;
    }

    lastLines.set(command, { atMs: clock.now(), suppressed: 0 });
    log('warn', `The function "${command}" threw ${thrown.name}: ${thrown.message}`, {
      node,
      code: PROGRAMMING_ERROR,
      command,
      suppressed: last?.suppressed ?? 0,
      stack: stackOf(original)?.slice(-MAX_STACK_LENGTH) ?? null,
    });
  };
}
