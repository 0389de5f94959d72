/** Runs the reader's TypeScript as a module, and finds their line in an error. */
import { inspect } from 'node-inspect-extracted';
import type { Failure } from '../messages.ts';
import { compile } from './compile.ts';
import { checkedRequire, listImportedNames } from './imports.ts';

const FILE = 'your-code.ts';
const STACK_FRAME = /your-code\.ts:(\d+)/;
const MAX_ERROR_LENGTH = 4_000;

/**
 * Resolves with the module's exports. A syntax error is thrown synchronously.
 *
 * @param scope - Further variables that the code can use.
 */
export function evaluate(
  source: string,
  load: (specifier: string) => unknown,
  scope: Record<string, unknown> = {},
): Promise<Record<string, unknown>> {
  const code = listImportedNames(compile(source));
  const exports = {};
  const variables = { ...scope, exports, require: checkedRequire(load) };
  // As in a module, the code is strict, and `this` is undefined at its top level.
  // biome-ignore lint/security/noGlobalEval: this runs in the sandbox, and `new Function` would shift the line numbers.
  const run = globalThis.eval(
    `(${Object.keys(variables)}) => async function () {'use strict';${code}\n}\n//# sourceURL=${FILE}`,
  );
  return run(...Object.values(variables))().then(() => exports);
}

/** Describes an error and its cause, without stack frames. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return `Uncaught ${inspect(error)}`.slice(0, MAX_ERROR_LENGTH);
  const { name, message, cause } = error;
  // Sucrase appends a position, which counts the lines of earlier blocks too.
  const own = `${name}: ${'loc' in error ? message.replace(/ \(\d+:\d+\)$/, '') : message}`;
  const text = cause instanceof Error && !own.includes(cause.message) ? `${own}\nCaused by ${cause}` : own;
  return text.slice(0, MAX_ERROR_LENGTH);
}

export function lineOf(error: unknown): number | null {
  const { loc, stack } = Object(error);
  return Number(loc?.line ?? STACK_FRAME.exec(String(stack))?.[1]) || null;
}

/** Reports uncaught errors and unhandled rejections, in place of the browser's console. */
export function reportFailures(send: (failure: Failure) => void): void {
  // The reader's line may be many frames below the one that throws.
  Object.assign(Error, { stackTraceLimit: 100 });
  addEventListener('error', (event) => {
    event.preventDefault();
    // The engine's own syntax errors, such as a repeated `const`, have no stack frame in the code.
    const line = lineOf(event.error) ?? (event.error instanceof SyntaxError ? event.lineno : null);
    send({ type: 'failure', text: describeError(event.error), line });
  });
  addEventListener('unhandledrejection', (event) => {
    event.preventDefault();
    send({ type: 'failure', text: describeError(event.reason), line: lineOf(event.reason) });
  });
}
