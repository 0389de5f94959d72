/**
 * The 128-bit MurmurHash3 for 32-bit machines. The state is four 32-bit lanes. Each absorbs one word of every 16-byte
 * block and is then mixed with the next lane.
 *
 * Source: A. Appleby, MurmurHash3.cpp (public domain), MurmurHash3_x86_128.
 */
import { refuseCallback } from '../errors.ts';
import { byteCount, bytesOf, checkSeed, type Key } from '../keys/key.ts';
import { checkOut, result, toBigInt, wordAt } from '../lanes.ts';
import { fmix32 } from './murmur3.ts';

const C1 = 0x239b961b;
const C2 = 0xab0e9789;
const C3 = 0x38b34ae5;
const C4 = 0xa1e38b93;

/**
 * Returns the MurmurHash3_x86_128 of a key, as an unsigned 128-bit integer: h1 is its lowest 32 bits, h4 its highest.
 *
 * @example
 * ```ts
 * import { murmur3_x86_128 } from '@dsys/hash';
 *
 * const digest = murmur3_x86_128('user:42');
 * ```
 */
export function murmur3_x86_128(key: Key, seed = 0): bigint {
  if (arguments.length > 2) refuseCallback();
  murmur3_x86_128Lanes(key, result, seed);
  return toBigInt(result, 4);
}

/**
 * Writes the MurmurHash3_x86_128 of a key to `out[0..3]`: h1, h2, h3, h4.
 *
 * @example
 * ```ts
 * import { murmur3_x86_128Lanes } from '@dsys/hash';
 *
 * const lanes = new Uint32Array(4);
 * murmur3_x86_128Lanes('user:42', lanes);
 * ```
 */
export function murmur3_x86_128Lanes(key: Key, out: Uint32Array, seed = 0): void {
  checkSeed(seed);
  checkOut(out, 4);
  const bytes = bytesOf(key);
  const length = byteCount;
  let h1 = seed | 0;
  let h2 = h1;
  let h3 = h1;
  let h4 = h1;
  let i = 0;

  for (; i + 16 <= length; i += 16) {
    h1 ^= spread(wordAt(bytes, i), C1, 15, C2);
    h1 = (Math.imul(((h1 << 19) | (h1 >>> 13)) + h2, 5) + 0x561ccd1b) | 0;
    h2 ^= spread(wordAt(bytes, i + 4), C2, 16, C3);
    h2 = (Math.imul(((h2 << 17) | (h2 >>> 15)) + h3, 5) + 0x0bcaa747) | 0;
    h3 ^= spread(wordAt(bytes, i + 8), C3, 17, C4);
    h3 = (Math.imul(((h3 << 15) | (h3 >>> 17)) + h4, 5) + 0x96cd1c35) | 0;
    h4 ^= spread(wordAt(bytes, i + 12), C4, 18, C1);
    h4 = (Math.imul(((h4 << 13) | (h4 >>> 19)) + h1, 5) + 0x32ac3b17) | 0;
  }

  h4 ^= spread(rest(bytes, i + 12, length), C4, 18, C1) ^ length;
  h3 ^= spread(rest(bytes, i + 8, length), C3, 17, C4) ^ length;
  h2 ^= spread(rest(bytes, i + 4, length), C2, 16, C3) ^ length;
  h1 ^= spread(rest(bytes, i, length), C1, 15, C2) ^ length;

  h1 = (h1 + h2 + h3 + h4) | 0;
  h2 = fmix32(h1 + h2);
  h3 = fmix32(h1 + h3);
  h4 = fmix32(h1 + h4);
  h1 = (fmix32(h1) + h2 + h3 + h4) | 0;
  out[0] = h1;
  out[1] = h1 + h2;
  out[2] = h1 + h3;
  out[3] = h1 + h4;
}

const spread = (word: number, before: number, turn: number, after: number): number => {
  const once = Math.imul(word, before);
  return Math.imul((once << turn) | (once >>> (32 - turn)), after);
};

/** The word at `i`. Missing bytes count as 0. */
function rest(bytes: Uint8Array, i: number, length: number): number {
  let word = 0;
  for (let at = i, shift = 0; at < length && shift < 32; at++, shift += 8) word |= bytes[at]! << shift;
  return word;
}
