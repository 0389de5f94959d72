/**
 * Finds a shortest fair cycle through a state. The search tracks the actions that fairness still requires (`owed`):
 *
 *     owed: a, b ──x──► a, b ──a──► b ──y──► b ──b──► none owed and the same state: a fair cycle
 */
import type { Transition } from '@dsys/check';
import { TheoremsError } from '../errors.ts';

/** A system restricted to allowed steps that lead to undecided states. */
export interface Undecided<S> {
  next(state: S): Iterable<Transition<S>>;
  owed(state: S): Iterable<string>;
  /** Returns the same string for equivalent states. */
  text(state: S): string;
}

interface Place<S> {
  readonly state: S;
  readonly left: readonly string[];
  readonly action: string;
  readonly steps: number;
  readonly before: Place<S> | null;
}

/** The remaining state budget and the abort signal. */
export interface SearchBudget {
  states: number;
  readonly signal: AbortSignal | undefined;
}

/** Returns the actions in `left` that this step neither performed nor disabled. */
export function stillOwed(left: readonly string[], action: string, owedNow: Iterable<string>): string[] {
  if (left.length === 0) return [];
  const now = new Set(owedNow);
  return left.filter((each) => each !== action && now.has(each));
}

/** Returns the cycle's actions, or null if there is none of at most `longest` steps or the budget is exhausted. */
export function fairCycle<S>(
  system: Undecided<S>,
  from: S,
  budget: SearchBudget,
  longest: number = Number.POSITIVE_INFINITY,
): readonly string[] | null {
  const goal = system.text(from);
  const met = new Set<string>();
  const queue: Place<S>[] = [
    { state: from, left: [...new Set(system.owed(from))], action: '', steps: 0, before: null },
  ];

  for (const place of queue) {
    if (place.steps >= longest) break;
    if (budget.states-- <= 0) return null;
    if (budget.signal?.aborted === true) throw new TheoremsError('aborted', 'Aborted while searching for a loop.');

    for (const { action, state } of system.next(place.state)) {
      const left = stillOwed(place.left, action, system.owed(state));
      const text = system.text(state);
      const key = `${text}\n${left.join('\n')}`;
      if (met.has(key)) continue;
      met.add(key);
      const after = { state, left, action, steps: place.steps + 1, before: place };
      if (left.length === 0 && text === goal) return actionsTo(after);
      queue.push(after);
    }
  }

  return null;
}

function actionsTo<S>(place: Place<S>): string[] {
  const actions: string[] = [];
  for (let at = place; at.before !== null; at = at.before) actions.push(at.action);
  return actions.reverse();
}
