/**
 * Two hash functions by Bob Jenkins. *One-at-a-time* processes one byte per step, and is the default key hash of
 * libmemcached. *lookup3* (the `hashlittle` variant) mixes twelve bytes per step into three 32-bit state words.
 *
 * Source: B. Jenkins, "A hash function for hash table lookup" (one-at-a-time) and the reference lookup3.c (May 2006),
 * both public domain. One-at-a-time of 'a' is 0xca2e9442; lookup3 of 'Four score and seven years ago' is 0x17770551.
 */
import { refuseCallback } from '../errors.ts';
import {
  type ByteSign,
  byteCount,
  bytesOf,
  checkSeed,
  encodedBytes,
  type Key,
  SHORT_STRING,
  unusedBits,
} from '../keys/key.ts';

/**
 * Returns Jenkins one-at-a-time, as an unsigned 32-bit integer. Pass `'signed'` to get the results of libmemcached and
 * twemproxy.
 *
 * @example
 * ```ts
 * import { jenkinsOneAtATime } from '@dsys/hash';
 *
 * const digest = jenkinsOneAtATime('user:42');
 * ```
 */
export function jenkinsOneAtATime(key: Key, sign: ByteSign = 'unsigned'): number {
  const unused = unusedBits(sign);
  if (typeof key === 'string' && key.length <= SHORT_STRING) {
    let hash = 0;
    let seen = 0;
    for (let i = 0, { length } = key; i < length; i++) {
      const code = String.prototype.charCodeAt.call(key, i);
      seen |= code;
      hash = (hash + code) | 0;
      hash = (hash + (hash << 10)) | 0;
      hash ^= hash >>> 6;
    }
    if (seen < 0x80) return finishOneAtATime(hash);
  }

  const bytes = encodedBytes(key);
  let hash = 0;
  for (let i = 0; i < byteCount; i++) {
    hash = (hash + ((bytes[i]! << unused) >> unused)) | 0;
    hash = (hash + (hash << 10)) | 0;
    hash ^= hash >>> 6;
  }

  return finishOneAtATime(hash);
}

function finishOneAtATime(state: number): number {
  let hash = (state + (state << 3)) | 0;
  hash ^= hash >>> 11;
  return (hash + (hash << 15)) >>> 0;
}

/**
 * Returns Jenkins lookup3 (`hashlittle`), as an unsigned 32-bit integer. `initial` is any 32-bit value; libmemcached
 * and twemproxy call this function `jenkins`, and use 13.
 *
 * @example
 * ```ts
 * import { jenkinsLookup3 } from '@dsys/hash';
 *
 * const digest = jenkinsLookup3('user:42');
 * ```
 */
export function jenkinsLookup3(key: Key, initial = 0): number {
  if (arguments.length > 2) refuseCallback();
  checkSeed(initial);
  const bytes = bytesOf(key);
  const length = byteCount;
  let a = (0xdeadbeef + length + initial) | 0;
  let b = a;
  let c = a;
  let i = 0;

  // The last block is mixed differently, even when it is full.
  for (; length - i > 12; i += 12) {
    a = (a + partOfWord(bytes, i, 4)) | 0;
    b = (b + partOfWord(bytes, i + 4, 4)) | 0;
    c = (c + partOfWord(bytes, i + 8, 4)) | 0;
    a = (a - c) ^ rotate(c, 4);
    c = (c + b) | 0;
    b = (b - a) ^ rotate(a, 6);
    a = (a + c) | 0;
    c = (c - b) ^ rotate(b, 8);
    b = (b + a) | 0;
    a = (a - c) ^ rotate(c, 16);
    c = (c + b) | 0;
    b = (b - a) ^ rotate(a, 19);
    a = (a + c) | 0;
    c = (c - b) ^ rotate(b, 4);
    b = (b + a) | 0;
  }

  if (length === i) return c >>> 0;

  a = (a + partOfWord(bytes, i, length - i)) | 0;
  b = (b + partOfWord(bytes, i + 4, length - i - 4)) | 0;
  c = (c + partOfWord(bytes, i + 8, length - i - 8)) | 0;
  c = ((c ^ b) - rotate(b, 14)) | 0;
  a = ((a ^ c) - rotate(c, 11)) | 0;
  b = ((b ^ a) - rotate(a, 25)) | 0;
  c = ((c ^ b) - rotate(b, 16)) | 0;
  a = ((a ^ c) - rotate(c, 4)) | 0;
  b = ((b ^ a) - rotate(a, 14)) | 0;
  c = ((c ^ b) - rotate(b, 24)) | 0;
  return c >>> 0;
}

const rotate = (word: number, by: number): number => (word << by) | (word >>> (32 - by));

/**
 * Reads the little-endian word at offset `i`. If `count` is less than 4, reads only `count` bytes and pads with zeros.
 */
function partOfWord(bytes: Uint8Array, i: number, count: number): number {
  let word = 0;
  for (let k = 0; k < 4 && k < count; k++) word |= bytes[i + k]! << (8 * k);
  return word;
}
