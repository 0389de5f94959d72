/**
 * Validates what a caller's system returns. Otherwise a misspelled field or a duplicate action name would produce a
 * verdict about a different system.
 */
import { type Transition, type TransitionSystem, textOf } from '@dsys/check';
import { builtInClassOf, mustBe, outOfRange, wrongType } from '@dsys/codec';
import { TheoremsError } from '../errors.ts';

/** Maximum number of items read from an iterator of states or steps. */
const MAX_LIST_LENGTH = 100_000;

/** Wraps a system so that malformed states and steps throw `TypeError`, `RangeError` or `TheoremsError`. */
export function checkedSystem<S>(system: TransitionSystem<S>): TransitionSystem<S> {
  if (typeof system?.initial !== 'function' || typeof system.next !== 'function') {
    throw wrongType('system', 'an object with `initial` and `next`', system);
  }

  const text = (state: S): string => system.fingerprint?.(state) ?? textOf(state);
  return {
    initial() {
      const states = listOf('the result of system.initial', system.initial());
      if (states.length === 0) throw outOfRange('the result of system.initial', 'at least one state', 0);
      return states.map(frozen);
    },
    next(state) {
      const steps = listOf('the result of system.next', system.next(state));
      const named = new Map<string, S>();
      for (const step of steps) {
        if (typeof step?.action !== 'string' || step.state === undefined) {
          throw wrongType('each step of system.next', '{ action, state }', step);
        }
        const earlier = named.get(step.action);
        if (earlier !== undefined && text(earlier) !== text(step.state)) throw sameName(step);
        named.set(step.action, frozen(step.state));
      }
      return steps;
    },
    fingerprint: text,
    ...(system.again !== undefined && { again: (state, action) => system.again!(state, action) }),
    ...(system.violation !== undefined && { violation: (state) => system.violation!(state) }),
  };
}

/** Converts an iterable to an array. Throws `TypeError` for anything else, including a string. */
export function listOf<T>(name: string, items: Iterable<T>): readonly T[] {
  if (typeof items !== 'object' || items === null || typeof items[Symbol.iterator] !== 'function') {
    throw wrongType(name, 'a list', items);
  }
  if (Array.isArray(items)) return items as readonly T[];

  const list: T[] = [];
  for (const item of items) {
    if (list.length === MAX_LIST_LENGTH) {
      throw new TheoremsError('too-many-states', mustBe(name, `a list of at most ${MAX_LIST_LENGTH} items`, 'more'));
    }
    list.push(item);
  }

  return list;
}

/**
 * Freezes plain data deeply, so that modifying a state shared with other runs throws. Frozen parts are skipped, because
 * states share most of their structure.
 */
function frozen<S>(state: S): S {
  const open: unknown[] = [state];
  while (open.length > 0) {
    const part = open.pop();
    if (typeof part !== 'object' || part === null || Object.isFrozen(part)) continue;
    if (Array.isArray(part) || builtInClassOf(part) === 'Object') {
      for (const each of Object.values(Object.freeze(part))) open.push(each);
    }
  }
  return state;
}

const sameName = ({ action }: Transition<unknown>): TheoremsError =>
  new TheoremsError('same-name', `Two steps of one state are called "${action}" and lead to different states.`);
