/**
 * A key that is hashed once for several sketches. All sketches start from XXH64 with seed 0, so they can share the
 * hash.
 *
 *     const visitor = hash('203.0.113.9');
 *     if (!seen.has(visitor)) uniques.add(visitor);
 */

import { checkOut } from '../lanes.js';
import { ofRange, ofString, xxh64Lanes } from '../xxhash/xxh64.js';
import { xxh64Kernel } from '../xxhash/xxh64-kernel.js';
import { isUint8Array } from './is-uint8-array.js';
import type { Key } from './key.js';

/** XXH64 with seed 0 of some key, as plain data: it can be cloned, stored, and sent to a worker. */
export interface HashedKey {
  /** Identifies the hash function. */
  readonly algorithm: 'xxh64';
  /** Bits 0 to 31, in 0..2^32−1. */
  readonly low: number;
  /** Bits 32 to 63, in 0..2^32−1. */
  readonly high: number;
}

/**
 * Hashes a key once, so that several sketches can use the result in place of the key. It holds the same 64 bits as
 * {@link xxh64}.
 *
 * @example
 * ```ts
 * import { hash } from '@dsys/hash';
 *
 * const { low, high } = hash('203.0.113.9');
 * ```
 */
export function hash(key: Key): HashedKey {
  lanes ??= new Uint32Array(2);
  xxh64Lanes(key, lanes);
  return { algorithm: 'xxh64', low: lanes[0]!, high: lanes[1]! };
}

let lanes: Uint32Array | undefined;

/**
 * Returns whether a value is a well-formed {@link HashedKey}.
 *
 * @example
 * ```ts
 * import { hash, isHashedKey } from '@dsys/hash';
 *
 * console.log(isHashedKey(hash('a')), isHashedKey('a')); // true false
 * ```
 */
export function isHashedKey(value: unknown): value is HashedKey {
  if (typeof value !== 'object' || value === null) return false;
  const { algorithm, low, high } = value as Partial<HashedKey>;
  return algorithm === 'xxh64' && isUint32(low) && isUint32(high);
}

/**
 * Writes a key's XXH64 with seed 0 to `out[0]` (low) and `out[1]` (high). For a {@link HashedKey}, it copies the stored
 * hash.
 *
 * @throws TypeError if the value is neither a key nor a hashed key.
 * @example
 * ```ts
 * import { hashedLanes } from '@dsys/hash';
 *
 * const lanes = new Uint32Array(2);
 * hashedLanes('user:42', lanes);
 * ```
 */
export function hashedLanes(key: Key | HashedKey, out: Uint32Array): void {
  if (typeof key === 'string' && out?.length >= 2) {
    if (key.length <= 16) {
      ofShortString(key, out);
    } else {
      ofString(key, out, 0, 0);
    }
  } else if (typeof key !== 'object') {
    xxh64Lanes(key, out);
  } else if (isUint8Array(key)) {
    checkOut(out, 2);
    // This is faster than `key.length`. See `key.ts`.
    const { length } = key;
    ofRange(key, 0, length, out, 0, 0);
  } else if (isHashedKey(key)) {
    checkOut(out, 2);
    out[0] = key.low;
    out[1] = key.high;
  } else {
    // The value is invalid, so this throws.
    xxh64Lanes(key, out);
  }
}

/**
 * Fast path of `hashedLanes` for strings of up to 16 characters. The characters are passed to the kernel as arguments
 * instead of through memory, because a load stalls on words that were just stored:
 *
 *     'user:4711'     a = 'user'   b = ':471'   c = '1'   d = 0     ofWords(9, a, b, c, d)
 *
 * A Bloom filter lookup of a 16-character key takes 72 ns this way, and 97 ns with `xxh64Lanes`. That function is also
 * too large for engines to inline.
 */
function ofShortString(key: string, out: Uint32Array): void {
  const { length } = key;
  const { charCodeAt } = String.prototype;
  let a = 0;
  let b = 0;
  let c = 0;
  let d = 0;
  let seen = 0;
  let i = 0;

  if (length >= 4) {
    const c0 = charCodeAt.call(key, 0);
    const c1 = charCodeAt.call(key, 1);
    const c2 = charCodeAt.call(key, 2);
    const c3 = charCodeAt.call(key, 3);
    seen = c0 | c1 | c2 | c3;
    a = c0 | (c1 << 8) | (c2 << 16) | (c3 << 24);
    i = 4;
  }

  if (length >= 8) {
    const c4 = charCodeAt.call(key, 4);
    const c5 = charCodeAt.call(key, 5);
    const c6 = charCodeAt.call(key, 6);
    const c7 = charCodeAt.call(key, 7);
    seen |= c4 | c5 | c6 | c7;
    b = c4 | (c5 << 8) | (c6 << 16) | (c7 << 24);
    i = 8;
  }

  if (length >= 12) {
    const c8 = charCodeAt.call(key, 8);
    const c9 = charCodeAt.call(key, 9);
    const c10 = charCodeAt.call(key, 10);
    const c11 = charCodeAt.call(key, 11);
    seen |= c8 | c9 | c10 | c11;
    c = c8 | (c9 << 8) | (c10 << 16) | (c11 << 24);
    i = 12;
  }

  if (length === 16) {
    const c12 = charCodeAt.call(key, 12);
    const c13 = charCodeAt.call(key, 13);
    const c14 = charCodeAt.call(key, 14);
    const c15 = charCodeAt.call(key, 15);
    seen |= c12 | c13 | c14 | c15;
    d = c12 | (c13 << 8) | (c14 << 16) | (c15 << 24);
  } else if (i < length) {
    let rest = 0;
    for (let shift = 0; i < length; i++, shift += 8) {
      const code = charCodeAt.call(key, i);
      seen |= code;
      rest |= code << shift;
    }

    if (length < 4) {
      a = rest;
    } else if (length < 8) {
      b = rest;
    } else if (length < 12) {
      c = rest;
    } else {
      d = rest;
    }
  }

  if (seen >= 0x80) return ofString(key, out, 0, 0);

  const kernel = xxh64Kernel();
  kernel.ofWords(length, a, b, c, d);
  out[0] = kernel.result[0]!;
  out[1] = kernel.result[1]!;
}

const isUint32 = (value: unknown): boolean => typeof value === 'number' && value >>> 0 === value;
