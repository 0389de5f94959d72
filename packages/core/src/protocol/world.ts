import type { Rename } from './core.ts';

/**
 * The interface of a system that can be explored. A simulation picks its actions at random, a model checker tries all
 * of them, and an interactive demo lets the user pick.
 */

/** A possible transition. It must be JSON-serializable. */
export interface Action {
  /** A stable ID: the same transition in the same state always has the same ID. */
  readonly id: string;
}

/** An invariant that does not hold. */
export interface Violation {
  /** The invariant's name. */
  readonly invariant: string;
  /** A human-readable description. */
  readonly detail: string;
  /**
   * The invariant and the detail as one sentence, for display. `@dsys/sim` sets it. Like an error's message, it is not
   * enumerable, so copies and saved runs do not have it.
   */
  readonly message?: string;
}

/** A distributed system as a state machine that can be simulated, model-checked or stepped manually. */
export interface World<A extends Action = Action> {
  /** Returns all enabled actions, in a deterministic order. */
  enabled(): readonly A[];
  /** Performs an action. Throws if it is not enabled. */
  perform(action: A): void;
  /**
   * Returns an independent copy. Systems that cannot be copied, such as services written with promises, cannot
   * implement this interface.
   */
  fork(): this;
  /**
   * Returns a string that identifies the state. States with the same fingerprint must have the same future behavior,
   * including the behavior of their invariant monitors.
   */
  fingerprint(rename?: Rename): string;
  /** Returns the first violated invariant, or null. Once set, it never changes. */
  violation(): Violation | null;
  /** Returns the hit counts of the coverage assertions. A passing run in which nothing was committed proves nothing. */
  sometimes(): Readonly<Record<string, number>>;
}
