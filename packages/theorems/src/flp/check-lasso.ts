/**
 * Verifies a lasso by replaying it. The verifier does not depend on the search, so a result can be trusted by reading
 * this file.
 */
import type { Transition, TransitionSystem } from '@dsys/check';
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { Limits } from '../state-space/configuration-graph.ts';
import { initialOf } from '../state-space/initial-configuration.ts';
import { checkedSystem } from '../state-space/validation.ts';
import { allowed, checkAssumption, type Leader, type Pause } from './assumptions.ts';
import type { Lasso } from './lasso.ts';
import { checkRules, isDecided, owedIn, type Rules, textBy } from './rules.ts';

// Includes the search limits, so that callers can pass the same options object to `lasso` and `checkLasso`.
const OPTION_NAMES: OptionNames<CheckLassoOptions<unknown> & Limits> = {
  turns: true,
  decided: true,
  canonicalize: true,
  fairActions: true,
  assumption: true,
  maxStates: true,
  signal: true,
};

/** Options of {@link checkLasso}. Pass the same rules as to {@link lasso}. */
export interface CheckLassoOptions<S> extends Rules<S> {
  /**
   * Number of times to repeat the loop.
   *
   * @defaultValue 10
   */
  readonly turns?: number;
  /**
   * The assumption under which the lasso was found. `coin` is not accepted, because a random scheduler may leave any
   * single loop.
   *
   * @defaultValue none
   */
  readonly assumption?: Leader | Pause;
}

/**
 * Returns null if the lasso is a fair run without a decision, and otherwise a description of the first problem.
 *
 * One iteration is a proof if the loop returns to exactly the same state. With `canonicalize`, actions in later
 * iterations can have different names, so they are matched by their resulting state.
 *
 * @example
 * ```ts
 * import { checkLasso } from '@dsys/theorems';
 *
 * const system = { initial: () => [0], next: (n: number) => [{ action: 'flip', state: 1 - n }] };
 * console.log(checkLasso(system, { from: 0, path: [], loop: ['flip', 'flip'] }, { decided: () => null })); // → null
 * ```
 */
export function checkLasso<S>(system: TransitionSystem<S>, lasso: Lasso, options: CheckLassoOptions<S>): string | null {
  resolveOptions<CheckLassoOptions<S> & Limits>('checkLasso', options, OPTION_NAMES);
  const checked = checkedSystem(system);
  const { turns = 10, assumption } = options;
  checkRules(options);
  if (!(Number.isSafeInteger(turns) && turns >= 1)) throw outOfRange('turns', 'a positive integer', turns);

  if (assumption !== undefined) checkAssumption(assumption, 'leader', 'pause');
  if (!isActions(lasso?.path) || !isActions(lasso.loop)) throw wrongType('lasso', 'a lasso returned by lasso()', lasso);

  const text = textBy(checked, options);

  const arriveAt = (state: S): Place<S> => {
    const all = [...checked.next(state)];
    const names = all.map(({ action }) => action);
    const steps = allowed(names, assumption).map((place) => all[place]!);
    return { state, all, steps, owed: owedIn(options, state, names, assumption) };
  };

  const initial = initialOf(checked, lasso.from, text);
  if (initial === null) return `there is no initial configuration ${lasso.from}`;

  let at = arriveAt(initial.state);
  for (const action of lasso.path) {
    if (isDecided(options, at.state)) return 'the path decides';
    const step = at.all.find((each) => each.action === action);
    if (step === undefined) return `"${action}" is not enabled on the path`;
    at = arriveAt(step.state);
  }

  if (isDecided(options, at.state)) return 'the path decides';
  if (lasso.loop.length === 0) {
    return at.owed.length === 0 ? null : `"${at.owed[0]}" is required by fairness, but never happens`;
  }

  const texts = [text(at.state)];
  for (let turn = 0; turn < turns; turn++) {
    let left = at.owed;
    for (const [place, action] of lasso.loop.entries()) {
      const fitting = at.steps.filter((each) =>
        turn === 0 ? each.action === action : text(each.state) === texts[place + 1],
      );
      const step = fitting.find((each) => left.includes(each.action)) ?? fitting[0];
      if (step === undefined) return `"${action}" is not enabled in iteration ${turn + 1}`;
      at = arriveAt(step.state);
      if (turn === 0) texts.push(text(at.state));
      if (isDecided(options, at.state)) return `turn ${turn + 1} decides`;
      left = left.filter((each) => each !== step.action && at.owed.includes(each));
    }

    if (text(at.state) !== texts[0]) return 'the loop does not return to its first state';
    if (left.length > 0) return `"${left[0]}" is required by fairness, but does not happen in iteration ${turn + 1}`;
  }

  return null;
}

/** A state with its enabled steps, the steps that the assumption allows, and the actions that fairness requires. */
interface Place<S> {
  readonly state: S;
  readonly all: readonly Transition<S>[];
  readonly steps: readonly Transition<S>[];
  readonly owed: readonly string[];
}

const isActions = (actions: unknown): boolean =>
  Array.isArray(actions) && Array.from(actions).every((action) => typeof action === 'string');
