/** Computes the width and depth of a sketch from its wanted error, and the error from its shape. */
import { outOfRange, wrongType } from './errors.js';

/** Columns and rows. */
export interface Shape {
  /** Number of counters per row: the error is in inverse proportion to it. */
  readonly width: number;
  /** Number of rows. Each further row divides the chance of a larger error. */
  readonly depth: number;
}

/**
 * The formulas for a shape from epsilon and delta. Both satisfy the error bound: by Markov's inequality, a row's error exceeds k times its mean with probability at most 1/k. `paper` uses k = e, which needs the fewest counters.
 *
 *     paper        ⌈e/ε⌉ × ⌈ln 1/δ⌉         Cormode, Muthukrishnan 2005, §3
 *     redisbloom   ⌈2/ε⌉ × ⌈log₂ 1/δ⌉      CMS.INITBYPROB; in 32-bit floats, as in Redis
 */
export type ShapeRule = 'paper' | 'redisbloom';

/** Counter width in bits: 32, up to 4,294,967,295; or 53, up to 2^53 − 1, in 8 bytes. */
export type CounterBits = 32 | 53;

/** Maximum number of rows. At this depth the failure probability, e^−64 or 1.6 · 10^−28, is already negligible. */
export const MAX_DEPTH = 64;
/** Maximum number of counters: 1 GiB of 32 bits. */
export const MAX_CELLS: number = 2 ** 28;

/** Throws `RangeError` that names epsilon or delta. */
export function shapeFor(epsilon: number, delta: number, rule: ShapeRule = 'paper'): Shape {
  if (!(epsilon > 0 && epsilon < 1)) throw outOfRange('epsilon', 'above 0 and below 1', epsilon);
  if (!(delta > 0 && delta < 1)) throw outOfRange('delta', 'above 0 and below 1', delta);
  if (rule !== 'paper' && rule !== 'redisbloom') throw wrongType('rule', '"paper" or "redisbloom"', rule);
  const width = Math.ceil((rule === 'paper' ? Math.E : 2) / epsilon);
  const depth =
    rule === 'paper'
      ? Math.ceil(-Math.log(delta))
      : // A delta that rounds to 1 has a logarithm of −0, which would give zero rows.
        Math.max(1, Math.ceil(Math.fround(log10f(delta) / log10f(0.5))));
  if (depth > MAX_DEPTH) throw outOfRange('delta', `large enough for ${MAX_DEPTH} rows`, delta);
  if (width * depth > MAX_CELLS) throw outOfRange('epsilon', 'large enough for at most 2^28 counters', epsilon);
  return { width, depth };
}

const log10f = (x: number): number => Math.fround(Math.log10(Math.fround(x)));

/** Throws `RangeError` that names width or depth. */
export function checkShape({ width, depth }: Shape): void {
  if (!(Number.isInteger(depth) && depth >= 1 && depth <= MAX_DEPTH))
    throw outOfRange('depth', `an integer 1..${MAX_DEPTH}`, depth);
  if (!(Number.isInteger(width) && width >= 1 && width * depth <= MAX_CELLS))
    throw outOfRange('width', 'an integer 1..2^28 / depth', width);
}

export function checkCounterBits(counterBits: unknown): asserts counterBits is CounterBits {
  if (counterBits !== 32 && counterBits !== 53) throw outOfRange('counterBits', '32 or 53', counterBits);
}

/** Throws `RangeError` unless `n` is a count: an integer from 0. */
export function checkCount(option: string, n: number): void {
  if (!(Number.isSafeInteger(n) && n >= 0)) throw outOfRange(option, 'an integer 0..2^53-1', n);
}

/**
 * The error that a sketch of this shape stays within with probability 1 − delta, as a share of the sum of all counts. The
 * mean error of a row is at most 1/width, so it is above k/width with a chance of at most 1/k, in all rows k^−depth.
 */
export const errorShare = ({ width, depth }: Shape, delta: number): number => delta ** (-1 / depth) / width;

/** An estimated count with its bounds. */
export interface Count {
  /** The estimated count. */
  readonly estimate: number;
  /** Lower bound on the true count, which holds with probability 1 − delta. */
  readonly lower: number;
  /** Upper bound on the true count, which always holds. */
  readonly upper: number;
}

/**
 * Makes a count with bounds. The estimate is below the true count by at most `rounding`, and with probability 1 − delta
 * above it by at most `error`.
 */
export function countOf(estimate: number, error: number, rounding = 0): Count {
  return {
    estimate,
    lower: Math.max(0, Math.ceil(estimate - error)),
    upper: estimate + Math.ceil(rounding),
  };
}
