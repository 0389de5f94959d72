import { wrongType } from '@dsys/codec';
import { below, type Random } from '@dsys/core';
import type { SendContext, Value } from '../synchronous/rounds.ts';

/** The information available to a traitor when it sends to a loyal general. */
export interface AdversaryView<Message, V extends Value = Value> extends SendContext<Message, V> {
  /** The messages that a loyal general in its place would send. */
  readonly honest: readonly Message[];
  /** The messages that it could send, each as a list of alternatives in which `null` means omission. */
  readonly choices: readonly (readonly (Message | null)[])[];
  /** A generator for this round, sender and receiver, derived from the run's seed. */
  readonly random: Random;
}

/** Returns the messages that a traitor sends. It must be a pure function. */
export type Strategy<Message, V extends Value = Value> = (view: AdversaryView<Message, V>) => readonly Message[];

const isSent = <Message>(message: Message | null | undefined): message is Message =>
  message !== null && message !== undefined;

/** The built-in strategies. */
export type StrategyName =
  /** Sends nothing. */
  | 'silent'
  /** Picks a random alternative for each message. */
  | 'lying'
  /**
   * All traitors equivocate consistently, with one value for even-numbered generals and another for odd-numbered ones.
   */
  | 'colluding';

const STRATEGIES: Readonly<Record<StrategyName, Strategy<unknown>>> = {
  silent: () => [],
  lying: ({ choices, random }) => choices.map((versions) => versions[below(random, versions.length)]).filter(isSent),
  colluding: ({ choices, to }) =>
    choices.map((versions) => versions[Math.min(to % 2, versions.length - 1)]).filter(isSent),
};

/** The strategy of this name, or the function itself. Throws `TypeError`. */
export function strategyOf<Message, V extends Value>(
  strategy: StrategyName | Strategy<Message, V>,
): Strategy<Message, V> {
  if (typeof strategy === 'function') return strategy;
  if (!Object.hasOwn(STRATEGIES, strategy)) {
    throw wrongType('strategy', `a function, or one of ${Object.keys(STRATEGIES).join(', ')}`, strategy);
  }
  return STRATEGIES[strategy] as unknown as Strategy<Message, V>;
}
