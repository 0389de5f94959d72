/**
 * A fair run that never decides, in finite words: a way to some configuration, and a loop from there back to it.
 *
 *     initial ──► … ──► ●──► ● ──► ●          Once round, every message is delivered and every process has had its turn.
 *                       ▲          │          So nothing is wrong with the network: the order alone keeps
 *                       └── ● ◄────┘          the protocol undecided (Fischer, Lynch and Paterson 1985).
 *
 * Ballots and the like grow for ever, so no state comes twice. `sameBut` says which states are the same but for that.
 */
import type { Transition, TransitionSystem } from '@dsys/check';
import { optionsOf } from '@dsys/codec';
import { allowed, checkEscape, type Escape } from './assumptions.js';
import { checkLasso } from './check-lasso.js';
import { checkedSystem, listOf } from './checked.js';
import {
  type Configurations,
  configurationsOf,
  type Limits,
  limitsOf,
  tooManyStates,
  wayTo,
} from './configurations.js';
import { TheoremsError } from './errors.js';
import { fairLoop, type Undecided } from './fair-loop.js';
import { initialOf } from './initial.js';
import { checkRules, isDecided, owedIn, type Rules, textBy } from './rules.js';
import { expectedRun, isLoop, knots, longestRun, type Steps } from './steps.js';

/** The rules, the limits, and what the protocol can rely on. */
export interface LassoOptions<S> extends Rules<S>, Limits {
  /** Something that the protocol can rely on. Default: nothing. */
  readonly under?: Escape;
}

/** An infinite run: `path` once, then `loop` for ever. An empty loop is a run that has come to rest without a decision. */
export interface Lasso {
  /** The number of the initial configuration. */
  readonly from: number;
  readonly path: readonly string[];
  readonly loop: readonly string[];
}

/** A fair run without a decision, or how long runs are. */
export type LassoResult =
  | { readonly decides: false; readonly lasso: Lasso; readonly configurations: number }
  /**
   * Every fair run decides; under a coin: with probability 1. `steps` is the longest run to a decision from any configuration, under
   * a coin the expected one from the worst. Null where only fairness ends a run, so that no number bounds it. With `sameBut` the
   * verdict rests on its word that such states behave alike.
   */
  | { readonly decides: true; readonly steps: number | null; readonly configurations: number };

/**
 * Finds a fair run without a decision, or tells that there is none. Under an escape it begins anywhere: in whatever the system came to
 * before it had a leader, a pause or a coin. Throws `TheoremsError` too-many-states where `maxStates` didn't suffice for either.
 */
export function lasso<S>(system: TransitionSystem<S>, options: LassoOptions<S>): LassoResult {
  const { under } = optionsOf(options);
  checkRules(options);
  if (under !== undefined) checkEscape(under, 'leader', 'pause', 'coin');
  const { maxStates, signal } = limitsOf(options);
  const checked = checkedSystem(system);
  const run = new Undeciding(checked, options);
  const open: TransitionSystem<S> = { initial: () => checked.initial(), next: (state) => run.free(state) };
  const found = configurationsOf(open, {
    ...options,
    note: (state) => ({
      isDecided: isDecided(options, state),
      owed: options.owed === undefined ? null : listOf('the result of owed', options.owed(state)),
    }),
    symmetry: run.text,
  });
  const configurations = found.notes.length;
  const lassoAt = (id: number, loop: readonly string[]): LassoResult => {
    const right = { ...wayTo(found, id), loop };
    const { under: _, ...rules } = options;
    const wrong = checkLasso(system, right, {
      ...{ ...rules, turns: 2 },
      ...(under !== undefined && under.type !== 'coin' && { under }),
    });
    if (wrong !== null) throw notRepeatable(wrong);
    return { decides: false, lasso: right, configurations };
  };
  const places = found.actions.map((actions) => allowed(actions, under));
  const isAtRest = (id: number): boolean => {
    const { isDecided, owed } = found.notes[id]!;
    return !isDecided && !places[id]!.some((place) => owed?.includes(found.actions[id]![place]!) ?? true);
  };
  for (let id = 0; id < found.visited; id++) if (isAtRest(id)) return lassoAt(id, []);
  const steps: Steps = found.next.map((next, id) => places[id]!.map((place) => next[place]!));
  const sets = knots(steps);
  // Those that are reached soonest come first, and each has its own soonest at its head.
  const loops = sets.filter((knot) => isLoop(knot, steps)).map((knot) => [...knot].sort((a, b) => a - b));
  loops.sort(([a], [b]) => a! - b!);
  for (const knot of loops) {
    if (under?.type === 'coin' && hasWayOut(knot, steps)) continue;
    const round = roundOf(run, found, knot, { maxStates, signal });
    if (round !== null) return lassoAt(round.start, round.loop);
  }
  if (!found.isComplete) throw tooManyStates(maxStates);
  if (under?.type === 'coin') return { decides: true, steps: expectedRun(steps, sets.flat()), configurations };
  return { decides: true, steps: loops.length > 0 ? null : longestRun(steps, sets.flat()), configurations };
}

/** States that are visited to make a loop shorter that is there already. */
const POLISH = 5_000;

/**
 * A fair loop among configurations that all lead to one another. One that passes all of them and takes all their steps is fair, if
 * any is: so where the first one has none, none has. Then others are tried for a shorter one, those that are reached soonest first.
 */
function roundOf<S>(
  run: Undeciding<S>,
  found: Configurations<unknown>,
  knot: readonly number[],
  { maxStates, signal }: { readonly maxStates: number; readonly signal: AbortSignal | undefined },
): { readonly start: number; readonly loop: readonly string[] } | null {
  const [first, ...others] = knot;
  const room = { states: maxStates, signal };
  const loop = fairLoop(run, run.stateAt(found, first!), room);
  if (room.states < 0) throw tooManyStates(maxStates);
  if (loop === null) return null;
  let best = { start: first!, loop };
  room.states = POLISH;
  for (const start of others) {
    if (room.states <= 0) break;
    const shorter = fairLoop(run, run.stateAt(found, start), room, best.loop.length - 1);
    if (shorter !== null) best = { start, loop: shorter };
  }
  return best;
}

function hasWayOut(knot: readonly number[], steps: Steps): boolean {
  const members = new Set(knot);
  return knot.some((id) => steps[id]!.some((to) => !members.has(to)));
}

const notRepeatable = (wrong: string): TheoremsError =>
  new TheoremsError('not-repeatable', `The run that was found can't be walked again: ${wrong}.`);

/** The system up to its decisions, under an escape. */
class Undeciding<S> implements Undecided<S> {
  readonly text: (state: S) => string;
  private readonly system: TransitionSystem<S>;
  private readonly options: LassoOptions<S>;

  constructor(system: TransitionSystem<S>, options: LassoOptions<S>) {
    this.system = system;
    this.options = options;
    this.text = textBy(system, options);
  }

  /** The steps without an escape. A decision ends the run. */
  free(state: S): Iterable<Transition<S>> {
    return isDecided(this.options, state) ? [] : this.system.next(state);
  }

  next(state: S): Transition<S>[] {
    const steps = [...this.system.next(state)];
    const places = allowed(
      steps.map(({ action }) => action),
      this.options.under,
    );
    return places.map((place) => steps[place]!).filter((step) => !isDecided(this.options, step.state));
  }

  owed(state: S): string[] {
    const possible = [...this.system.next(state)].map(({ action }) => action);
    return owedIn(this.options, state, possible, this.options.under);
  }

  /** Walks there: the graph keeps no states. */
  stateAt(found: Configurations<unknown>, id: number): S {
    const { from, path } = wayTo(found, id);
    let { state } = initialOf(this.system, from, this.text)!;
    for (const action of path) {
      const step = [...this.system.next(state)].find((each) => each.action === action);
      if (step === undefined) throw notRepeatable(`"${action}" can't happen on the path`);
      state = step.state;
    }
    return state;
  }
}
