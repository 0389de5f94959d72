import { wrongType } from '@dsys/codec';
import { below, type Random } from '@dsys/core';
import type { Place, Value } from './rounds.js';

/** All that a traitor knows when it speaks to a loyal general. */
export interface AdversaryView<Message, V extends Value = Value> extends Place<Message, V> {
  /** The messages that a loyal general in its place would send. */
  readonly honest: readonly Message[];
  /** The messages that it could send, each in all its versions; `null` is silence. */
  readonly choices: readonly (readonly (Message | null)[])[];
  /** A generator of its own for this place, from the seed of the run. */
  readonly random: Random;
}

/** Gives the messages that the traitor sends instead. Must be a function of its argument. */
export type Strategy<Message, V extends Value = Value> = (treason: AdversaryView<Message, V>) => readonly Message[];

const isSaid = <Message>(message: Message | null | undefined): message is Message =>
  message !== null && message !== undefined;

/** The strategies that have names. */
export type StrategyName =
  /** Says nothing. */
  | 'silent'
  /** Draws a version of each message. */
  | 'lying'
  /** All traitors tell the even generals one story and the odd ones another. */
  | 'colluding';

const STRATEGIES: Readonly<Record<StrategyName, Strategy<unknown>>> = {
  silent: () => [],
  lying: ({ choices, random }) => choices.map((versions) => versions[below(random, versions.length)]).filter(isSaid),
  colluding: ({ choices, to }) =>
    choices.map((versions) => versions[Math.min(to % 2, versions.length - 1)]).filter(isSaid),
};

/** The strategy of this name, or the function itself. Throws `TypeError`. */
export function strategyOf<Message, V extends Value>(
  strategy: StrategyName | Strategy<Message, V>,
): Strategy<Message, V> {
  if (typeof strategy === 'function') return strategy;
  if (!Object.hasOwn(STRATEGIES, strategy))
    throw wrongType('strategy', `a function, or one of ${Object.keys(STRATEGIES).join(', ')}`, strategy);
  return STRATEGIES[strategy] as unknown as Strategy<Message, V>;
}
