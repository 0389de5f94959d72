/**
 * Gives a caller the stack trace of its failed call, if its own member ran that call.
 *
 * A stack trace differs between members, so it must not be part of a result's bytes. The thrown error is attached to the
 * array that holds those bytes instead. Any copy loses it, so it reaches neither a snapshot nor a remote client.
 */
import type { CommandFailed } from './errors.ts';
import { maskThrownText } from './masked-errors.ts';

/** The errors of a result, by the position of their call in its batch. A single call has position 0. */
const errorsByResult = /* @__PURE__ */ new WeakMap<Uint8Array, readonly unknown[]>();

export const localErrorsOf = (result: Uint8Array): readonly unknown[] | undefined => errorsByResult.get(result);

export function withLocalErrors(result: Uint8Array, errors: readonly unknown[] | undefined): Uint8Array {
  if (errors !== undefined) errorsByResult.set(result, errors);
  return result;
}

/** Adds the stack trace of the result's error, if this process has it. */
export function withLocalStack(failure: CommandFailed, result: Uint8Array): CommandFailed {
  const original = stackOf(localErrorsOf(result)?.[0]);
  if (original === null) return failure;

  const stack = maskThrownText(failure.cause, original);
  // It is not enumerable, because applications compare the cause, or send it to their own clients as JSON.
  Object.defineProperty(failure.cause, 'stack', { value: stack, writable: true, configurable: true });
  failure.stack += `\nCaused by: ${stack}`;
  return failure;
}

/** Returns the stack trace of anything that was thrown. It never throws, even if a getter does. */
export function stackOf(error: unknown): string | null {
  try {
    const { stack } = Object(error) as { readonly stack?: unknown };
    return typeof stack === 'string' ? stack : null;
  } catch {
    return null;
  }
}
