/**
 * Builds the graph of a system's configurations. A configuration is the combined state of all processes and messages.
 */
import { StateSpace, type TransitionSystem } from '@dsys/check';
import { outOfRange, wrongType } from '@dsys/codec';
import { describeInvariant } from '@dsys/sim';
import { TheoremsError } from '../errors.ts';

/** The limits of a search. */
export interface Limits {
  /**
   * Maximum number of states to visit.
   *
   * @defaultValue 250,000
   */
  readonly maxStates?: number;
  /** Aborts the search with the error code `aborted`. */
  readonly signal?: AbortSignal;
}

/** A configuration graph, numbered in breadth-first order. The initial configurations come first. */
export interface Configurations<N> {
  readonly notes: readonly N[];
  readonly next: readonly (readonly number[])[];
  readonly actions: readonly (readonly string[])[];
  /** The number of initial configurations. */
  readonly initial: number;
  /** Number of expanded configurations. The others were still queued when the limit was reached. */
  readonly visited: number;
  readonly isComplete: boolean;
}

export interface GraphOptions<S, N> extends Limits {
  readonly note: (state: S) => N;
  /** Returns the same string for equivalent states. */
  readonly symmetry?: ((state: S) => string) | undefined;
}

/** Number of states between checks of the signal. */
const SLICE = 1000;

/**
 * Visits all configurations up to the limit. Throws a `TheoremsError` with the code `aborted` or `broken-invariant`.
 */
export function configurationsOf<S, N>(
  system: TransitionSystem<S>,
  graphOptions: GraphOptions<S, N>,
): Configurations<N> {
  const { maxStates, signal } = limitsOf(graphOptions);
  const { note, symmetry } = graphOptions;
  const space = new StateSpace(system, {
    ...{ keepGraph: true, maxStates, note },
    ...(symmetry !== undefined && { symmetry }),
  });
  const initial = space.states;

  while (!space.run(SLICE)) {
    if (signal?.aborted === true) throw new TheoremsError('aborted', `Aborted after ${space.states} states.`);
  }

  const { graph, isComplete, violation } = space.found();
  if (violation !== null) {
    const { invariant, detail, path } = violation;
    throw new TheoremsError(
      'broken-invariant',
      `The invariant "${describeInvariant(invariant)}" is violated after ${path.length} steps: ${detail}`,
    );
  }

  const { states: notes, next, actions } = graph!;
  return { notes, next, actions, initial, visited: space.states - space.waiting, isComplete };
}

/** Applies the defaults. Throws a `TypeError` or `RangeError` that names the invalid option. */
export function limitsOf(options: Limits): Limits & { readonly maxStates: number } {
  const { maxStates = 250_000, signal } = options;
  if (!(Number.isSafeInteger(maxStates) && maxStates >= 1)) {
    throw outOfRange('maxStates', 'a positive integer', maxStates);
  }
  return signal === undefined ? { maxStates } : { maxStates, signal };
}

/** Throws `TypeError` unless the option is a function. */
export function checkFunction(option: string, value: unknown): void {
  if (typeof value !== 'function') throw wrongType(option, 'a function', value);
}

export const tooManyStates = (maxStates: number): TheoremsError =>
  new TheoremsError('too-many-states', `The system has more than ${maxStates} states (option maxStates).`);

/** Returns a shortest trace to a configuration. */
export function traceTo(
  { next, actions, initial }: Pick<Configurations<unknown>, 'next' | 'actions' | 'initial'>,
  to: number,
): Trace {
  if (to < initial) return { from: to, path: [] };

  // Configurations are numbered in discovery order, so the parent of each is the first configuration with a step to it.
  const parents = new Int32Array(to + 1).fill(-1);
  const steps = new Int32Array(to + 1);
  for (let id = 0, known = initial; known <= to; id++) {
    for (const [step, after] of next[id]!.entries()) {
      if (after === known && known <= to) {
        parents[known] = id;
        steps[known++] = step;
      }
    }
  }

  const path: string[] = [];
  let at = to;
  for (; at >= initial; at = parents[at]!) path.push(actions[parents[at]!]![steps[at]!]!);
  return { from: at, path: path.reverse() };
}

/** A run from an initial configuration to another one. */
export interface Trace {
  /** The number of the initial configuration. */
  readonly from: number;
  readonly path: readonly string[];
}
