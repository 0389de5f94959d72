/**
 * Solves the maximum-likelihood equation for geometrically distributed ranks. It finds the x that maximizes
 *
 *     e^(−a x) · Π (1 − e^(−x / 2^k))^b[k]
 *
 * where a is the total probability of the unobserved ranks, and b[k] is the number of registers that have observed
 * level k. The maximum is the root of a x + Σ b[k] h(x / 2^k) − Σ b[k], with h(y) = 1 − y / (e^y − 1). This function is
 * increasing and concave, so the root is unique and the secant method converges from the left without overshooting.
 *
 * Source: O. Ertl 2017 (arXiv:1702.01284), §"Maximum likelihood estimation", with the bounds from equation 41 and the
 * secant method from Algorithm 8. Unlike the paper, this code computes h with expm1, which is fast enough, instead of
 * the doubling recursion.
 */
export function maximumLikelihood(a: number, b: ArrayLike<number>, relativeError: number): number {
  if (a <= 0) return Infinity;

  let seen = 0;
  let weighted = 0;
  for (let k = 0; k < b.length; k++) {
    seen += b[k]!;
    weighted += b[k]! * 2 ** -k;
  }

  if (seen === 0) return 0;

  // A lower bound of the root, by Jensen's inequality: log1p(w / a) · s / w.
  let x = Math.log1p(weighted / a) * (seen / weighted);
  let step = x;
  let before = 0;
  while (step > x * relativeError) {
    let g = a * x;
    for (let k = 0; k < b.length; k++) if (b[k]! > 0) g += b[k]! * shortfall(x * 2 ** -k);
    if (!(before < g && g <= seen)) break;
    step *= (seen - g) / (g - before);
    x += step;
    before = g;
  }

  return x;
}

/**
 * Computes h(y) = 1 − y / (e^y − 1), which lies between 0 and 1. For small y, a Taylor series avoids loss of precision.
 */
const shortfall = (y: number): number => (y < 1e-4 ? y / 2 - (y * y) / 12 : 1 - y / Math.expm1(y));
