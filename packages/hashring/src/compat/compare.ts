import { xxh64Lanes } from '@dsys/hash';
import type { Flow } from '../analysis/plan.ts';
import { outOfRange, resolveStructureOptions, wrongType } from '../errors.ts';
import { idOf, type RingNode } from '../node.ts';
import type { Placement } from '../placement.ts';
import type { Key, RingDialect } from '../ring/dialect.ts';
import { CIRCLE } from '../ring/points.ts';
import { Ring } from '../ring/ring.ts';
import { summarize } from './comparison-labels.ts';
import { type Difference, differencesOf, keyHashOf } from './differences.ts';

/**
 * A placement to compare: a dialect, or a function that builds a strategy, such as `(nodes) => EnvoyMaglev.of(nodes)`.
 */
export type Preset = RingDialect | (<N extends RingNode>(nodes: readonly N[]) => Placement<N>);

/** Options for {@link compare}. */
export interface CompareOptions {
  /**
   * The keys to compare.
   *
   * @defaultValue The whole key space.
   */
  readonly keys?: readonly Key[] | undefined;
  /**
   * Number of keys to sample if `keys` is omitted and an exact comparison is not possible.
   *
   * @defaultValue 100,000
   */
  readonly sampleSize?: number | undefined;
}

/** How two presets place keys on the same nodes. */
export interface Comparison {
  /** Share of the keys that the two presets send to different nodes, 0..1. */
  readonly moved: number;
  /**
   * How `moved` was determined. `exact`: both presets use the same key hash, so their ranges were compared. `sampled`:
   * pseudorandom keys were compared. `keys`: the given keys were compared.
   */
  readonly method: 'exact' | 'sampled' | 'keys';
  /** Half-width of the 95 % confidence interval of `moved`; 0 unless `method` is `sampled`. */
  readonly error: number;
  /** Number of keys compared; 0 if `method` is `exact`. */
  readonly sampleSize: number;
  /**
   * Fraction of keys that would move between each pair of nodes when switching from the first preset to the second,
   * largest first.
   */
  readonly flows: readonly Flow[];
  /** The rules in which the two presets differ for these nodes. The first has the largest effect. */
  readonly differences: readonly Difference[];
  /** A human-readable summary. */
  readonly sentence: string;
}

/**
 * Measures the fraction of keys that two presets assign to different nodes, and reports why. Use it to choose a dialect
 * that matches your deployed clients, or to see how many keys would move if you switched clients.
 *
 * It builds both placements, then makes one pass over their points or performs `sampleSize` lookups. Invalid nodes
 * throw as in `Ring.of`.
 *
 * @example
 * ```ts
 * import { compare, libketama, nginx } from '@dsys/hashring/compat';
 *
 * const { moved } = compare(libketama(), nginx(), ['10.0.0.1:11211', '10.0.0.2:11211']);
 * console.log(moved.toFixed(2)); // → 0.50
 * ```
 */
export function compare<N extends RingNode>(
  a: Preset,
  b: Preset,
  nodes: Iterable<N>,
  options: CompareOptions = {},
): Comparison {
  const { keys, sampleSize = 100_000 } = resolveStructureOptions('compare', options, { keys: true, sampleSize: true });
  if (!(Number.isInteger(sampleSize) && sampleSize >= 1)) {
    throw outOfRange('sampleSize', 'an integer of 1 or more', sampleSize);
  }
  if (typeof nodes?.[Symbol.iterator] !== 'function' || typeof nodes === 'string') {
    throw wrongType('nodes', 'a list of nodes', nodes);
  }

  const list = [...nodes];
  const [ours, theirs] = [placed(a, list), placed(b, list)];
  const rings = ours instanceof Ring && theirs instanceof Ring ? ([ours, theirs] as const) : null;
  const exact = keys === undefined && rings !== null && haveSameKeyHash(rings[0], rings[1]);
  const tried = exact ? 0 : (keys?.length ?? sampleSize);
  const tally = exact ? overlay(rings[0], rings[1]) : new Tally(tried);

  for (let i = 0; i < tried; i++) {
    const key = keys === undefined ? sampleKey(i) : keys[i]!;
    tally.add(idOf(ours.owner(key)), idOf(theirs.owner(key)), 1);
  }

  const method = exact ? 'exact' : keys === undefined ? 'sampled' : 'keys';
  const found: Omit<Comparison, 'sentence'> = {
    moved: tally.moved,
    method,
    error: method === 'sampled' ? sampleError(tally.moved, tried) : 0,
    sampleSize: tried,
    flows: tally.flows(),
    differences: rings !== null ? differencesOf(rings[0], rings[1]) : [strategies(ours, theirs)],
  };
  return { ...found, sentence: summarize(nameOf(ours), nameOf(theirs), found, list.length) };
}

function placed<N extends RingNode>(preset: Preset, nodes: readonly N[]): Placement<N> {
  if (typeof preset !== 'function') return Ring.of(nodes, { dialect: preset });
  const placement = preset([...nodes]);
  if (typeof placement?.owner !== 'function') {
    throw wrongType('a preset', 'a dialect, or a function that returns a placement', preset);
  }
  return placement;
}

const nameOf = (placement: Placement): string =>
  placement instanceof Ring ? placement.dialect.name : placement.capabilities.strategy;

const strategies = (a: Placement, b: Placement): Difference => ({ rule: 'strategy', a: nameOf(a), b: nameOf(b) });

/** Whether a key has the same position on both rings. */
const haveSameKeyHash = (a: Ring, b: Ring): boolean =>
  a.dialect.bits === b.dialect.bits && keyHashOf(a.dialect) === keyHashOf(b.dialect);

/** Compares the ranges of two rings. */
function overlay(a: Ring, b: Ring): Tally {
  const tally = new Tally(CIRCLE);
  const theirs = b.ranges()[Symbol.iterator]();
  let their = theirs.next();
  for (const our of a.ranges()) {
    let start = our.start;
    while (start < our.end && !their.done) {
      const end = Math.min(our.end, their.value.end);
      tally.add(our.id, their.value.id, end - start);
      if (end === their.value.end) their = theirs.next();
      start = end;
    }
  }
  return tally;
}

/**
 * Counts the positions or keys that move between each pair of nodes. It sums integers to avoid accumulating rounding
 * errors.
 */
class Tally {
  readonly #total: number;
  readonly #amounts = new Map<string, Map<string, number>>();
  #moved = 0;

  constructor(total: number) {
    this.#total = total;
  }

  add(from: string, to: string, amount: number): void {
    if (from === to) return;
    this.#moved += amount;
    let row = this.#amounts.get(from);
    if (row === undefined) this.#amounts.set(from, (row = new Map()));
    row.set(to, (row.get(to) ?? 0) + amount);
  }

  get moved(): number {
    return this.#total === 0 ? 0 : this.#moved / this.#total;
  }

  flows(): Flow[] {
    const flows: Flow[] = [];
    for (const [from, row] of this.#amounts) {
      for (const [to, amount] of row) flows.push({ from, to, share: amount / this.#total });
    }
    return flows.sort((x, y) => y.share - x.share);
  }
}

const lanes = /* @__PURE__ */ new Uint32Array(2);

/**
 * Returns sample key i: 16 pseudorandom hexadecimal digits. A weak key hash would distribute sequential keys unevenly.
 */
function sampleKey(i: number): string {
  xxh64Lanes(i, lanes);
  return lanes[1]!.toString(16).padStart(8, '0') + lanes[0]!.toString(16).padStart(8, '0');
}

/**
 * Returns the half-width of the 95 % confidence interval for a proportion measured from n samples. If the proportion is
 * 0 or 1, it uses the rule of three (3 / n).
 */
const sampleError = (share: number, n: number): number =>
  share === 0 || share === 1 ? 3 / n : 1.96 * Math.sqrt((share * (1 - share)) / n);
