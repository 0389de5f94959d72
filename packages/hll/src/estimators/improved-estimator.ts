/**
 * Ertl's improved estimator. A single formula covers all cardinalities, so it needs no empirical bias tables and has no
 * error spike from switching between estimators.
 *
 * Flajolet's raw estimate, α m² / Σ 2^−register, is accurate only if no register is zero or saturated. Ertl replaces
 * the terms for those registers with corrections, σ for zero registers and τ for saturated ones. The corrections use
 * the number of such registers to extrapolate the rank distribution below 1 and above q + 1.
 *
 * Source: O. Ertl, New cardinality estimation algorithms for HyperLogLog sketches, 2017 (arXiv:1702.01284), Algorithm
 * 6. As in hash4j, dividing by 1 + (3 ln 2 − 1) / m removes the first-order bias, which is 0.03 % at p = 12.
 */
import { outOfRange } from '../errors.ts';

/**
 * The improved estimator's relative standard error multiplied by √m, which equals √(3 ln 2 − 1). It applies to
 * cardinalities well above m; the error is lower for smaller ones.
 */
export const IMPROVED_ERROR = 1.03896;
/** The martingale estimator's relative standard error multiplied by √m, which equals √ln 2 (Ting 2014). */
export const MARTINGALE_ERROR = 0.83255;

/**
 * Estimates the cardinality from a histogram of register values. The maximum rank is `q + 1`, so `counts[q + 1]` is the
 * number of saturated registers. Returns Infinity if all registers are saturated.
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
 * Returns the confidence interval estimate / (1 ± sigmas · error). The lower bound is raised to `least`, a known
 * minimum of the cardinality. The upper bound is Infinity if sigmas · error is 1 or more.
 */
export function boundsAround(estimate: number, error: number, sigmas: number, least: number): Bounds {
  if (!(typeof sigmas === 'number' && sigmas >= 0)) throw outOfRange('sigmas', '0 or more', sigmas);
  // The interval of an exact count has zero width, even if `sigmas` is Infinity.
  const width = error === 0 ? 0 : sigmas * error;
  return {
    lower: Math.min(estimate, Math.max(least, estimate / (1 + width))),
    estimate,
    upper: width < 1 ? estimate / (1 - width) : Infinity,
  };
}
