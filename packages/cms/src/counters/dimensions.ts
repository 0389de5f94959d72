/** Converts between a sketch's error bound and its dimensions. */
import { outOfRange, wrongType } from '../errors.ts';

/** The dimensions of a sketch. */
export interface Shape {
  /** Number of counters per row. The error is inversely proportional to the width. */
  readonly width: number;
  /** Number of rows. The probability of exceeding the error bound decreases exponentially with the depth. */
  readonly depth: number;
}

/**
 * The formulas that compute width and depth from epsilon and delta. Both satisfy the error bound: by Markov's
 * inequality, a row's error exceeds k times its mean with probability at most 1/k. `paper` uses k = e, which needs the
 * fewest counters.
 *
 *     paper        ⌈e/ε⌉ × ⌈ln 1/δ⌉         Cormode, Muthukrishnan 2005, §3
 *     redisbloom   ⌈2/ε⌉ × ⌈log₂ 1/δ⌉      CMS.INITBYPROB; in 32-bit floats, as in Redis
 */
export type ShapeRule = 'paper' | 'redisbloom';

/**
 * Counter width in bits. A 32-bit counter holds up to 4,294,967,295. A 53-bit counter holds up to 2^53 − 1 and takes 8
 * bytes.
 */
export type CounterBits = 32 | 53;

/** Maximum number of rows. At this depth the failure probability, e^−64 or 1.6 · 10^−28, is already negligible. */
export const MAX_DEPTH = 64;
/** Maximum number of counters, which take 1 GiB at 32 bits each. */
export const MAX_CELLS: number = 2 ** 28;

/**
 * Throws `RangeError` unless `delta` is a probability. Other libraries take the confidence, 1 − delta, which would give
 * a sketch of one row here, so a value above 0.5 is refused too.
 */
export function checkDelta(delta: number, option = 'delta'): void {
  if (!(delta > 0 && delta < 1)) throw outOfRange('delta', 'above 0 and below 1', delta);
  if (delta <= 0.5) return;

  const meaning = `the probability of exceeding the error bound (for a confidence of ${delta}, pass ${Number((1 - delta).toPrecision(6))})`;
  throw outOfRange(option, `at most 0.5, because it is ${meaning}`, delta);
}

/** Computes the dimensions for an error bound. Throws `RangeError` if `epsilon` or `delta` is out of range. */
export function shapeFor(epsilon: number, delta: number, rule: ShapeRule = 'paper', deltaOption?: string): Shape {
  if (!(epsilon > 0 && epsilon < 1)) throw outOfRange('epsilon', 'above 0 and below 1', epsilon);
  checkDelta(delta, deltaOption);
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

/** Throws `RangeError` if `width` or `depth` is out of range. */
export function checkShape({ width, depth }: Shape): void {
  if (!(Number.isInteger(depth) && depth >= 1 && depth <= MAX_DEPTH)) {
    throw outOfRange('depth', `an integer 1..${MAX_DEPTH}`, depth);
  }
  if (!(Number.isInteger(width) && width >= 1 && width * depth <= MAX_CELLS)) {
    throw outOfRange('width', 'a positive integer, with width * depth at most 2^28', width);
  }
}

export function checkCounterBits(counterBits: unknown): asserts counterBits is CounterBits {
  if (counterBits !== 32 && counterBits !== 53) throw outOfRange('counterBits', '32 or 53', counterBits);
}

/** Throws `RangeError` unless `n` is a non-negative safe integer. */
export function checkCount(option: string, n: number): void {
  if (!(Number.isSafeInteger(n) && n >= 0)) throw outOfRange(option, 'an integer 0..2^53-1', n);
}

/**
 * Returns the error bound that holds with probability 1 − delta, as a fraction of the total count. A row's expected
 * error is at most 1/width. By Markov's inequality, it exceeds k/width with probability at most 1/k, so all rows exceed
 * it with probability at most k^−depth.
 */
export const errorShare = ({ width, depth }: Shape, delta: number): number => delta ** (-1 / depth) / width;
