/**
 * Estimates the intersection of two sketches. Inclusion-exclusion, |A| + |B| − |A ∪ B|, combines three estimates whose
 * errors grow with the sets, and can be negative if the overlap is small. This module applies maximum likelihood to
 * pairs of registers instead. In its model, items that are only in A, only in B, and in both arrive at rates a, b and
 * x. The error is two to three times smaller for sets of similar size with a small overlap.
 *
 * With z = 2^−k, the probability of a pair of register values is:
 *
 *     A at k < B at l     ( 1 − e^−(a+x)z ) e^−(a+x)z  ·  ( 1 − e^−b z' ) e^−b z'          z' = 2^−l
 *     A = B = k           e^−(a+b+x)z · h,   h = (1 − e^−(a+x)z)(1 − e^−(b+x)z) + e^−(a+b+x)z (1 − e^−xz)
 *
 * The first case is a product because no shared item can have a rank above k, so B's value l must come from an item
 * that is only in B.
 *
 * Source: O. Ertl 2017 (arXiv:1702.01284), §"Joint cardinality estimation". Unlike the paper, this implementation uses
 * Fisher scoring, because the inverse of the information matrix also provides the standard errors.
 */
import { refuseExtraArguments } from '@dsys/codec';
import { checkDialect, type HasDialect, HllError, wrongType } from '../errors.ts';
import { tokenOf } from '../hyperloglog/rank.ts';
import { MAX_PRECISION, sortedTokens } from '../hyperloglog/sparse.ts';
import type { Parts } from '../hyperloglog/state.ts';
import { type Cell, type Fit, fit } from './fisher-scoring.ts';
import { improvedEstimate } from './improved-estimator.ts';

/** A sketch that supports intersection estimates. Every HyperLogLog class in this package implements it. */
export interface Joinable extends HasDialect {
  /** Base-2 logarithm of the number of registers. */
  readonly precision: number;
  /** Highest value of a register. */
  readonly maxRank: number;
  /** Returns the registers, one byte each. */
  registers(): Uint8Array;
  /** Returns a copy reduced to the given precision. */
  fold(precision: number): Joinable;
  /** @internal */
  readonly parts?: Parts;
}

/** A sketch, such as `UltraLogLog`, that is converted to a HyperLogLog before it is compared. */
export interface JoinableAsHyperLogLog extends HasDialect {
  /** Base-2 logarithm of the number of registers. */
  readonly precision: number;
  /** Makes a copy with a lower precision. */
  fold(precision: number): JoinableAsHyperLogLog;
  /** Converts the sketch to a HyperLogLog that represents the same items. */
  toHyperLogLog(): Joinable;
}

/** An estimate with its standard error. */
export interface Estimated {
  /** The estimated count or ratio. */
  readonly estimate: number;
  /** The absolute standard error, in the same unit as `estimate`. */
  readonly error: number;
}

/** The estimated differences, intersection, union and Jaccard similarity of two sets. */
export interface Joint {
  /** Number of items only in the first set. */
  readonly onlyA: Estimated;
  /** Number of items only in the second set. */
  readonly onlyB: Estimated;
  /** Number of items in both sets. */
  readonly both: Estimated;
  /** Number of items in either set. */
  readonly union: Estimated;
  /** |A ∩ B| / |A ∪ B|, 0..1; 0 for two empty sets. */
  readonly jaccard: Estimated;
}

/**
 * Estimates the number of items that are in both sets. See {@link joint} for details.
 *
 * @example
 * ```ts
 * import { HyperLogLog, intersection } from '@dsys/hll';
 *
 * const monday = HyperLogLog.create();
 * const tuesday = HyperLogLog.create();
 * for (let id = 0; id < 30_000; id++) monday.add(id);
 * for (let id = 20_000; id < 40_000; id++) tuesday.add(id); // 10,000 came on both days.
 * const { estimate, error } = intersection(monday, tuesday);
 * console.log(Math.round(estimate), Math.round(error)); // → 10117 161
 * ```
 */
export function intersection(a: Joinable | JoinableAsHyperLogLog, b: Joinable | JoinableAsHyperLogLog): Estimated {
  refuseExtraArguments('intersection', arguments, 2, 'It compares exactly two sketches.');
  return joint(a, b).both;
}

/**
 * Estimates the Jaccard similarity |A ∩ B| / |A ∪ B|, from 0 to 1. See {@link joint} for details.
 *
 * @example
 * ```ts
 * import { HyperLogLog, jaccard } from '@dsys/hll';
 *
 * const monday = HyperLogLog.create();
 * const tuesday = HyperLogLog.create();
 * for (let id = 0; id < 30_000; id++) monday.add(id);
 * for (let id = 20_000; id < 40_000; id++) tuesday.add(id); // 10,000 came on both days.
 * const { estimate, error } = jaccard(monday, tuesday);
 * console.log(estimate.toFixed(3), error.toFixed(3)); // → 0.252 0.004
 * ```
 */
export function jaccard(a: Joinable | JoinableAsHyperLogLog, b: Joinable | JoinableAsHyperLogLog): Estimated {
  refuseExtraArguments('jaccard', arguments, 2, 'It compares exactly two sketches.');
  return joint(a, b).jaccard;
}

/**
 * Estimates the intersection, union and differences of two sets by maximum likelihood. The result is exact for two
 * exact sketches, and nearly exact for sparse ones. For dense sketches it takes O(m), a few milliseconds. Sketches are
 * compared at the lower precision, and an `UltraLogLog` is converted to a HyperLogLog first.
 *
 * @throws HllError if the sketches have different dialects.
 * @throws TypeError if an argument is not a sketch.
 * @example
 * ```ts
 * import { HyperLogLog, joint } from '@dsys/hll';
 *
 * const monday = HyperLogLog.create();
 * const tuesday = HyperLogLog.create();
 * for (let id = 0; id < 30_000; id++) monday.add(id);
 * for (let id = 20_000; id < 40_000; id++) tuesday.add(id); // 10,000 came on both days.
 * const { onlyA, onlyB, both, union } = joint(monday, tuesday);
 * const sizes = [onlyA, onlyB, both, union].map(({ estimate }) => Math.round(estimate));
 * console.log(sizes); // → [ 19904, 10194, 10117, 40215 ]
 * ```
 */
export function joint(a: Joinable | JoinableAsHyperLogLog, b: Joinable | JoinableAsHyperLogLog): Joint {
  refuseExtraArguments('joint', arguments, 2, 'It compares exactly two sketches.');
  return jointOf(joinable(a, 'a'), joinable(b, 'b'));
}

function jointOf(a: Joinable, b: Joinable): Joint {
  checkDialect(a.dialect, b);
  if (a.parts?.hash !== b.parts?.hash) {
    throw new HllError(
      'different-dialects',
      `both sketches must have the same hash option, got ${a.parts?.hash} and ${b.parts?.hash}`,
    );
  }

  const counted = countSmall(a.parts, b.parts);
  if (counted !== null) return described(counted, 1);
  if (a.maxRank + a.precision !== b.maxRank + b.precision && a.maxRank !== b.maxRank) {
    throw new HllError(
      'different-parameters',
      `both sketches must have the same maximum register value, got ${a.maxRank} and ${b.maxRank}`,
    );
  }

  const precision = Math.min(a.precision, b.precision);
  const ofA = a.precision > precision ? a.fold(precision) : a;
  const ofB = b.precision > precision ? b.fold(precision) : b;
  const cells = cellsOf(ofA.registers(), ofB.registers());
  const max = Math.max(ofA.maxRank, ofB.maxRank);
  return described(fit(cells, max, start(cells, precision, max)), 2 ** precision);
}

function joinable(sketch: Joinable | JoinableAsHyperLogLog, name: string): Joinable {
  if (typeof sketch?.fold !== 'function') throw wrongType(name, 'a sketch', sketch);
  if (!('toHyperLogLog' in sketch)) return sketch;
  return (sketch.precision > MAX_PRECISION ? sketch.fold(MAX_PRECISION) : sketch).toHyperLogLog();
}

/** Counts the shared items directly if both sketches are exact or sparse. Otherwise returns null. */
function countSmall(a: Parts | undefined, b: Parts | undefined): Fit | null {
  if (a?.hashes != null && b?.hashes != null) {
    const { lanes, count } = a.hashes;
    let both = 0;
    for (let i = 0; i < 2 * count; i += 2) if (b.hashes.has(lanes[i]!, lanes[i + 1]!)) both++;
    return { rates: [count - both, b.hashes.count - both, both], covariance: null };
  }

  const tokensA = tokensOf(a);
  const tokensB = tokensOf(b);
  if (tokensA === null || tokensB === null) return null;

  let both = 0;
  for (const token of tokensA) if (tokensB.has(token)) both++;

  // The expected number of pairs of different items that share a token by chance.
  const chance = ((tokensA.size - both) * (tokensB.size - both)) / (3 * 2 ** 26);
  const common = Math.max(0, both - chance);
  return {
    rates: [tokensA.size - common, tokensB.size - common, common],
    covariance: [1, 1, -1, 1, 1, -1, -1, -1, 1].map((sign) => sign * chance),
  };
}

function tokensOf(parts: Parts | undefined): Set<number> | null {
  if (parts?.tokens != null) return new Set(sortedTokens(parts.tokens));
  if (parts?.hashes == null) return null;
  const { lanes, count } = parts.hashes;
  return new Set(Array.from({ length: count }, (_, i) => tokenOf(lanes[2 * i]!, lanes[2 * i + 1]!)));
}

/** Counts how often each pair of register values occurs. */
function cellsOf(a: Uint8Array, b: Uint8Array): Cell[] {
  const counts = new Map<number, number>();
  for (let i = 0; i < a.length; i++) {
    const pair = a[i]! * 256 + b[i]!;
    counts.set(pair, (counts.get(pair) ?? 0) + 1);
  }
  return [...counts].map(([pair, count]) => ({ k: pair >>> 8, l: pair & 255, count }));
}

/** Computes initial rates for the solver by inclusion-exclusion, clamped to positive values. */
function start(cells: readonly Cell[], precision: number, max: number): [number, number, number] {
  const estimate = (of: (cell: Cell) => number): number => {
    const counts = new Float64Array(max + 1);
    for (const cell of cells) counts[of(cell)]! += cell.count;
    return Math.min(improvedEstimate(counts, precision, max - 1) / 2 ** precision, 2 ** max);
  };

  const countA = estimate(({ k }) => k);
  const countB = estimate(({ l }) => l);
  const union = estimate(({ k, l }) => Math.max(k, l));
  const least = 0.01 * Math.max(Math.min(countA, countB), 1e-6);
  const both = Math.max(countA + countB - union, least);
  return [Math.max(countA - both, least), Math.max(countB - both, least), both];
}

/** Converts per-register rates and their covariance to item counts with standard errors. */
function described({ rates: [a, b, x], covariance: c }: Fit, m: number): Joint {
  const variance = (da: number, db: number, dx: number): number => {
    if (c === null) return 0;
    const d = [da, db, dx];
    let sum = 0;
    for (let i = 0; i < 3; i++) for (let j = 0; j < 3; j++) sum += d[i]! * c[3 * i + j]! * d[j]!;
    return Math.max(0, sum);
  };

  const of = (rate: number, da: number, db: number, dx: number): Estimated => ({
    estimate: rate * m,
    error: Math.sqrt(variance(da, db, dx)) * m,
  });

  const union = a + b + x;
  const slope = union === 0 ? 0 : -x / union ** 2;
  return {
    onlyA: of(a, 1, 0, 0),
    onlyB: of(b, 0, 1, 0),
    both: of(x, 0, 0, 1),
    union: of(union, 1, 1, 1),
    jaccard: {
      estimate: union === 0 ? 0 : x / union,
      error: union === 0 ? 0 : Math.sqrt(variance(slope, slope, (a + b) / union ** 2)),
    },
  };
}
