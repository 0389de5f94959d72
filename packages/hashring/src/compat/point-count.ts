import type { Member } from '../node.ts';

/**
 * Computes the number of points of a server. All ketama clients use the same formula: a server gets the fraction w / W
 * of 160 · n points, rounded down to a multiple of four. They differ in floating-point precision, so a one-bit rounding
 * error can cost a server four points:
 *
 *     25 equal servers     w / W = 0.04      exactly 40 digests each
 *     libmemcached         float32: 39.999996, so 39 digests and 156 points
 *     libketama            the product in double: 39.9999991, rounded to float32: 40 digests, 160 points
 *     hash_ring (Python)   40 · 25 · 1 / 25 in integers: 40
 *
 * For the same servers, two clients can therefore disagree on a few percent of the points, and on the same fraction of
 * keys.
 */

/** Rounds to float32, the `float` of C. */
const f = Math.fround;

/** A server's weight (w), the total weight (W), and the number of servers (n). */
export interface Share {
  readonly weight: number;
  readonly totalWeight: number;
  readonly serverCount: number;
}

/**
 * A lower bound on the mean number of digests per server, for clients that share out `digests` · n of them. Rounding
 * down costs a server less than one digest, and floating-point errors far less than another.
 */
export const minMeanDigests = (digests = 40): number => Math.max(0, digests - 2);

/** The same bound in points, for the usual 40 digests of four points each. */
export const minKetamaPoints = (): number => 4 * minMeanDigests();

/** The shares of all members, in their order. */
export function sharesOf(members: readonly Member[]): Share[] {
  const totalWeight = members.reduce((sum, { weight }) => sum + weight, 0);
  return members.map(({ weight }) => ({ weight, totalWeight, serverCount: members.length }));
}

/**
 * Digest count in libmemcached (`update_continuum`) and twemproxy (`ketama_update`), which compute every step in
 * float32. Both add 1e-10 to offset rounding errors. This has no effect, because float32 values near 40 are 4e-6 apart.
 */
export function float32Digests({ weight, totalWeight, serverCount }: Share): number {
  const share = f(f(weight) / f(totalWeight));
  return Math.floor(f(f(f(f(share * 160) / 4) * f(serverCount)) + f(1e-10)));
}

/**
 * Digest count in RJ's libketama (`ketama_create_continuum`). It computes the share in float32, multiplies it by 40.0 ·
 * n in double precision, and rounds the product to float32 for `floorf`.
 */
export function libketamaDigests({ weight, totalWeight, serverCount }: Share): number {
  const share = f(f(weight) / f(totalWeight));
  return Math.floor(f(share * 40 * f(serverCount)));
}

/** Digest count in Python's hash_ring: `math.floor((40 * n * w) / W)`, with a single floating-point division. */
export const hashRingDigests = ({ weight, totalWeight, serverCount }: Share): number =>
  Math.floor((40 * serverCount * weight) / totalWeight);

/** Digest count in uhashring: `(40 * n * w) // W`, in exact integer arithmetic. */
export function uhashringDigests({ weight, totalWeight, serverCount }: Share): number {
  const product = 40 * serverCount * weight;
  return (product - (product % totalWeight)) / totalWeight;
}

/** Digest count in npm hashring: `floor(w / W * vnodes * n)`, in double precision with the division first. */
export const npmHashringDigests = ({ weight, totalWeight, serverCount }: Share, vnodes: number): number =>
  Math.floor((weight / totalWeight) * vnodes * serverCount);
