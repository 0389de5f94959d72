/**
 * XXH3-64 and XXH3-128, the successors of XXH64. They are designed for SIMD and are no faster without it, so the hash
 * ring and the sketches do not use them. They are provided for compatibility with other programs.
 *
 * Each of three length classes has its own algorithm: up to 16 bytes, up to 240, and more.
 *
 * Source: xxHash fast digest algorithm (Yann Collet), specification 0.2.0, "XXH3 Algorithm Overview", with the default
 * secret. XXH3-64 of the empty input is 0x2d06800538d394c2.
 */
import { byteCount, bytesOf, checkSeed, type Key } from '../keys/key.ts';
import { checkOut, highOf, lowOf, result, toBigInt } from '../lanes.ts';
import { long64, long128 } from './xxh3-long.ts';
import { medium64, medium128 } from './xxh3-medium.ts';
import { short64, short128 } from './xxh3-short.ts';

/**
 * Returns the XXH3-64 of a key, as an unsigned 64-bit integer. Only the lowest 64 bits of the seed are used.
 *
 * @example
 * ```ts
 * import { xxh3 } from '@dsys/hash';
 *
 * const digest = xxh3('user:42');
 * ```
 */
export function xxh3(key: Key, seed = 0n): bigint {
  xxh3Lanes(key, result, lowOf(seed), highOf(seed));
  return toBigInt(result, 2);
}

/**
 * Writes the XXH3-64 of a key to `out[0]` (low) and `out[1]` (high).
 *
 * @example
 * ```ts
 * import { xxh3Lanes } from '@dsys/hash';
 *
 * const lanes = new Uint32Array(2);
 * xxh3Lanes('user:42', lanes);
 * ```
 */
export function xxh3Lanes(key: Key, out: Uint32Array, seedLow = 0, seedHigh = 0): void {
  checkSeed(seedLow);
  checkSeed(seedHigh);
  checkOut(out, 2);

  const bytes = bytesOf(key);
  if (byteCount <= 16) {
    short64(bytes, byteCount, out, seedLow | 0, seedHigh | 0);
  } else if (byteCount <= 240) {
    medium64(bytes, 0, byteCount, out, seedLow | 0, seedHigh | 0);
  } else {
    long64(bytes, 0, byteCount, out, seedLow | 0, seedHigh | 0);
  }
}

/**
 * Returns XXH3-128 (also called XXH128) of a key, as an unsigned 128-bit integer. Only the lowest 64 bits of the seed
 * are used.
 *
 * @example
 * ```ts
 * import { xxh3_128 } from '@dsys/hash';
 *
 * const digest = xxh3_128('user:42');
 * ```
 */
export function xxh3_128(key: Key, seed = 0n): bigint {
  xxh3_128Lanes(key, result, lowOf(seed), highOf(seed));
  return toBigInt(result, 4);
}

/**
 * Writes the XXH3-128 of a key to `out[0..3]`, lowest lane first.
 *
 * @example
 * ```ts
 * import { xxh3_128Lanes } from '@dsys/hash';
 *
 * const lanes = new Uint32Array(4);
 * xxh3_128Lanes('user:42', lanes);
 * ```
 */
export function xxh3_128Lanes(key: Key, out: Uint32Array, seedLow = 0, seedHigh = 0): void {
  checkSeed(seedLow);
  checkSeed(seedHigh);
  checkOut(out, 4);

  const bytes = bytesOf(key);
  if (byteCount <= 16) {
    short128(bytes, byteCount, out, seedLow | 0, seedHigh | 0);
  } else if (byteCount <= 240) {
    medium128(bytes, 0, byteCount, out, seedLow | 0, seedHigh | 0);
  } else {
    long128(bytes, 0, byteCount, out, seedLow | 0, seedHigh | 0);
  }
}
