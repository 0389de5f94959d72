/** The rules that a run is judged by, and how they read a state. */
import type { TransitionSystem } from '@dsys/check';
import { wrongType } from '@dsys/codec';
import { allowed, type Escape } from './assumptions.js';
import { listOf } from './checked.js';
import { checkFunction } from './configurations.js';
import { type Decided, valuesIn } from './decisions.js';

/** The rules that a run is judged by. */
export interface Rules<S> {
  readonly decided: Decided<S>;
  /** Equal texts for states that behave alike, such as those with other numbers of ballots. Default: the whole state. */
  readonly sameBut?: (state: S) => string;
  /**
   * The actions that must happen sometime if they stay possible, by name: deliveries, and steps of processes that don't crash.
   * Default: all that can happen.
   */
  readonly owed?: (state: S) => Iterable<string>;
}

/** Throws `TypeError` for rules that are no functions. */
export function checkRules<S>({ decided, sameBut, owed }: Rules<S>): void {
  checkFunction('decided', decided);
  if (sameBut !== undefined) checkFunction('sameBut', sameBut);
  if (owed !== undefined) checkFunction('owed', owed);
}

export const isDecided = <S>({ decided }: Pick<Rules<S>, 'decided'>, state: S): boolean =>
  valuesIn(decided(state)).length > 0;

/** The text by which states count as one. A decision is part of it, whatever `sameBut` leaves out. */
export function textBy<S>(system: TransitionSystem<S>, rules: Rules<S>): (state: S) => string {
  const { sameBut } = rules;
  if (sameBut === undefined) return (state) => system.fingerprint!(state);
  return (state) => {
    const text = sameBut(state);
    if (typeof text !== 'string') throw wrongType('the result of sameBut', 'a string', text);
    return `${isDecided(rules, state) ? 'decided' : 'open'} ${text}`;
  };
}

/** The actions that are owed in a state where these are possible. One that can't happen under the escape is not owed either. */
export function owedIn<S>(rules: Rules<S>, state: S, possible: readonly string[], under?: Escape): string[] {
  const may = allowed(possible, under).map((place) => possible[place]!);
  if (rules.owed === undefined) return may;
  return listOf('the result of owed', rules.owed(state)).filter((action) => may.includes(action));
}
