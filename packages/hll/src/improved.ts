/**
 * Ertl's improved estimator. It is one formula for every count, without tables of measured bias and without a switch
 * between estimators, so its error has no bump.
 *
 * Flajolet's raw estimate α m² / Σ 2^−register is right as long as no register is still 0 and none is full. Ertl
 * replaces the terms of these two kinds by estimates, as if ranks continued below 1 and beyond q + 1 at the rate that
 * the numbers of such registers suggest: σ for the zeros, τ for the full ones.
 *
 * Source: O. Ertl, New cardinality estimation algorithms for HyperLogLog sketches, 2017 (arXiv:1702.01284), Algorithm
 * 6. The division by 1 + (3 ln 2 − 1) / m removes the bias of a mean of 1 / sum, as in hash4j: 0.03 % at p = 12.
 */
import { outOfRange } from './errors.js';

/** Standard error of the improved estimator times √m, for counts well above m; below it is smaller. √(3 ln 2 − 1). */
export const IMPROVED_ERROR = 1.03896;
/** Standard error of the martingale times √m: √ln 2 (Ting 2014). */
export const MARTINGALE_ERROR = 0.83255;

/**
 * The estimate from a histogram of register values. `q` is one below the highest rank there can be: `counts[q + 1]`
 * registers are full. Infinity when all are.
 */
export function improvedEstimate(counts: ArrayLike<number>, precision: number, q: number): number {
  const m = 2 ** precision;
  let sum = m * tau(1 - counts[q + 1]! / m);
  for (let k = q; k >= 1; k--) sum = 0.5 * (sum + counts[k]!);
  sum += m * sigma(counts[0]! / m);
  return (m * m) / (2 * Math.LN2 * sum) / (1 + (3 * Math.LN2 - 1) / m);
}

/** x + Σ x^(2^k) 2^(k−1): Ertl 2017, equation 13. */
function sigma(x: number): number {
  if (x === 1) return Infinity;
  let sum = x;
  let power = x;
  let before = -1;
  for (let weight = 1; sum !== before; weight += weight) {
    power *= power;
    before = sum;
    sum += power * weight;
  }
  return sum;
}

/** (1 − x − Σ (1 − x^(2^−k))² 2^−k) / 3: Ertl 2017, equation 14. */
function tau(x: number): number {
  if (x === 0 || x === 1) return 0;
  let sum = 1 - x;
  let root = x;
  let before = -1;
  for (let weight = 0.5; sum !== before; weight /= 2) {
    root = Math.sqrt(root);
    before = sum;
    sum -= (1 - root) ** 2 * weight;
  }
  return sum / 3;
}

/** An estimate with a confidence interval. */
export interface Bounds {
  /** Lower end of the interval. */
  readonly lower: number;
  /** The estimated cardinality. */
  readonly estimate: number;
  /** Upper end of the interval. */
  readonly upper: number;
}

/**
 * The counts n for which this estimate is within `sigmas` standard errors of n: estimate / (1 ± sigmas · error). The
 * lower bound is at least `least`, which is certain. The upper bound is Infinity when sigmas · error reaches 1.
 */
export function boundsAround(estimate: number, error: number, sigmas: number, least: number): Bounds {
  if (!(typeof sigmas === 'number' && sigmas >= 0)) throw outOfRange('sigmas', '0 or more', sigmas);
  // An exact count has no width, even for infinitely many sigmas.
  const width = error === 0 ? 0 : sigmas * error;
  return {
    lower: Math.min(estimate, Math.max(least, estimate / (1 + width))),
    estimate,
    upper: width < 1 ? estimate / (1 - width) : Infinity,
  };
}
