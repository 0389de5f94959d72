/**
 * Linearizability (Herlihy and Wing, 1990): there is a sequential order of all operations that explains every result,
 * in which each operation takes effect between its invocation and its response.
 *
 * A history is linearizable if and only if each object's subhistory is (their Theorem 1), so each key is searched
 * separately. The keys are searched round-robin, so that a hard key does not hide a violation on another.
 */
import { type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import { type Contradiction, EXPLAIN_STEPS, explain, type Witness } from './explain.ts';
import { type HistoryEvent, type Operation, operationsOf } from './history.ts';
import { checkModel, type Model } from './model.ts';
import { Search } from './search.ts';
import { orderOfUniqueWrites } from './unique-writes.ts';

const OPTION_NAMES: OptionNames<LinearizableOptions> = { steps: true, explainSteps: true, signal: true };

/** Options of {@link linearizable} and {@link sequentiallyConsistent}. */
export interface LinearizableOptions {
  /**
   * Maximum number of search steps. A step tries one operation in one state.
   *
   * @defaultValue 50,000,000 for `linearizable`; 5,000,000 for `sequentiallyConsistent`
   */
  readonly steps?: number;
  /**
   * Maximum number of steps spent minimizing the witness. With 0, the witness contains all operations of the key.
   * Minimization stops earlier if its steps are expensive, so this also bounds its time. If it reaches the limit, it may
   * take another quarter of these steps to truncate the history and remove its reads.
   *
   * @defaultValue 2,000,000
   */
  readonly explainSteps?: number;
  /** Stops the search with the verdict `unknown`. */
  readonly signal?: AbortSignal;
}

/** The result of {@link linearizable}. */
export type Verdict =
  /** `order` contains a linearization for each key. */
  | { readonly verdict: 'ok'; readonly steps: number; readonly order: ReadonlyMap<string, readonly Operation[]> }
  | { readonly verdict: 'illegal'; readonly steps: number; readonly witness: Witness }
  /** The step limit was reached, or the search was aborted. */
  | { readonly verdict: 'unknown'; readonly steps: number; readonly undecided: readonly string[] };

/**
 * Checks whether a history is linearizable with respect to a model.
 *
 * @throws HistoryError if the history is malformed.
 * @throws ModelError if the model throws, or its `step` returns `false` or nothing instead of a state.
 * @example
 * ```ts
 * import { type HistoryEvent, linearizable, register } from '@dsys/check';
 *
 * const history: HistoryEvent[] = [
 *   { process: 1, type: 'invoke', f: 'read' },
 *   { process: 1, type: 'ok', f: 'read', value: 3 }, // No client wrote 3.
 * ];
 * console.log(linearizable(history, register).verdict); // → illegal
 * ```
 */
export function linearizable<S>(
  history: readonly HistoryEvent[],
  model: Model<S>,
  options: LinearizableOptions = {},
): Verdict {
  const {
    steps = 50_000_000,
    explainSteps,
    signal,
  } = resolveOptions('linearizable', options, OPTION_NAMES, { suggestions: { timeoutMs: 'signal' } });
  const search = new LinearizabilitySearch(history, model, { explainSteps });

  while (signal?.aborted !== true) {
    const verdict = search.run(Math.min(SLICE, steps - search.steps));
    if (verdict !== null) return verdict;
    if (search.steps >= steps) break;
  }
  return { verdict: 'unknown', steps: search.steps, undecided: search.undecided };
}

const SLICE = 100_000;

/** One key's subhistory. To save memory, its search is created on first use and released when it succeeds. */
interface Part<S> {
  readonly key: string;
  readonly operations: readonly Operation[];
  search: Search<S> | null;
}

/**
 * An incremental version of {@link linearizable}, for callers that must not block.
 *
 * @example
 * ```ts
 * import { type HistoryEvent, LinearizabilitySearch, register } from '@dsys/check';
 *
 * declare const history: HistoryEvent[];
 * const search = new LinearizabilitySearch(history, register);
 * let result = search.run(100_000);
 * while (result === null) result = search.run(100_000);
 * ```
 */
export class LinearizabilitySearch<S> {
  private readonly model: Model<S>;
  /** Keys that are undecided, or were decided in the current round. */
  private parts: Part<S>[] = [];
  /** Index of the next key. It persists across calls to `run`. */
  private at = 0;
  private readonly order = new Map<string, readonly Operation[]>();
  private turn = 256;
  private spent = 0;
  private readonly explainSteps: number;
  private contradiction: Contradiction | null = null;

  constructor(
    history: readonly HistoryEvent[],
    model: Model<S>,
    options: {
      /**
       * Maximum number of steps for minimizing a counterexample. 0 disables minimization.
       *
       * @defaultValue 2,000,000
       */
      readonly explainSteps?: number | undefined;
    } = {},
  ) {
    const { explainSteps = EXPLAIN_STEPS } = resolveOptions('LinearizabilitySearch', options, { explainSteps: true });
    checkModel(model);
    this.model = model;
    this.explainSteps = checkedSteps(explainSteps);

    const byKey = Map.groupBy(operationsOf(history), ({ key }) => key);
    for (const [key, operations] of byKey) this.parts.push({ key, operations, search: null });
  }

  /** Steps so far. */
  get steps(): number {
    return this.spent;
  }

  /** The keys that have no verdict yet. */
  get undecided(): string[] {
    return this.parts.map(({ key }) => key).filter((key) => !this.order.has(key));
  }

  /** Minimizes the witness in about this many steps. Call it only after the verdict `illegal`. */
  explain(steps: number): Witness {
    if (this.contradiction === null) {
      throw new TypeError('explain() requires the verdict "illegal", but the search has found no violation');
    }
    return explain(this.model, this.contradiction, checkedSteps(steps));
  }

  /** Searches for about this many steps. Returns null if there is no verdict yet. */
  run(steps: number): Verdict | null {
    if (!(steps >= 1)) throw outOfRange('steps', '1 or more', steps);

    const stopAt = this.spent + Number(steps);
    for (;;) {
      if (this.at === this.parts.length) {
        // The round is complete. Double the steps per key, so that hard keys need few rounds.
        this.parts = this.parts.filter(({ key }) => !this.order.has(key));
        if (this.parts.length === 0) return { verdict: 'ok', steps: this.spent, order: this.order };
        this.at = 0;
        this.turn *= 2;
      }

      const allowed = Math.min(this.turn, stopAt - this.spent);
      if (allowed <= 0) return null;

      const part = this.parts[this.at++]!;
      const { key, operations } = part;
      if (part.search === null) {
        const sorted = orderOfUniqueWrites(this.model, operations);
        if (sorted !== null) {
          this.spent += operations.length;
          if ('contradiction' in sorted) {
            return this.illegal({ key, operations: sorted.contradiction, blockedAt: lastAnswer(sorted.contradiction) });
          }
          this.order.set(key, sorted.order);
          continue;
        }
      }

      const search = (part.search ??= new Search(this.model, operations));
      const before = search.steps;
      const found = search.run(allowed);
      this.spent += search.steps - before;
      if (found === false) {
        return this.illegal({ key, operations, blockedAt: search.blockedAt(), deadEnd: search.deadEnd() });
      }

      if (found) {
        this.order.set(key, search.order());
        part.search = null;
      }
    }
  }

  private illegal(contradiction: Contradiction): Verdict {
    this.contradiction = contradiction;
    return { verdict: 'illegal', steps: this.spent, witness: this.explain(this.explainSteps) };
  }
}

const lastAnswer = (operations: readonly Operation[]): number =>
  Math.max(...operations.map(({ end }) => end).filter((end) => end !== Number.POSITIVE_INFINITY));

function checkedSteps(steps: number): number {
  if (!(steps >= 0)) throw outOfRange('explainSteps', '0 or more', steps);
  return Number(steps);
}
