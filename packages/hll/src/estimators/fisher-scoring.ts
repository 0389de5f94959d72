/**
 * Computes maximum-likelihood estimates of three rates (items only in A, only in B, and in both) from pairs of
 * registers, using Fisher scoring. `intersection.ts` describes the model.
 */

/** The number of register indexes at which sketch A has value k and sketch B has value l. */
export interface Cell {
  readonly k: number;
  readonly l: number;
  readonly count: number;
}

/**
 * The estimated items per register that are only in A, only in B, and in both. `covariance` is their 3 × 3 covariance
 * matrix in row-major order, or null if the rates are exact.
 */
export interface Fit {
  readonly rates: readonly [number, number, number];
  readonly covariance: readonly number[] | null;
}

type Rates = readonly [a: number, b: number, x: number];

/** Rates below this number of items per register are treated as zero. */
const ABSENT = 1e-7;
const MAX_ROUNDS = 60;

export function fit(cells: readonly Cell[], max: number, start: Rates): Fit {
  let m = 0;
  for (const { count } of cells) m += count;
  let model = new Model(max, start);
  let reached = model.logOf(cells);

  // Optimize the logarithms of the rates, so that the rates stay positive. Each step changes a rate by a factor of at
  // most e².
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const { rates } = model;
    const gradient = model.gradientOf(cells).map((g, i) => g * rates[i]!);
    const information = model.information().map((f, i) => f * m * rates[Math.floor(i / 3)]! * rates[i % 3]!);
    for (let i = 0; i < 9; i += 4) information[i]! += 1e-9 * m + 1e-300;

    const inverse = inverted(information);
    let step = [0, 3, 6].map(
      (i) => inverse[i]! * gradient[0]! + inverse[i + 1]! * gradient[1]! + inverse[i + 2]! * gradient[2]!,
    );
    const longest = Math.max(...step.map(Math.abs));
    if (!(longest > 1e-7)) break;

    if (longest > 2) step = step.map((s) => (s * 2) / longest);
    let better: Model | null = null;
    for (let half = 0; half < 30 && better === null; half++) {
      const next = new Model(
        max,
        [0, 1, 2].map((i) => Math.max(rates[i]! * Math.exp(step[i]!), ABSENT / 10)) as unknown as Rates,
      );
      const got = next.logOf(cells);

      if (got > reached) {
        better = next;
        reached = got;
      } else {
        step = step.map((s) => s / 2);
      }
    }

    if (better === null) break;
    model = better;
  }

  const [a, b, x] = model.rates.map((rate) => (rate < ABSENT ? 0 : rate));
  // If a sketch is empty, its own rate and the intersection's rate are known to be zero.
  const [hasA, hasB] = [cells.some(({ k }) => k > 0), cells.some(({ l }) => l > 0)];
  return { rates: [a!, b!, x!], covariance: covarianceOf(model.rates, [hasA, hasB, hasA && hasB], max, m) };
}

/**
 * Computes the covariance of the rates. Because the Fisher information is unbounded near 0, each rate that could be
 * positive is first raised to its own standard error. Otherwise, a subset estimated as empty would get a standard error
 * of 0, although it may contain items whose registers were raised higher by other items.
 */
function covarianceOf(found: Rates, mayBe: readonly boolean[], max: number, m: number): number[] {
  let rates = found;
  for (let round = 1; ; round++) {
    const covariance = inverted(new Model(max, rates).information().map((f) => f * m));
    const least = rates.map((rate, i) => (mayBe[i] ? Math.sqrt(covariance[4 * i]!) : rate));
    if (round === MAX_ROUNDS || least.every((rate, i) => !(rate > 1.1 * rates[i]!))) return covariance;
    rates = rates.map((rate, i) => Math.max(rate, least[i]!)) as unknown as Rates;
  }
}

/** For each value of a single register, its log-probability and the derivative with respect to the rate. */
interface Single {
  readonly log: Float64Array;
  readonly slope: Float64Array;
}

/**
 * The distribution of a register pair for given rates. If the two values differ, the probability is a product of two
 * single-register terms, so four tables cover all such pairs.
 */
class Model {
  readonly rates: Rates;
  readonly #max: number;
  /**
   * Let a, b and x be the rates of items only in A, only in B, and in both. The smaller value of a pair has the rate a
   * + x if it is in sketch A, and b + x if it is in B. The larger value has the rate a or b, respectively.
   */
  readonly #lowA: Single;
  readonly #lowB: Single;
  readonly #highA: Single;
  readonly #highB: Single;
  /** For each pair of equal values, the log-probability and its derivatives with respect to a, b and x. */
  readonly #diagonal: Float64Array;
  /** Scratch buffer for the result of `#at`. */
  readonly #pair = new Float64Array(4);

  constructor(max: number, rates: Rates) {
    const [a, b, x] = rates;
    this.rates = rates;
    this.#max = max;
    this.#lowA = single(max, a + x);
    this.#lowB = single(max, b + x);
    this.#highA = single(max, a);
    this.#highB = single(max, b);
    this.#diagonal = diagonal(max, rates);
  }

  logOf(cells: readonly Cell[]): number {
    let sum = 0;
    for (const { k, l, count } of cells) sum += count * this.#at(k, l)[0]!;
    return sum;
  }

  gradientOf(cells: readonly Cell[]): number[] {
    const gradient = [0, 0, 0];
    for (const { k, l, count } of cells) {
      const pair = this.#at(k, l);
      for (let i = 0; i < 3; i++) gradient[i]! += count * pair[i + 1]!;
    }
    return gradient;
  }

  /**
   * Returns the Fisher information matrix of one register pair, which is the expected outer product of the
   * log-probability's gradient.
   */
  information(): number[] {
    const sum = new Array<number>(9).fill(0);
    for (let k = 0; k <= this.#max; k++) {
      for (let l = 0; l <= this.#max; l++) {
        const pair = this.#at(k, l);
        if (!(pair[0]! > -42)) continue;
        const probability = Math.exp(pair[0]!);
        for (let i = 0; i < 3; i++) {
          for (let j = 0; j < 3; j++) sum[3 * i + j]! += probability * pair[i + 1]! * pair[j + 1]!;
        }
      }
    }
    return sum;
  }

  /**
   * Returns the log-probability of a pair of values, and its derivatives. Shared items cannot have a rank above the
   * smaller value, so the larger value must come from an item that is only in that set.
   */
  #at(k: number, l: number): Float64Array {
    const pair = this.#pair;
    if (k === l) {
      for (let i = 0; i < 4; i++) pair[i] = this.#diagonal[4 * k + i]!;
    } else if (k < l) {
      pair[0] = this.#lowA.log[k]! + this.#highB.log[l]!;
      pair[1] = pair[3] = this.#lowA.slope[k]!;
      pair[2] = this.#highB.slope[l]!;
    } else {
      pair[0] = this.#lowB.log[l]! + this.#highA.log[k]!;
      pair[1] = this.#highA.slope[k]!;
      pair[2] = pair[3] = this.#lowB.slope[l]!;
    }
    return pair;
  }
}

/** The probability that an item has rank k. It is 2^−k, except that the maximum rank includes the whole tail. */
const shareOf = (k: number, max: number): number => 2 ** -(k === max ? k - 1 : k);

function single(max: number, rate: number): Single {
  const log = new Float64Array(max + 1);
  const slope = new Float64Array(max + 1);
  log[0] = -rate;
  slope[0] = -1;

  for (let k = 1; k <= max; k++) {
    const z = shareOf(k, max);
    const below = k === max ? 0 : z;
    log[k] = Math.log(-Math.expm1(-rate * z)) - below * rate;
    slope[k] = z / Math.expm1(rate * z) - below;
  }

  return { log, slope };
}

function diagonal(max: number, [a, b, x]: Rates): Float64Array {
  const made = new Float64Array(4 * (max + 1));
  made.set([-(a + b + x), -1, -1, -1]);
  for (let k = 1; k <= max; k++) {
    const z = shareOf(k, max);
    const below = k === max ? 0 : z;
    const noneA = Math.exp(-(a + x) * z);
    const noneB = Math.exp(-(b + x) * z);
    const none = Math.exp(-(a + b + x) * z);
    const h = Math.expm1(-(a + x) * z) * Math.expm1(-(b + x) * z) - none * Math.expm1(-x * z);
    made[4 * k] = Math.log(h) - below * (a + b + x);
    made[4 * k + 1] = (z * (noneA - none)) / h - below;
    made[4 * k + 2] = (z * (noneB - none)) / h - below;
    made[4 * k + 3] = (z * (noneA + noneB - none)) / h - below;
  }
  return made;
}

/** Inverse of a symmetric 3 × 3 matrix, by cofactors. */
function inverted(f: readonly number[]): number[] {
  const [a, b, c, , d, e, , , g] = f as [number, number, number, number, number, number, number, number, number];
  const first = d * g - e * e;
  const second = c * e - b * g;
  const third = b * e - c * d;
  const determinant = a * first + b * second + c * third;
  const cofactors = [first, second, third, second, a * g - c * c, b * c - a * e, third, b * c - a * e, a * d - b * b];
  return cofactors.map((cofactor) => cofactor / determinant);
}
