/**
 * How many nodes it takes to agree in spite of t faulty ones: Dwork, Lynch and Stockmeyer, *Consensus in the Presence of
 * Partial Synchrony* (1988), Table I.
 */
import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { checkInteger } from './checked.js';
import { hexagonAttack } from './hexagon.js';
import { type PhaseKingState, phaseKing } from './phase-king.js';
import type { Rounds } from './rounds.js';
import { type Execution, run } from './run.js';
import { signedMessages } from './signed-messages.js';

const OPTION_NAMES: OptionNames<BoundsOptions> = { model: true, fault: true, faults: true };

/** When messages arrive and nodes work. *Partially*: there are bounds, but they are unknown or hold only from some time on. */
export type Model =
  | 'synchronous'
  | 'asynchronous'
  /** Messages are partially synchronous, nodes synchronous. */
  | 'partially-synchronous-messages'
  /** Both are partially synchronous. */
  | 'partially-synchronous'
  /** Nodes are partially synchronous, messages synchronous. */
  | 'partially-synchronous-nodes';

/** The worst that a faulty node does: stop for ever; lose messages; lie, but not forge signatures; lie. */
export type Fault = 'fail-stop' | 'omission' | 'signed-byzantine' | 'byzantine';

/** The cell of the table that is asked for. */
export interface BoundsOptions {
  readonly model: Model;
  readonly fault: Fault;
  /** The number of faulty nodes, the paper's t: 1..10. Default 1. */
  readonly faults?: number;
}

/** A cell of the table, for a given number of faulty nodes. */
export interface Bounds {
  /** As in the table: `3t + 1`, or `none` where no number is enough for a protocol that must always end. */
  readonly formula: string;
  /** With so many nodes there is a protocol; null for none. */
  readonly enough: number | null;
  /** With fewer there is none. One cell of the table is open, and has a lower number here than in `enough`. */
  readonly needed: number | null;
  /**
   * Runs a protocol with `enough` nodes under colluding traitors; where they can't forge signatures with t + 2, so that two loyal
   * nodes are left to agree. Null outside the synchronous Byzantine cells.
   */
  readonly works: (() => Execution<unknown>) | null;
  /** Runs it with a node less, and an attack that breaks it. Null where fewer nodes are enough too, or nothing was run. */
  readonly fails: (() => Execution<unknown>) | null;
}

type Cell = readonly [formula: string, enough: (t: number) => number, needed?: (t: number) => number] | null;

const ANY: Cell = ['t', (t) => Math.max(2, t)];
const MAJORITY: Cell = ['2t + 1', (t) => 2 * t + 1];
const THIRD: Cell = ['3t + 1', (t) => 3 * t + 1];
const OPEN: Cell = ['2t or 2t + 1', (t) => 2 * t + 1, (t) => 2 * t];

const TABLE: Readonly<Record<Fault, Readonly<Record<Model, Cell>>>> = {
  'fail-stop': row(ANY, MAJORITY, MAJORITY, ANY),
  omission: row(ANY, MAJORITY, MAJORITY, OPEN),
  'signed-byzantine': row(ANY, THIRD, THIRD, MAJORITY),
  byzantine: row(THIRD, THIRD, THIRD, THIRD),
};

function row(synchronous: Cell, messages: Cell, both: Cell, nodes: Cell): Record<Model, Cell> {
  return {
    synchronous,
    asynchronous: null,
    'partially-synchronous-messages': messages,
    'partially-synchronous': both,
    'partially-synchronous-nodes': nodes,
  };
}

/** The cell of the table for this model and fault. Throws `TypeError` or `RangeError`. */
export function bounds(options: BoundsOptions): Bounds {
  const {
    model,
    fault,
    faults: t = 1,
  } = resolveOptions('bounds', options, OPTION_NAMES, { suggestions: { traitors: 'faults' } });
  if (!Object.hasOwn(TABLE, fault)) throw wrongType('fault', `one of ${Object.keys(TABLE).join(', ')}`, fault);
  const cells = TABLE[fault];
  if (!Object.hasOwn(cells, model)) throw wrongType('model', `one of ${Object.keys(cells).join(', ')}`, model);
  checkInteger('faults', t, 1, 10);
  const cell = cells[model];
  if (cell === null) return { formula: 'none', enough: null, needed: null, works: null, fails: null };
  const [formula, enough, needed = enough] = cell;
  const runs = model === 'synchronous' ? RUNS[fault]?.(t) : undefined;
  return { formula, enough: enough(t), needed: needed(t), works: runs?.works ?? null, fails: runs?.fails ?? null };
}

type Runs = Pick<Bounds, 'works' | 'fails'>;

const RUNS: Readonly<Partial<Record<Fault, (t: number) => Runs>>> = {
  byzantine(t) {
    const protocol: Rounds<PhaseKingState<0 | 1>, 0 | 1, 0 | 1> = phaseKing({ traitors: t });
    const nodes = 3 * t + 1;
    // Loyal kings come last, and the others begin with both values: the hardest case.
    const traitors = Array.from({ length: t }, (_, i) => i);
    const input = Array.from({ length: nodes }, (_, i): 0 | 1 => (i % 2 === 0 ? 0 : 1));
    return {
      works: () => run(protocol, { nodes, input, traitors, strategy: 'colluding' }),
      fails: () => hexagonAttack(protocol, { nodes: nodes - 1, traitors: t })[0]!.execution,
    };
  },
  'signed-byzantine': (t) => ({
    // With t nodes, or with one loyal one among them, there is nothing to agree on: two loyal ones make it a question.
    works: () =>
      run(signedMessages({ traitors: t }), {
        ...{ nodes: t + 2, input: 'attack' },
        traitors: Array.from({ length: t }, (_, i) => i),
        strategy: 'colluding',
      }),
    fails: null,
  }),
};
