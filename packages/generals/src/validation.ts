import { integerWithin, outOfRange, wrongType } from '@dsys/codec';
import type { Rounds, Value } from './synchronous/rounds.ts';

/** Maximum number of generals. */
export const MAX_NODES = 64;

export const checkNodes = (nodes: number): number => integerWithin('nodes', nodes, 2, MAX_NODES);

export const isValue = (value: unknown): boolean =>
  typeof value === 'string' || typeof value === 'boolean' || (typeof value === 'number' && Number.isFinite(value));

/**
 * Returns the given values or the defaults. Throws `TypeError` or `RangeError` unless there are at least two and all
 * are distinct.
 */
export function checkValues<V extends Value>(given: readonly V[] | undefined, usual: readonly Value[]): readonly V[] {
  const values = given === undefined ? usual : given;
  if (!(Array.isArray(values) && values.every(isValue))) {
    throw wrongType('values', 'a list of strings, numbers or booleans', values);
  }
  if (new Set(values).size !== values.length || values.length < 2) {
    throw outOfRange('values', 'a list of at least two distinct values', values.join());
  }
  return values as readonly V[];
}

/**
 * Validates an untrusted list of generals before it is converted to a string, which throws for `{ toString: 1 }` and
 * for deeply nested lists.
 */
export const isListOfGenerals = (value: unknown): value is readonly number[] =>
  Array.isArray(value) && value.length <= MAX_NODES && value.every(Number.isInteger);

/** Validates a protocol and returns its values. Throws `TypeError` or `RangeError`. */
export function valuesOf<State, Message, V extends Value>(
  protocol: Rounds<State, Message, V>,
  nodes: number,
): readonly V[] {
  for (const name of ['begin', 'say', 'hear', 'decide'] as const) {
    if (typeof protocol?.[name] !== 'function') throw wrongType(`protocol.${name}`, 'a function', protocol?.[name]);
  }

  for (const name of ['lies', 'signatures'] as const) {
    if (protocol[name] !== undefined && typeof protocol[name] !== 'function') {
      throw wrongType(`protocol.${name}`, 'a function', protocol[name]);
    }
  }

  integerWithin('protocol.rounds', protocol.rounds, 1, 64);
  if (protocol.commander !== undefined) integerWithin('protocol.commander', protocol.commander, 0, nodes - 1);
  return checkValues(protocol.values, [0, 1]);
}

/** Returns the traitors sorted. Throws for duplicates and unknown generals. */
export function checkTraitors(traitors: readonly number[], nodes: number): readonly number[] {
  if (!Array.isArray(traitors)) throw wrongType('traitors', 'a list of node numbers', traitors);
  for (const traitor of traitors) integerWithin('traitors', traitor, 0, nodes - 1);
  if (new Set(traitors).size !== traitors.length) {
    throw outOfRange('traitors', 'a list without duplicates', traitors.join());
  }
  return [...traitors].sort((a, b) => a - b);
}
