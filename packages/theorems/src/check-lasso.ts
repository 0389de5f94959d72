/**
 * Checks a lasso by walking it, with the system's own steps and no code of the search: small enough to be read at one sitting, so that nobody has
 * to believe the search.
 */
import type { Transition, TransitionSystem } from '@dsys/check';
import { optionsOf, outOfRange, wrongType } from '@dsys/codec';
import { allowed, checkEscape, type Leader, type Pause } from './assumptions.js';
import { checkedSystem } from './checked.js';
import { initialOf } from './initial.js';
import type { Lasso } from './lasso.js';
import { checkRules, isDecided, owedIn, type Rules, textBy } from './rules.js';

/** The rules that the lasso was found by. */
export interface CheckLassoOptions<S> extends Rules<S> {
  /** How often to go round. Default 10. */
  readonly turns?: number;
  /** The leader or the pause under which the lasso was found. Under a coin one loop proves nothing: others may lead out of it. */
  readonly under?: Leader | Pause;
}

/**
 * Null for a fair run without a decision, otherwise the first thing wrong with it. One turn proves a loop that ends in exactly the
 * state where it began. With `sameBut` the steps of later turns have other names, and each is found by the state that it leads to.
 */
export function checkLasso<S>(system: TransitionSystem<S>, lasso: Lasso, options: CheckLassoOptions<S>): string | null {
  const checked = checkedSystem(system);
  const { turns = 10, under } = optionsOf(options);
  checkRules(options);
  if (!(Number.isSafeInteger(turns) && turns >= 1)) throw outOfRange('turns', 'an integer from 1', turns);
  if (under !== undefined) checkEscape(under, 'leader', 'pause');
  if (!isActions(lasso?.path) || !isActions(lasso.loop)) throw wrongType('lasso', 'one that lasso() gives', lasso);
  const text = textBy(checked, options);
  const arriveAt = (state: S): Place<S> => {
    const all = [...checked.next(state)];
    const names = all.map(({ action }) => action);
    const steps = allowed(names, under).map((place) => all[place]!);
    return { state, all, steps, owed: owedIn(options, state, names, under) };
  };

  const initial = initialOf(checked, lasso.from, text);
  if (initial === null) return `there is no initial configuration ${lasso.from}`;
  let at = arriveAt(initial.state);
  for (const action of lasso.path) {
    if (isDecided(options, at.state)) return 'the path decides';
    const step = at.all.find((each) => each.action === action);
    if (step === undefined) return `"${action}" can't happen on the path`;
    at = arriveAt(step.state);
  }
  if (isDecided(options, at.state)) return 'the path decides';
  if (lasso.loop.length === 0) return at.owed.length === 0 ? null : `"${at.owed[0]}" is owed, and never happens`;

  const texts = [text(at.state)];
  for (let turn = 0; turn < turns; turn++) {
    let left = at.owed;
    for (const [place, action] of lasso.loop.entries()) {
      const fitting = at.steps.filter((each) =>
        turn === 0 ? each.action === action : text(each.state) === texts[place + 1],
      );
      const step = fitting.find((each) => left.includes(each.action)) ?? fitting[0];
      if (step === undefined) return `"${action}" can't happen in turn ${turn + 1}`;
      at = arriveAt(step.state);
      if (turn === 0) texts.push(text(at.state));
      if (isDecided(options, at.state)) return `turn ${turn + 1} decides`;
      left = left.filter((each) => each !== step.action && at.owed.includes(each));
    }
    if (text(at.state) !== texts[0]) return 'the loop ends in another state than it began';
    if (left.length > 0) return `"${left[0]}" is owed, and does not happen in turn ${turn + 1}`;
  }
  return null;
}

/** A state on the way, with what can happen there, may happen under the escape, and must happen sometime. */
interface Place<S> {
  readonly state: S;
  readonly all: readonly Transition<S>[];
  readonly steps: readonly Transition<S>[];
  readonly owed: readonly string[];
}

const isActions = (actions: unknown): boolean =>
  Array.isArray(actions) && Array.from(actions).every((action) => typeof action === 'string');
