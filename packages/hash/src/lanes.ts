/**
 * 64-bit arithmetic on 32-bit lanes. JavaScript's only 64-bit integer type is BigInt, which allocates. Creating a
 * BigInt for each hash reduces XXH64 throughput from 20 to 7 million keys per second. In engines that do not compile
 * BigInt to machine integers (JavaScriptCore), the arithmetic is also forty times slower. A 64-bit value is therefore
 * represented as two int32 *lanes*, high and low, which functions keep in local variables:
 *
 *     x + y     low = (xLow + yLow) | 0                 high = (xHigh + yHigh + carry(xLow, yLow, low)) | 0
 *     x * y     low = imul(xLow, yLow)                  high = mulHigh(xHigh, xLow, yHigh, yLow)
 *     x <<< 27  low = (xLow << 27) | (xHigh >>> 5)      high = (xHigh << 27) | (xLow >>> 5)
 *     x >>> 33  low = xHigh >>> 1                       high = 0
 */

import { withCode } from './errors.ts';

/** Returns 1 if the 32-bit addition `a + b = sum` overflowed. It is branchless, because the carry is unpredictable. */
export const carry = (a: number, b: number, sum: number): number => ((a & b) | ((a | b) & ~sum)) >>> 31;

/** Upper 32 bits of the 64-bit product of two unsigned 32-bit integers, by schoolbook multiplication of 16-bit halves. */
export const mulWide = (a: number, b: number): number => {
  const a0 = a & 0xffff;
  const a1 = a >>> 16;
  const b0 = b & 0xffff;
  const b1 = b >>> 16;
  // Neither sum overflows: (2^16 − 1)^2 + 2^16 − 1 < 2^32.
  const middle = Math.imul(a1, b0) + (Math.imul(a0, b0) >>> 16);
  return (Math.imul(a1, b1) + (middle >>> 16) + ((Math.imul(a0, b1) + (middle & 0xffff)) >>> 16)) | 0;
};

/**
 * Returns the upper lane of the product of two 64-bit integers, modulo 2^64. The lower lane is `Math.imul(aLow, bLow)`.
 */
export const mulHigh = (aHigh: number, aLow: number, bHigh: number, bLow: number): number =>
  (mulWide(aLow, bLow) + Math.imul(aHigh, bLow) + Math.imul(aLow, bHigh)) | 0;

/** The result of `multiply`: the 128-bit product, lowest lane first. */
export const product: Int32Array = /* @__PURE__ */ new Int32Array(4);

/** Writes the full 128-bit product of two 64-bit integers to `product`. */
export function multiply(aHigh: number, aLow: number, bHigh: number, bLow: number): void {
  const cross1 = Math.imul(aLow, bHigh);
  const cross2 = Math.imul(aHigh, bLow);
  const lowHigh = mulWide(aLow, bLow);
  let sum = (lowHigh + cross1) | 0;
  let over = carry(lowHigh, cross1, sum);
  const lane1 = (sum + cross2) | 0;
  over += carry(sum, cross2, lane1);

  const crossHigh1 = mulWide(aLow, bHigh);
  const crossHigh2 = mulWide(aHigh, bLow);
  const highLow = Math.imul(aHigh, bHigh);
  sum = (crossHigh1 + crossHigh2) | 0;

  let over2 = carry(crossHigh1, crossHigh2, sum);
  const sum2 = (sum + highLow) | 0;
  over2 += carry(sum, highLow, sum2);

  const lane2 = (sum2 + over) | 0;
  over2 += carry(sum2, over, lane2);

  product[0] = Math.imul(aLow, bLow);
  product[1] = lane1;
  product[2] = lane2;
  product[3] = (mulWide(aHigh, bHigh) + over2) | 0;
}

/** The 32-bit little-endian word that starts at byte `i`. */
export const wordAt = (bytes: Uint8Array, i: number): number =>
  bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24);

/** Temporary storage for a hash before it is converted to a bigint. This array is never exposed to users. */
export const result: Uint32Array = /* @__PURE__ */ new Uint32Array(4);

/** Combines the first `count` lanes, least significant first, into an unsigned bigint. */
export function toBigInt(lanes: Uint32Array, count: 2 | 4): bigint {
  let value = 0n;
  for (let i = count - 1; i >= 0; i--) value = (value << 32n) | BigInt(lanes[i]!);
  return value;
}

/** Returns the lower lane of a 64-bit seed. Throws `TypeError` if the seed is not a bigint. */
export function lowOf(seed: bigint): number {
  if (typeof seed !== 'bigint') {
    throw withCode(new TypeError(`a seed must be a bigint, got ${typeof seed}`), 'seed-type');
  }
  return Number(BigInt.asIntN(32, seed));
}

/** Upper lane of a 64-bit seed. */
export const highOf = (seed: bigint): number => Number(BigInt.asIntN(32, seed >> 32n));

/** Throws unless `out` can hold `count` lanes. A typed array would silently drop the rest. */
export function checkOut(out: Uint32Array, count: 2 | 4): void {
  // The negation also rejects an `out` without a length.
  if (!(out?.length >= count)) {
    throw withCode(
      new RangeError(`out must hold at least ${count} lanes, got a length of ${out?.length}`),
      'out-too-short',
    );
  }
}
