/**
 * Warns about a command that is written like a reducer: it returns the next state, and leaves the given one unchanged.
 * Such a call is acknowledged, and stores nothing. It is not rejected, because a command may return a preview on purpose.
 */

import { builtInClassOf } from '@dsys/codec';
import { isObject } from '../values/cbor/format.ts';
import { contentsOf, hasContents } from '../values/contents.ts';
import { firstDifference } from '../values/difference.ts';
import { type Handler, type Handlers, mapFunctions } from './definition.ts';
import { draftOf, storedOf } from './transactions/draft.ts';

export const RETURNED_STATE = 'returned-state';

/** A reducer shows in its first calls, so later ones are not worth the time. */
const MAX_INSPECTED_CALLS = 32;
/** Calls that throw or return the state itself are not inspected, so the listing before them has its own limit. */
const MAX_LISTED_CALLS = 64;
/** A state with more keys and values is listed only after a suspicious result, so its warning needs a second call. */
const MAX_SMALL_STATE = 1_000;
/** Listing a larger state would block the event loop, so it gets no warning. */
const MAX_LISTED_STATE = 200_000;

type Warn = (level: 'warn', message: string, fields: { readonly code: string }) => void;
type Fields = Record<string, unknown>;

/** A call that has returned an object. */
interface Returned {
  readonly result: object;
  readonly args: readonly unknown[];
  /** The state after the call, or the values of a sharded call's keys. */
  readonly states: readonly object[];
}

/**
 * Returns the same definition with commands that each warn at most once.
 *
 * @param isSharded - Whether the commands receive a list of values instead of a state.
 */
export function warningOfReturnedState(handlers: Handlers, log: Warn, isSharded = false): Handlers {
  // A shard's service wraps the application's commands, and returns their results encoded.
  if (handlers.shard !== undefined) return handlers;

  const warned = new Set<string>();
  let isStateSmall = true;

  const watch = (handler: Handler, name: string): Handler => {
    let calls = 0;
    let inspected = 0;
    let isSuspect = false;
    return function (state, ...args) {
      if (inspected === MAX_INSPECTED_CALLS || warned.has(name)) return handler.call(this, state, ...args);

      const states = (isSharded ? state : [storedOf(state)]) as object[];
      let before: unknown[] | null = null;
      if (isSuspect) {
        before = contentsOf(states, MAX_LISTED_STATE);
      } else if (isStateSmall && calls < MAX_LISTED_CALLS) {
        before = contentsOf(states, MAX_SMALL_STATE);
        isStateSmall = before !== null;
      }

      calls++;
      isSuspect = false;
      const result = handler.call(this, state, ...args);
      if (draftOf(state)?.scope.mayHaveWritten() || (before !== null && !hasContents(states, before))) {
        inspected = MAX_INSPECTED_CALLS; // The command works in place, so its result may be the previous state.
        return result;
      }
      if (result === state) return result; // A reducer does so if nothing changes.

      inspected++;
      const candidates = isSharded && Array.isArray(result) ? [result, ...result.slice(0, states.length)] : [result];
      isSuspect = candidates.filter(isObject).some((each) => isNextState({ result: each, args, states }));
      if (isSuspect && before !== null) {
        warned.add(name);
        log('warn', messageFor(name), { code: RETURNED_STATE });
      }

      return result;
    };
  };

  return { ...handlers, commands: mapFunctions(handlers.commands, watch), unwatched: handlers };
}

const messageFor = (name: string): string =>
  `The command "${name}" returned a changed copy of its state, but results are not stored. ` +
  'Unless it is a preview, change the state in place, as in `state.count += n`. ' +
  'If it has run in production, deploy a new version: see the guide "Rolling releases".';

function isNextState({ result, args, states }: Returned): boolean {
  const resembles = (state: object): boolean => {
    if (builtInClassOf(result) !== builtInClassOf(state)) return false;
    if (builtInClassOf(state) === 'Object') return hasFieldsOf(result as Fields, state as Fields, args);
    return hasOneMoreItem(result, state);
  };
  try {
    return states.some(resembles) && states.every((state) => differs(result, state));
  } catch {
    return false; // A getter has thrown. The outcome of a call must not depend on whether it is inspected.
  }
}

/** The order of the top-level fields does not count, because a correct command may list them in its result. */
function differs(result: object, state: object): boolean {
  const ordered = builtInClassOf(result) === 'Object' ? { ...state, ...result } : result;
  return firstDifference(ordered, state, '') !== null;
}

/** Whether the result has all fields of the state with the same types, and otherwise only keys that were arguments. */
function hasFieldsOf(result: Fields, state: Fields, args: readonly unknown[]): boolean {
  const fits = (key: string): boolean => {
    if (!Object.hasOwn(state, key)) return args.includes(key) || args.includes(Number(key));
    return typeof result[key] === typeof state[key] || result[key] === null || state[key] === null;
  };
  const keys = Object.keys(result);
  return keys.length > 0 && keys.every(fits) && Object.keys(state).every((key) => Object.hasOwn(result, key));
}

function hasOneMoreItem(result: object, state: object): boolean {
  const size = sizeOf(state);
  if (size === null || sizeOf(result) !== size + 1) return false;
  const items = new Set((result as Set<unknown>).values());
  return [...(state as Set<unknown>).values()].every((item) => items.has(item));
}

function sizeOf(value: object): number | null {
  if (Array.isArray(value)) return value.length;
  const className = builtInClassOf(value);
  return className === 'Map' || className === 'Set' ? (value as Set<unknown>).size : null;
}
