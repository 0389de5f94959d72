/**
 * Is there one order of all operations, in which each takes effect between its call and its answer, and each has the
 * result that it would have if they came one after the other? Herlihy and Wing, *Linearizability* (1990).
 *
 * Objects are independent (their Theorem 1: a history is linearizable if and only if each object's part of it is), so each
 * key is searched alone. The keys take turns, a slice of steps each: a key that is hard to decide doesn't keep another
 * from showing its contradiction.
 */
import { type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import { type Contradiction, EXPLAIN_STEPS, explain, type Witness } from './explain.js';
import { type HistoryEvent, type Operation, operationsOf } from './history.js';
import { checkModel, type Model } from './model.js';
import { Search } from './search.js';
import { orderOfUniqueWrites } from './unique-writes.js';

const OPTION_NAMES: OptionNames<LinearizableOptions> = { steps: true, explainSteps: true, signal: true };

/** Limits of a search. */
export interface LinearizableOptions {
  /** Most steps in all, each one operation tried in one state. Default 50 million. */
  readonly steps?: number;
  /**
   * Most steps that are spent on explaining a contradiction in few operations, once it is found. Default 2 million; with 0 the
   * witness has all operations of the key.
   */
  readonly explainSteps?: number;
  /** Looked at between slices. */
  readonly signal?: AbortSignal;
}

/** The verdict on a history. */
export type Verdict =
  /** `order` has one order for each key that explains everything. */
  | { readonly verdict: 'ok'; readonly steps: number; readonly order: ReadonlyMap<string, readonly Operation[]> }
  | { readonly verdict: 'illegal'; readonly steps: number; readonly witness: Witness }
  /** The limit was reached, or the signal fired. */
  | { readonly verdict: 'unknown'; readonly steps: number; readonly undecided: readonly string[] };

/** Decides a history against a model. Throws `HistoryError` and `ModelError`. */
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

/** One object's share of the history. Its search is there from its first turn until it is explained: it takes memory. */
interface Part<S> {
  readonly key: string;
  readonly operations: readonly Operation[];
  search: Search<S> | null;
}

/** The same, in slices, for whoever has other things to do meanwhile. */
export class LinearizabilitySearch<S> {
  private readonly model: Model<S>;
  /** Keys that are undecided, or have been explained in this round. */
  private parts: Part<S>[] = [];
  /** Whose turn it is, also when a slice ends in the middle of a round. */
  private at = 0;
  private readonly order = new Map<string, readonly Operation[]>();
  private turn = 256;
  private spent = 0;
  private readonly explainSteps: number;
  private contradiction: Contradiction | null = null;

  constructor(
    history: readonly HistoryEvent[],
    model: Model<S>,
    options: { readonly explainSteps?: number | undefined } = {},
  ) {
    const { explainSteps = EXPLAIN_STEPS } = resolveOptions('LinearizabilitySearch', options, { explainSteps: true });
    checkModel(model);
    this.model = model;
    this.explainSteps = checkedSteps(explainSteps);
    const byKey = new Map<string, Operation[]>();
    for (const operation of operationsOf(history)) {
      const part = byKey.get(operation.key);
      if (part === undefined) byKey.set(operation.key, [operation]);
      else part.push(operation);
    }
    for (const [key, operations] of byKey) this.parts.push({ key, operations, search: null });
  }

  /** Steps so far. */
  get steps(): number {
    return this.spent;
  }

  /** Keys that are neither explained nor contradicted yet. */
  get undecided(): string[] {
    return this.parts.map(({ key }) => key).filter((key) => !this.order.has(key));
  }

  /** After the verdict `illegal`: the contradiction in as few operations as are found in about so many steps. */
  explain(steps: number): Witness {
    if (this.contradiction === null) throw new TypeError('nothing is contradicted: there is nothing to explain');
    return explain(this.model, this.contradiction, checkedSteps(steps));
  }

  /** Goes on for about so many steps. Null when nothing is decided yet. */
  run(steps: number): Verdict | null {
    if (!(steps >= 1)) throw outOfRange('steps', '1 or more', steps);
    const stopAt = this.spent + steps;
    for (;;) {
      if (this.at === this.parts.length) {
        // Each key had its turn; then turns get longer, so that a few hard keys aren't visited for ever.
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
          if ('contradiction' in sorted)
            return this.illegal(key, sorted.contradiction, lastAnswer(sorted.contradiction));
          this.order.set(key, sorted.order);
          continue;
        }
      }
      const search = (part.search ??= new Search(this.model, operations));
      const before = search.steps;
      const found = search.run(allowed);
      this.spent += search.steps - before;
      if (found === false) return this.illegal(key, operations, search.blockedAt());
      if (found) {
        this.order.set(key, search.order());
        part.search = null;
      }
    }
  }

  private illegal(key: string, operations: readonly Operation[], blockedAt: number): Verdict {
    this.contradiction = { key, operations, blockedAt };
    return { verdict: 'illegal', steps: this.spent, witness: this.explain(this.explainSteps) };
  }
}

const lastAnswer = (operations: readonly Operation[]): number =>
  Math.max(...operations.map(({ end }) => end).filter((end) => end !== Number.POSITIVE_INFINITY));

function checkedSteps(steps: number): number {
  if (!(steps >= 0)) throw outOfRange('explainSteps', '0 or more', steps);
  return steps;
}
