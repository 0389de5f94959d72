/**
 * The 32-bit MurmurHash3. Each input word is mixed (multiply, rotate, multiply) and XORed into the hash, which is then
 * rotated and multiplied by 5. A finalizer ensures that the last words also affect every output bit.
 *
 * Source: A. Appleby, MurmurHash3.cpp (public domain), MurmurHash3_x86_32 and fmix32. The hash of the empty input with
 * seed 1 is 0x514e28b7.
 */
import { refuseCallback } from '../errors.ts';
import { byteCount, checkSeed, encodedBytes, type Key, SHORT_STRING } from '../keys/key.ts';

/**
 * Sentinel that `ofShortString` returns for a non-ASCII string. It is outside the int32 range, so no hash equals it.
 */
const NOT_ASCII = 2 ** 32;

/**
 * Returns the MurmurHash3_x86_32 of a key, as an unsigned 32-bit integer. libmemcached uses the seed 0xdeadbeef times
 * the number of bytes.
 *
 * @example
 * ```ts
 * import { murmur3_x86_32 } from '@dsys/hash';
 *
 * const digest = murmur3_x86_32('user:42');
 * ```
 */
export function murmur3_x86_32(key: Key, seed = 0): number {
  if (arguments.length > 2) refuseCallback();
  checkSeed(seed);
  if (typeof key === 'string' && key.length <= SHORT_STRING) {
    const hash = ofShortString(key, seed | 0);
    if (hash !== NOT_ASCII) return hash >>> 0;
  }

  const bytes = encodedBytes(key);
  const length = byteCount;
  let hash = seed | 0;
  let i = 0;
  for (; i + 4 <= length; i += 4) {
    const word = bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24);
    hash ^= spread(word);
    hash = (Math.imul((hash << 13) | (hash >>> 19), 5) + 0xe6546b64) | 0;
  }

  let rest = 0;
  for (let shift = 0; i < length; i++, shift += 8) rest |= bytes[i]! << shift;
  return fmix32(hash ^ spread(rest) ^ length) >>> 0;
}

/** Hashes a string by its char codes: see `xxhash/xxh32.ts`. */
function ofShortString(key: string, seed: number): number {
  const { length } = key;
  const { charCodeAt } = String.prototype;
  let hash = seed;
  let seen = 0;
  let i = 0;

  for (; i + 4 <= length; i += 4) {
    const a = charCodeAt.call(key, i);
    const b = charCodeAt.call(key, i + 1);
    const c = charCodeAt.call(key, i + 2);
    const d = charCodeAt.call(key, i + 3);
    seen |= a | b | c | d;
    hash ^= spread(a | (b << 8) | (c << 16) | (d << 24));
    hash = (Math.imul((hash << 13) | (hash >>> 19), 5) + 0xe6546b64) | 0;
  }

  let rest = 0;
  for (let shift = 0; i < length; i++, shift += 8) {
    const code = charCodeAt.call(key, i);
    seen |= code;
    rest |= code << shift;
  }

  return seen < 0x80 ? fmix32(hash ^ spread(rest) ^ length) : NOT_ASCII;
}

/** Mixes a word before it is XORed into the hash. It maps 0 to 0, so an empty tail has no effect. */
const spread = (word: number): number => {
  const once = Math.imul(word, 0xcc9e2d51);
  return Math.imul((once << 15) | (once >>> 17), 0x1b873593);
};

/** The finalizer of 32-bit MurmurHash3: every bit of the result depends on every bit of the argument. */
export const fmix32 = (hash: number): number => {
  const once = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return twice ^ (twice >>> 16);
};
