/**
 * Searches for a fair run that never decides, represented as a path followed by a loop.
 *
 *     initial ──► … ──► ●──► ● ──► ●          In each turn, every message is delivered and every process steps.
 *                       ▲          │          The order of events alone prevents a decision
 *                       └── ● ◄────┘          (Fischer, Lynch and Paterson 1985).
 *
 * If ballots grow without bound, no state repeats. `canonicalize` identifies the states that differ only in such
 * counters.
 */
import type { Transition, TransitionSystem } from '@dsys/check';
import { type OptionNames, resolveOptions } from '@dsys/codec';
import { TheoremsError } from '../errors.ts';
import {
  type Configurations,
  configurationsOf,
  type Limits,
  limitsOf,
  tooManyStates,
  traceTo,
} from '../state-space/configuration-graph.ts';
import {
  expectedRun,
  isLoop,
  longestRun,
  type Steps,
  stronglyConnectedComponents,
} from '../state-space/graph-algorithms.ts';
import { initialOf } from '../state-space/initial-configuration.ts';
import { checkedSystem, listOf } from '../state-space/validation.ts';
import { type Assumption, allowed, checkAssumption } from './assumptions.ts';
import { checkLasso } from './check-lasso.ts';
import { fairCycle, type Undecided } from './fair-cycle.ts';
import { checkRules, isDecided, owedIn, type Rules, textBy } from './rules.ts';

const OPTION_NAMES: OptionNames<LassoOptions<unknown>> = {
  decided: true,
  canonicalize: true,
  fairActions: true,
  assumption: true,
  maxStates: true,
  signal: true,
};

/** Options of {@link lasso}. */
export interface LassoOptions<S> extends Rules<S>, Limits {
  /**
   * A restriction on the scheduler.
   *
   * @defaultValue none
   */
  readonly assumption?: Assumption;
}

/** An infinite run: `path` once, then `loop` forever. An empty loop means that the run stops without a decision. */
export interface Lasso {
  /** The number of the initial configuration. */
  readonly from: number;
  readonly path: readonly string[];
  readonly loop: readonly string[];
}

/** The result of {@link lasso}. */
export type LassoResult =
  | { readonly decides: false; readonly lasso: Lasso; readonly configurations: number }
  /**
   * Every fair run decides, or does so with probability 1 under `coin`. `steps` is the length of the longest run from
   * any configuration, or under `coin` the largest expected length. It is null if there is no finite bound. With
   * `canonicalize`, the result assumes that merged states behave identically.
   */
  | { readonly decides: true; readonly steps: number | null; readonly configurations: number };

/**
 * Finds a fair run without a decision, or reports that none exists. An `assumption` only holds eventually, so the path
 * to the loop may ignore it.
 *
 * @throws TheoremsError with the code `too-many-states` if `maxStates` is too low for either result.
 * @example
 * ```ts
 * import { lasso } from '@dsys/theorems';
 *
 * const system = { initial: () => [0], next: (n: number) => [{ action: 'flip', state: 1 - n }] };
 * console.log(lasso(system, { decided: () => null }).decides); // → false
 * ```
 */
export function lasso<S>(system: TransitionSystem<S>, options: LassoOptions<S>): LassoResult {
  resolveOptions('lasso', options, OPTION_NAMES);
  const { assumption } = options;
  checkRules(options);
  if (assumption !== undefined) checkAssumption(assumption, 'leader', 'pause', 'coin');

  const { maxStates, signal } = limitsOf(options);
  const checked = checkedSystem(system);
  const run = new UndecidedRun(checked, options);
  const open: TransitionSystem<S> = { initial: () => checked.initial(), next: (state) => run.free(state) };
  const found = configurationsOf(open, {
    ...options,
    note: (state) => ({
      isDecided: isDecided(options, state),
      owed: options.fairActions === undefined ? null : listOf('the result of fairActions', options.fairActions(state)),
    }),
    symmetry: run.text,
  });

  const configurations = found.notes.length;

  const lassoAt = (id: number, loop: readonly string[]): LassoResult => {
    const right = { ...traceTo(found, id), loop };
    const { assumption: _, ...rules } = options;
    const wrong = checkLasso(system, right, {
      ...{ ...rules, turns: 2 },
      ...(assumption !== undefined && assumption.type !== 'coin' && { assumption }),
    });
    if (wrong !== null) throw notRepeatable(wrong);
    return { decides: false, lasso: right, configurations };
  };

  const places = found.actions.map((actions) => allowed(actions, assumption));

  const isQuiescent = (id: number): boolean => {
    const { isDecided, owed } = found.notes[id]!;
    return !isDecided && !places[id]!.some((place) => owed?.includes(found.actions[id]![place]!) ?? true);
  };

  for (let id = 0; id < found.visited; id++) if (isQuiescent(id)) return lassoAt(id, []);
  const steps: Steps = found.next.map((next, id) => places[id]!.map((place) => next[place]!));
  const sets = stronglyConnectedComponents(steps);

  // Sort the components, and the states within each, by discovery order.
  const loops = sets
    .filter((component) => isLoop(component, steps))
    .map((component) => [...component].sort((a, b) => a - b));
  loops.sort(([a], [b]) => a! - b!);

  for (const component of loops) {
    if (assumption?.type === 'coin' && hasExit(component, steps)) continue;
    const round = roundOf(run, found, component, { maxStates, signal });
    if (round !== null) return lassoAt(round.start, round.loop);
  }

  if (!found.isComplete) throw tooManyStates(maxStates);
  if (assumption?.type === 'coin') return { decides: true, steps: expectedRun(steps, sets.flat()), configurations };
  return { decides: true, steps: loops.length > 0 ? null : longestRun(steps, sets.flat()), configurations };
}

/** State budget for shortening a loop that has already been found. */
const MAX_SHORTENING_STATES = 5_000;

/**
 * Finds a fair loop in a strongly connected component. If any loop in it is fair, so is one that covers the whole
 * component, so testing the first state is sufficient. The other states are then tried for a shorter loop.
 */
function roundOf<S>(
  run: UndecidedRun<S>,
  found: Configurations<unknown>,
  component: readonly number[],
  { maxStates, signal }: { readonly maxStates: number; readonly signal: AbortSignal | undefined },
): { readonly start: number; readonly loop: readonly string[] } | null {
  const [first, ...others] = component;
  const budget = { states: maxStates, signal };
  const loop = fairCycle(run, run.stateAt(found, first!), budget);
  if (budget.states < 0) throw tooManyStates(maxStates);
  if (loop === null) return null;

  let best = { start: first!, loop };
  budget.states = MAX_SHORTENING_STATES;
  for (const start of others) {
    if (budget.states <= 0) break;
    const shorter = fairCycle(run, run.stateAt(found, start), budget, best.loop.length - 1);
    if (shorter !== null) best = { start, loop: shorter };
  }

  return best;
}

function hasExit(component: readonly number[], steps: Steps): boolean {
  const members = new Set(component);
  return component.some((id) => steps[id]!.some((to) => !members.has(to)));
}

const notRepeatable = (wrong: string): TheoremsError =>
  new TheoremsError('not-repeatable', `The run that was found can't be replayed: ${wrong}.`);

/** The system restricted to undecided states and to the steps that the assumption allows. */
class UndecidedRun<S> implements Undecided<S> {
  readonly text: (state: S) => string;
  private readonly system: TransitionSystem<S>;
  private readonly options: LassoOptions<S>;

  constructor(system: TransitionSystem<S>, options: LassoOptions<S>) {
    this.system = system;
    this.options = options;
    this.text = textBy(system, options);
  }

  /** Returns the steps without the assumption. A decision ends the run. */
  free(state: S): Iterable<Transition<S>> {
    return isDecided(this.options, state) ? [] : this.system.next(state);
  }

  next(state: S): Transition<S>[] {
    const steps = [...this.system.next(state)];
    const places = allowed(
      steps.map(({ action }) => action),
      this.options.assumption,
    );
    return places.map((place) => steps[place]!).filter((step) => !isDecided(this.options, step.state));
  }

  owed(state: S): string[] {
    const possible = [...this.system.next(state)].map(({ action }) => action);
    return owedIn(this.options, state, possible, this.options.assumption);
  }

  /** Recomputes a state by replaying its path, because the graph stores no states. */
  stateAt(found: Configurations<unknown>, id: number): S {
    const { from, path } = traceTo(found, id);
    let { state } = initialOf(this.system, from, this.text)!;
    for (const action of path) {
      const step = [...this.system.next(state)].find((each) => each.action === action);
      if (step === undefined) throw notRepeatable(`"${action}" is not enabled on the path`);
      state = step.state;
    }
    return state;
  }
}
