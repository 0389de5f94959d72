import { wrongType } from '@dsys/codec';
import { isRecord } from '../json.ts';
import { isValue } from '../validation.ts';
import type { Rounds, Value } from './rounds.ts';

/**
 * Wraps a protocol so that its results are validated and frozen. States are shared between executions, so modifying one
 * would corrupt the counts.
 */
export function validated<State, Message, V extends Value>(
  protocol: Rounds<State, Message, V>,
): Rounds<State, Message, V> {
  const { rounds, values, commander, lies, signatures } = protocol;
  return {
    rounds,
    ...(values !== undefined && { values }),
    ...(commander !== undefined && { commander }),
    begin: (me, value, nodes) => frozen(protocol.begin(me, value, nodes)),
    say: (state, round, to) => frozen(checkList('say', 'a list of messages', protocol.say(state, round, to))),
    hear: (state, round, heard) => frozen(protocol.hear(state, round, frozen(heard))),
    decide(state) {
      const value = protocol.decide(state);
      if (!isValue(value)) throw wrongType('the result of protocol.decide', 'a string, number or boolean', value);
      return value;
    },
    ...(lies !== undefined && {
      lies(place) {
        const choices = checkList('lies', 'a list of lists', protocol.lies!(place));
        for (const versions of choices) checkList('lies', 'a list of lists', versions);
        return choices;
      },
    }),
    ...(signatures !== undefined && {
      signatures: (message) => checkList('signatures', 'a list of signatures', protocol.signatures!(message)),
    }),
  };
}

function checkList<T>(name: string, type: string, result: readonly T[]): readonly T[] {
  if (!Array.isArray(result)) throw wrongType(`the result of protocol.${name}`, type, result);
  return result;
}

/** Freezes plain data deeply. Iterative, because a traitor's message can be nested arbitrarily deep. */
function frozen<T>(value: T): T {
  const open: unknown[] = [value];
  while (open.length > 0) {
    const next = open.pop();
    if (typeof next !== 'object' || next === null || Object.isFrozen(next)) continue;
    if (!Array.isArray(next) && !isRecord(next)) continue;
    for (const each of Object.values(Object.freeze(next))) open.push(each);
  }
  return value;
}
