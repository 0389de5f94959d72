/**
 * The FGRA (further generalized remaining area) estimator for UltraLogLog, which needs one pass and no iterative
 * solver. Each register contributes a term that depends only on its value, and the estimate is proportional to the sum
 * raised to the power −1 / τ. The constants τ and η minimize the relative variance, v / m with v = 0.6119. The standard
 * error is therefore 0.782 / √m, which is 3 % higher than with maximum likelihood.
 *
 * Nearly empty and saturated registers need range corrections. Each correction solves for z = e^(−n/m) from the counts
 * of the four register values at that end of the range.
 *
 * Source: O. Ertl, UltraLogLog, PVLDB 17 (2024), arXiv:2308.16862, §3.4 and Algorithms 4 to 6. The constants come from
 * Table 2, in double precision as in hash4j.
 */
const TAU = 0.8194911375910897;
const V = 0.6118931496978437;
const ETA: readonly number[] = [4.663135422063788, 2.1378502137958524, 2.781144650979996, 0.9824082545153715];

/** The relative standard error of FGRA multiplied by √m, which equals √v. */
export const FGRA_ERROR = 0.78224;

/** The estimate from a histogram of register bytes (see `ultraloglog/registers.ts`). */
export function fgraEstimate(counts: ArrayLike<number>, precision: number): number {
  const m = 2 ** precision;
  // A register with rank u has the base value 4u + 4p − 8, so `first` is the value for rank 1.
  const first = 4 * precision - 4;
  let sum = 0;

  // Sum the registers that have a rank of at least 3 and are not saturated.
  for (let register = first + 8; register < 252; register++) {
    const count = counts[register]!;
    if (count > 0) {
      sum += count * ETA[register & 3]! * 2 ** (-TAU * ((register - first - 8) / 4 + 3 - (register & 3) / 4));
    }
  }

  sum += smallRange(counts[0]!, counts[first]!, counts[first + 4]!, counts[first + 6]!, m);
  sum += largeRange(counts[252]!, counts[253]!, counts[254]!, counts[255]!, m, 65 - precision);
  return (m ** (1 + 1 / TAU) / (1 + ((1 + TAU) * V) / (2 * m))) * sum ** (-1 / TAU);
}

const etaSum = (): number => ETA[0]! - ETA[1]! - ETA[2]! + ETA[3]!;

/** The paper's polynomial ψ(z). `zz` must be z². */
function psi(z: number, zz: number): number {
  return z * (zz * etaSum() + ETA[1]! - ETA[3]!) + zz * (ETA[2]! - ETA[3]!) + ETA[3]!;
}

/**
 * Returns the small-range contribution. The arguments count the registers that are empty (c0), or have seen only rank 1
 * (c4), only rank 2 (c8), or both ranks (c10).
 */
function smallRange(c0: number, c4: number, c8: number, c10: number, m: number): number {
  if (c0 + c4 + c8 + c10 === 0) return 0;

  const alpha = m + 3 * (c0 + c4 + c8 + c10);
  const beta = m - c0 - c4;
  const gamma = 4 * c0 + 2 * c4 + 3 * c8 + c10;
  const root = (Math.sqrt(beta * beta + 4 * alpha * gamma) - beta) / (2 * alpha);
  const z = root ** 4;
  let sum = 0;
  if (c0 > 0) sum += c0 * sigma(z);
  if (c4 > 0) sum += c4 * 2 ** -TAU * psi(z, z * z);
  sum += c8 * 4 ** -TAU * (z * (ETA[0]! - ETA[1]!) + ETA[1]!);
  sum += c10 * 4 ** -TAU * (z * (ETA[2]! - ETA[3]!) + ETA[3]!);
  return sum;
}

function sigma(z: number): number {
  if (z <= 0) return ETA[3]!;
  if (z >= 1) return Infinity;

  let power = z;
  let next = z * z;
  let weight = 1;
  let sum = 0;
  for (let before = -1; sum > before; weight *= 2 ** TAU) {
    before = sum;
    const afterNext = next * next;
    sum += weight * (power - next) * psi(next, afterNext);
    power = next;
    next = afterNext;
  }

  return sum / z;
}

/**
 * Returns the contribution of saturated registers, which have the maximum rank w. c0 to c3 count them by the value of
 * their two low bits.
 */
function largeRange(c0: number, c1: number, c2: number, c3: number, m: number, w: number): number {
  const count = c0 + c1 + c2 + c3;
  if (count === 0) return 0;

  const alpha = m + 3 * count;
  const beta = c0 + c1 + 2 * (c2 + c3);
  const gamma = m + 2 * c0 + c2 - c3;
  const z = Math.sqrt((Math.sqrt(beta * beta + 4 * alpha * gamma) - beta) / (2 * alpha));
  const root = Math.sqrt(z);
  let sum = phi(root, z) * count;
  sum += z * (1 + root) * (c0 * ETA[0]! + c1 * ETA[1]! + c2 * ETA[2]! + c3 * ETA[3]!);
  sum +=
    root *
    2 ** -TAU *
    ((c0 + c1) * (z * (ETA[0]! - ETA[2]!) + ETA[2]!) + (c2 + c3) * (z * (ETA[1]! - ETA[3]!) + ETA[3]!));
  return (sum * 2 ** (-TAU * w)) / ((1 + root) * (1 + z));
}

function phi(z: number, zz: number): number {
  if (z <= 0) return 0;
  if (z >= 1) return ETA[0]! / (2 ** TAU * (2 * 2 ** TAU - 1));

  let before = zz;
  let power = z;
  let next = Math.sqrt(z);
  let weight = 4 ** -TAU / (2 - 2 ** -TAU) / (1 + next);
  let last = psi(power, before);
  let sum = next * 2 * last * weight;

  for (let old = -1; sum > old;) {
    before = power;
    power = next;
    old = sum;
    next = Math.sqrt(power);
    const now = psi(power, before);
    weight *= 2 ** -TAU / (1 + next);
    sum += next * (2 * now - (power + next) * last) * weight;
    last = now;
  }

  return sum;
}
