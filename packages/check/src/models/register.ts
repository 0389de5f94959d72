import type { Operation } from '../history.ts';
import { ILLEGAL, type Model, same } from '../model.ts';

/** A register with `read` and `write`, or `get` and `put`. Its initial value is `null`. */
export const register: Model<unknown> = {
  name: 'register',
  init: null,
  step: stepRegister,
  isRead,
  isOverwrite,
  seen,
};

/**
 * A {@link register} with `cas` (compare-and-set), whose argument is `[from, to]`. An `ok` response means that it
 * succeeded, unless the result is `false`.
 */
export const casRegister: Model<unknown> = {
  name: 'cas-register',
  init: null,
  step: (state, operation) => (operation.f === 'cas' ? stepCas(state, operation) : stepRegister(state, operation)),
  isRead,
  isOverwrite,
  seen,
};

/**
 * A key-value store. Each key is a {@link casRegister} that also supports `delete` (sets it to `null`) and `append`
 * (string concatenation).
 */
export const keyValue: Model<unknown> = {
  name: 'kv',
  init: null,
  step(state, operation) {
    if (operation.f === 'delete') return null;
    if (operation.f === 'append') return String(state ?? '') + String(operation.input);
    return casRegister.step(state, operation);
  },
  isRead,
  isOverwrite,
  seen,
};

function isRead({ f }: Operation): boolean {
  return f === 'read' || f === 'get';
}

function seen({ output }: Operation): unknown {
  return output;
}

function isOverwrite({ f }: Operation): boolean {
  return f === 'write' || f === 'put' || f === 'delete';
}

function stepRegister(state: unknown, { f, input, output }: Operation): unknown {
  switch (f) {
    case 'read':
    case 'get':
      return output === undefined || same(output, state) ? state : ILLEGAL;
    case 'write':
    case 'put':
      return input ?? null;
    default:
      throw new RangeError(`the register model has no operation "${f}"`);
  }
}

function stepCas(state: unknown, { input, output, end }: Operation): unknown {
  if (!Array.isArray(input) || input.length !== 2) throw new RangeError('the value of "cas" must be [from, to]');
  const matches = same(state, input[0]);
  if (output === false) return matches ? ILLEGAL : state;
  if (matches) return input[1] ?? null;
  // If the outcome is unknown, the comparison may have failed and left the register unchanged.
  return end === Number.POSITIVE_INFINITY ? state : ILLEGAL;
}
