import { assert, type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { fingerprintOf } from './state-fingerprint.ts';
import type { Action, Rename, Violation, World } from './world.ts';

const OPTION_NAMES: OptionNames<WorldSystemOptions<unknown, unknown>> = { actions: true, complete: true };

/** An action and the state that it leads to. */
export interface Transition<S> {
  /** Name of the action in counterexamples and replays, such as `deliver prepare to n2`. */
  readonly action: string;
  readonly state: S;
}

/** A system described by its initial states and transitions. States must be immutable. */
export interface TransitionSystem<S> {
  /** Returns the initial states. Duplicates are allowed. */
  initial(): Iterable<S>;
  /** Returns all transitions from a state, in a fixed order. Transitions that change nothing may be omitted. */
  next(state: S): Iterable<Transition<S>>;
  /**
   * Recomputes the successor for an action of `next`. If it is defined, the search does not keep all queued states in
   * memory.
   */
  again?(state: S, action: string): S;
  /**
   * Returns a string that is equal only for equal states. It is required if a state contains a function, a private or
   * non-enumerable field, or a built-in object such as a `Date`.
   *
   * @defaultValue a text of the state's data, like {@link textOf}
   */
  fingerprint?(state: S): string;
  /** Returns a violation of the system's built-in invariants, or null. */
  violation?(state: S): Violation | null;
  /** Returns how often each coverage assertion was hit on the path to this state. */
  sometimes?(state: S): Readonly<Record<string, number>>;
}

/** Options of {@link worldSystem}. Both functions must depend only on their arguments. */
export interface WorldSystemOptions<W, A> {
  /**
   * Returns the actions to explore. Use it to prune or add actions.
   *
   * @defaultValue `world.enabled()`
   */
  readonly actions?: (world: W) => Iterable<A>;
  /**
   * Runs after each action as part of the same transition. Use it to reduce states, for example by restarting a crashed
   * node immediately or dropping obsolete frames. Whether a frame is obsolete depends on the protocol being correct, so
   * keep all frames when you check a mutant.
   *
   * @defaultValue none
   */
  readonly complete?: (world: W, action: A) => void;
}

/**
 * Wraps a simulated cluster as a transition system whose states are its forks.
 *
 * @example
 * ```ts
 * import { explore, type World, worldSystem } from '@dsys/check';
 *
 * declare const world: World;
 * console.log(explore(worldSystem(world)).violation);
 * ```
 */
export function worldSystem<W extends World<A>, A extends Action>(
  world: W,
  options: WorldSystemOptions<W, A> = {},
): TransitionSystem<W> {
  const { actions = (state: W) => state.enabled() as readonly A[], complete } = resolveOptions(
    'worldSystem',
    options,
    OPTION_NAMES,
  );
  if (typeof world?.fork !== 'function') throw wrongType('world', 'a `World` with a `fork` method', world);

  const step = (state: W, action: A): W => {
    const after = state.fork();
    after.perform(action);
    complete?.(after, action);
    return after;
  };

  return {
    initial: () => [world.fork()],
    *next(state) {
      for (const action of actions(state)) yield { action: action.id, state: step(state, action) };
    },
    again(state, id) {
      const action = [...actions(state)].find((each) => each.id === id);
      assert(action !== undefined, 'an action that was enabled in a state is enabled when the state is recomputed');
      return step(state, action);
    },
    fingerprint: (state) => state.fingerprint(),
    violation: (state) => state.violation(),
    sometimes: (state) => state.sometimes(),
  };
}

/**
 * Returns a `symmetry` function that picks the smallest fingerprint under the given node renamings. This is sound only
 * if the system treats the renamed nodes identically.
 *
 * @example
 * ```ts
 * import { canonicalUnder } from '@dsys/check';
 *
 * const swap = (id: string) => (id === 'n1' ? 'n2' : id === 'n2' ? 'n1' : id);
 * const symmetry = canonicalUnder([(id) => id, swap]);
 * ```
 */
export const canonicalUnder =
  (renames: readonly Rename[]) =>
  (world: World): string =>
    least(renames.map((rename) => world.fingerprint(rename)));

/**
 * Like {@link canonicalUnder}, for plain states. `variants` returns all states that are equivalent to a state,
 * including itself.
 *
 * @example
 * ```ts
 * import { leastOf, permutations } from '@dsys/check';
 *
 * const symmetry = leastOf((votes: number[]) => permutations(votes));
 * console.log(symmetry([2, 1])); // → [1,2]
 * ```
 */
export const leastOf =
  <S>(variants: (state: S) => Iterable<S>) =>
  (state: S): string =>
    least([...variants(state)].map(fingerprintOf));

/**
 * Returns all n! permutations of the items.
 *
 * @example
 * ```ts
 * import { permutations } from '@dsys/check';
 *
 * console.log(permutations(['a', 'b', 'c']).length); // → 6
 * ```
 */
export function permutations<T>(items: readonly T[]): T[][] {
  if (!Array.isArray(items)) throw wrongType('items', 'an array', items);
  if (items.length <= 1) return [[...items]];
  return items.flatMap((item, i) =>
    permutations([...items.slice(0, i), ...items.slice(i + 1)]).map((rest) => [item, ...rest]),
  );
}

function least(texts: readonly string[]): string {
  let found = texts[0] ?? '';
  for (const text of texts) if (text < found) found = text;
  return found;
}
