/**
 * Keeps credentials out of a pool's messages, errors and status. The errors of `Ring` itself cannot mask them, because
 * replicated commands throw those, and an old log must replay to the same text.
 */
import { isError, maskAddress, maskMessage } from '@dsys/codec';

/** It also ends a cycle of causes. */
const MAX_DEPTH = 8;
/** Every call to an ejected node fails with the same cause, and masking it takes longer than the rest of that call. */
const safeErrors = /* @__PURE__ */ new WeakMap<object, unknown>();

/** Returns the name of a node in messages. */
export const nodeName = (id: string): string => `node ${JSON.stringify(maskAddress(id))}`;

/**
 * Returns an error that is safe to print, with its causes: the error itself, or a copy of the same class. The copy masks
 * its texts, and hides the objects that it refers to, such as the `AUTH` command in an error of ioredis.
 */
export function withoutCredentials(error: unknown): unknown {
  if (!isError(error)) return maskError(error, 0);
  if (!safeErrors.has(error)) safeErrors.set(error, maskError(error, 0));
  return safeErrors.get(error);
}

/** Runs a function that validates options or nodes, and masks any error that it throws. */
export function maskingErrors<T>(run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw withoutCredentials(error);
  }
}

function maskError(error: unknown, depth: number): unknown {
  if (typeof error === 'string') return maskMessage(error);
  if (!isError(error)) return error;
  if (depth === MAX_DEPTH) return undefined;

  // An error may inherit the first four, as a `DOMException` does.
  const names = new Set(['name', 'message', 'stack', 'code', ...Object.getOwnPropertyNames(error)]);
  const copy = Object.setPrototypeOf(new Error(error.message), Object.getPrototypeOf(error));
  let isChanged = false;
  for (const name of names) {
    if (!(name in error)) continue;

    const value = Reflect.get(error, name);
    const masked = maskField(name, value, depth);
    const wasEnumerable = Object.prototype.propertyIsEnumerable.call(error, name);
    const enumerable = wasEnumerable && (typeof value !== 'object' || value === null || isCause(name));
    isChanged ||= !Object.is(masked, value) || enumerable !== wasEnumerable;
    Object.defineProperty(copy, name, { value: masked, enumerable, writable: true, configurable: true });
  }
  if (!isChanged) return error;

  forwardGetters(copy, error);
  return copy;
}

/** The getters of an error's class may read private fields, which a copy lacks. */
function forwardGetters(copy: object, error: object): void {
  for (
    let type = Object.getPrototypeOf(error);
    Object.getPrototypeOf(type) !== null;
    type = Object.getPrototypeOf(type)
  ) {
    for (const [name, { get }] of Object.entries(Object.getOwnPropertyDescriptors(type))) {
      if (get === undefined || Object.hasOwn(copy, name)) continue;
      Object.defineProperty(copy, name, { get: () => Reflect.get(error, name), configurable: true });
    }
  }
}

const isCause = (name: string): boolean => name === 'cause' || name === 'errors';

function maskField(name: string, value: unknown, depth: number): unknown {
  // The `input` of an invalid URL can have any form, so no part of it is safe to show.
  if (name === 'input' && typeof value === 'string') return '***';
  if (name === 'errors' && Array.isArray(value)) {
    const masked = value.map((each) => maskError(each, depth + 1));
    return masked.every((each, i) => each === value[i]) ? value : masked;
  }
  return typeof value === 'string' || name === 'cause' ? maskError(value, depth + 1) : value;
}
