/** Decisions, state equivalence and fairness. */
import type { TransitionSystem } from '@dsys/check';
import { wrongType } from '@dsys/codec';
import { checkFunction } from '../state-space/configuration-graph.ts';
import { listOf } from '../state-space/validation.ts';
import { type Assumption, allowed } from './assumptions.ts';
import { type Decided, valuesIn } from './decisions.ts';

/** The options that {@link lasso} and {@link checkLasso} share. */
export interface Rules<S> {
  /** Returns the decision in a state. */
  readonly decided: Decided<S>;
  /**
   * Returns the same string for states that behave identically, such as states that differ only in ballot numbers.
   *
   * @defaultValue the whole state
   */
  readonly canonicalize?: (state: S) => string;
  /**
   * Returns the actions that must eventually happen if they stay enabled (weak fairness), such as deliveries and steps
   * of correct processes.
   *
   * @defaultValue all enabled actions
   */
  readonly fairActions?: (state: S) => Iterable<string>;
}

/** Throws `TypeError` if a rule is not a function. */
export function checkRules<S>({ decided, canonicalize, fairActions }: Rules<S>): void {
  checkFunction('decided', decided);
  if (canonicalize !== undefined) checkFunction('canonicalize', canonicalize);
  if (fairActions !== undefined) checkFunction('fairActions', fairActions);
}

export const isDecided = <S>({ decided }: Pick<Rules<S>, 'decided'>, state: S): boolean =>
  valuesIn(decided(state)).length > 0;

/**
 * Returns the state equivalence function. It always distinguishes decided from undecided states, even if `canonicalize`
 * does not.
 */
export function textBy<S>(system: TransitionSystem<S>, rules: Rules<S>): (state: S) => string {
  const { canonicalize } = rules;
  if (canonicalize === undefined) return (state) => system.fingerprint!(state);
  return (state) => {
    const text = canonicalize(state);
    if (typeof text !== 'string') throw wrongType('the result of canonicalize', 'a string', text);
    return `${isDecided(rules, state) ? 'decided' : 'open'} ${text}`;
  };
}

/** Returns the enabled actions that fairness requires and the assumption allows. */
export function owedIn<S>(rules: Rules<S>, state: S, possible: readonly string[], assumption?: Assumption): string[] {
  const may = allowed(possible, assumption).map((place) => possible[place]!);
  if (rules.fairActions === undefined) return may;
  return listOf('the result of fairActions', rules.fairActions(state)).filter((action) => may.includes(action));
}
