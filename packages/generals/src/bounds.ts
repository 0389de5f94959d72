/**
 * The number of nodes needed for consensus with t faults: Dwork, Lynch and Stockmeyer, *Consensus in the Presence of
 * Partial Synchrony* (1988), Table I.
 */
import { integerWithin, type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { hexagonAttack } from './adversary/hexagon-attack.ts';
import { type PhaseKingState, phaseKing } from './synchronous/phase-king.ts';
import type { Rounds } from './synchronous/rounds.ts';
import { type Execution, run } from './synchronous/run.ts';
import { signedMessages } from './synchronous/signed-messages.ts';

const OPTION_NAMES: OptionNames<BoundsOptions> = { model: true, fault: true, faults: true };

/** A timing model. Under partial synchrony, bounds exist but are unknown or hold only eventually. */
export type Model =
  | 'synchronous'
  | 'asynchronous'
  /** Communication is partially synchronous, and nodes are synchronous. */
  | 'partially-synchronous-messages'
  /** Communication and nodes are both partially synchronous. */
  | 'partially-synchronous'
  /** Nodes are partially synchronous, and communication is synchronous. */
  | 'partially-synchronous-nodes';

/**
 * A fault model: crashes, omitted messages, Byzantine faults with unforgeable signatures, or unrestricted Byzantine
 * faults.
 */
export type Fault = 'fail-stop' | 'omission' | 'signed-byzantine' | 'byzantine';

/** Options of {@link bounds}. */
export interface BoundsOptions {
  /** The timing model. */
  readonly model: Model;
  /** The fault model. */
  readonly fault: Fault;
  /**
   * Number of faulty nodes (the paper's t), from 1 to 10.
   *
   * @defaultValue 1
   */
  readonly faults?: number;
}

/** The result of {@link bounds}. */
export interface Bounds {
  /** The paper's formula, such as `3t + 1`, or `none` if no deterministic protocol exists. */
  readonly formula: string;
  /** A sufficient number of nodes, or null if there is none. */
  readonly enough: number | null;
  /** The necessary number of nodes. It is lower than `enough` in the one case that the paper leaves open. */
  readonly needed: number | null;
  /**
   * Runs a protocol with `enough` nodes against colluding traitors. With signatures it uses t + 2 nodes, so that two
   * are loyal. Null except for synchronous Byzantine faults.
   */
  readonly works: (() => Execution<unknown>) | null;
  /** Runs a successful attack with one node fewer. Null except for synchronous Byzantine faults without signatures. */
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

/**
 * Looks up how many nodes consensus needs in a timing and fault model.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import { bounds } from '@dsys/generals';
 *
 * console.log(bounds({ model: 'synchronous', fault: 'byzantine', faults: 2 }).enough); // → 7
 * ```
 */
export function bounds(options: BoundsOptions): Bounds {
  const {
    model,
    fault,
    faults: t = 1,
  } = resolveOptions('bounds', options, OPTION_NAMES, { suggestions: { traitors: 'faults' } });
  if (!Object.hasOwn(TABLE, fault)) throw wrongType('fault', `one of ${Object.keys(TABLE).join(', ')}`, fault);

  const cells = TABLE[fault];
  if (!Object.hasOwn(cells, model)) throw wrongType('model', `one of ${Object.keys(cells).join(', ')}`, model);

  integerWithin('faults', t, 1, 10);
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
    // The hardest case: the loyal king comes last, and the inputs are split.
    const traitors = Array.from({ length: t }, (_, i) => i);
    const input = Array.from({ length: nodes }, (_, i): 0 | 1 => (i % 2 === 0 ? 0 : 1));
    return {
      works: () => run(protocol, { nodes, input, traitors, strategy: 'colluding' }),
      fails: () => hexagonAttack(protocol, { nodes: nodes - 1, traitors: t })[0]!.execution,
    };
  },
  'signed-byzantine': (t) => ({
    // Agreement is trivial with fewer than two loyal nodes.
    works: () =>
      run(signedMessages({ traitors: t }), {
        ...{ nodes: t + 2, input: 'attack' },
        traitors: Array.from({ length: t }, (_, i) => i),
        strategy: 'colluding',
      }),
    fails: null,
  }),
};
