/** The reader's functions as a check sees them. An exception or a result of the wrong type ends the check. */
import { inspect } from 'node-inspect-extracted';
import { describeError, lineOf } from '../../runner/worker/evaluate.ts';
import type { Counterexample, Verdict } from '../model.ts';

/** The parts of a check in order, by title. Each one calls `reject`, or returns a sentence on what it has covered. */
export type Check = Readonly<Record<string, (solution: Solution) => string>>;

export class Rejection extends Error {
  readonly verdict: Verdict;

  constructor(verdict: Verdict) {
    super('The solution was rejected');
    this.verdict = verdict;
  }
}

export function reject(counterexample: Counterexample): never {
  throw new Rejection({ type: 'counterexample', ...counterexample });
}

/** Ends the check because the code breaks the exercise's interface. */
export function fail(text: string, line: number | null = null): never {
  throw new Rejection({ type: 'failure', text, line });
}

export const show = (value: unknown): string =>
  inspect(value, { depth: 3, compact: true, maxArrayLength: 6, maxStringLength: 40, breakLength: Infinity }).slice(
    0,
    300,
  );

export const isIntegerIn = (value: unknown, min: number, max: number): boolean =>
  typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max;

/** Whether a value is an array or a typed array. */
export const isList = (value: unknown): value is ArrayLike<unknown> & Iterable<unknown> =>
  Array.isArray(value) || (ArrayBuffer.isView(value) && 'length' in value);

export class Solution {
  private readonly exports: Record<string, unknown>;
  private readonly onCall: (name: string) => void;

  constructor(exports: Record<string, unknown>, onCall: (name: string) => void) {
    this.exports = exports;
    this.onCall = onCall;
  }

  /** Calls an exported function, whose result may be anything. */
  call(name: string, args: readonly unknown[]): unknown {
    const run = this.exports[name];
    if (typeof run !== 'function')
      fail(`The check needs the function ${name}. Start it with “export function ${name}”.`);

    this.onCall(name);
    try {
      return run(...args);
    } catch (error) {
      fail(`${callText(name, args)} threw ${describeError(error)}`, lineOf(error));
    }
  }

  /** @param expected - Describes the valid results, after “must return”. */
  result<T>(name: string, args: readonly unknown[], expected: string, isValid: (result: unknown) => boolean): T {
    const result = this.call(name, args);
    if (result instanceof Promise) fail(`${name} must return ${expected}, not a promise. Remove “async”.`);
    if (!isValid(result))
      fail(`${name} must return ${expected}, but ${callText(name, args)} returned ${show(result)}.`);
    return result as T;
  }

  boolean(name: string, args: readonly unknown[]): boolean {
    return this.result(name, args, 'true or false', (result) => typeof result === 'boolean');
  }

  oneOf<T>(name: string, args: readonly unknown[], values: readonly T[]): T {
    const expected = [...new Set(values)].map((value) => (typeof value === 'string' ? `'${value}'` : `${value}`));
    return this.result(name, args, expected.join(' or '), (result) => values.includes(result as T));
  }
}

const callText = (name: string, args: readonly unknown[]): string =>
  `${name}(${args.map((arg) => (typeof arg === 'function' ? arg.name : show(arg))).join(', ')})`;
