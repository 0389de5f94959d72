/**
 * MurmurHash2 and its 64-bit variant MurmurHash64A. Each input word is mixed (multiply, xorshift, multiply) and then
 * combined with the hash by a multiplication and an XOR. Kafka's partitioner and memcached clients use MurmurHash2.
 * Redis's HyperLogLog uses MurmurHash64A.
 *
 * Source: A. Appleby, MurmurHash2.cpp (public domain): m = 0x5bd1e995, r = 24; m = 0xc6a4a7935bd1e995, r = 47.
 */
import { refuseCallback } from '../errors.ts';
import { byteCount, bytesOf, checkSeed, type Key } from '../keys/key.ts';
import { checkOut, highOf, lowOf, mulHigh, result, toBigInt } from '../lanes.ts';
import { murmurKernel, putKey } from './murmur-kernel.ts';

/**
 * Returns the MurmurHash2 of a key as an unsigned 32-bit integer. Kafka's default partitioner uses the seed 0x9747b28c;
 * libmemcached and twemproxy use 0xdeadbeef times the number of bytes.
 *
 * @example
 * ```ts
 * import { murmur2 } from '@dsys/hash';
 *
 * const digest = murmur2('user:42');
 * ```
 */
export function murmur2(key: Key, seed = 0): number {
  if (arguments.length > 2) refuseCallback();
  checkSeed(seed);
  const bytes = bytesOf(key);
  const length = byteCount;
  let hash = (seed ^ length) | 0;
  let i = 0;

  for (; i + 4 <= length; i += 4) {
    let word = bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24);
    word = Math.imul(word, 0x5bd1e995);
    word = Math.imul(word ^ (word >>> 24), 0x5bd1e995);
    hash = Math.imul(hash, 0x5bd1e995) ^ word;
  }

  if (i < length) {
    for (let shift = 0; i < length; i++, shift += 8) hash ^= bytes[i]! << shift;
    hash = Math.imul(hash, 0x5bd1e995);
  }

  hash = Math.imul(hash ^ (hash >>> 13), 0x5bd1e995);
  return (hash ^ (hash >>> 15)) >>> 0;
}

/**
 * Returns MurmurHash64A, as an unsigned 64-bit integer. Redis' PFADD uses the seed 0xadc83b19n. Only the lowest 64 bits
 * of the seed are used.
 *
 * @example
 * ```ts
 * import { murmur64a } from '@dsys/hash';
 *
 * const digest = murmur64a('user:42');
 * ```
 */
export function murmur64a(key: Key, seed = 0n): bigint {
  murmur64aLanes(key, result, lowOf(seed), highOf(seed));
  return toBigInt(result, 2);
}

/**
 * Writes the MurmurHash64A to `out[0]` (low) and `out[1]` (high).
 *
 * @example
 * ```ts
 * import { murmur64aLanes } from '@dsys/hash';
 *
 * const lanes = new Uint32Array(2);
 * murmur64aLanes('user:42', lanes);
 * ```
 */
export function murmur64aLanes(key: Key, out: Uint32Array, seedLow = 0, seedHigh = 0): void {
  checkSeed(seedLow);
  checkSeed(seedHigh);
  checkOut(out, 2);
  const kernel = murmurKernel();
  const count = kernel === null ? -1 : putKey(kernel, key);
  if (count < 0) return plainMurmur64a(key, out, seedLow, seedHigh);
  kernel!.murmur64a(count, seedLow | 0, seedHigh | 0);
  out[0] = kernel!.result[0]!;
  out[1] = kernel!.result[1]!;
}

function plainMurmur64a(key: Key, out: Uint32Array, seedLow: number, seedHigh: number): void {
  const M = 0x5bd1e995;
  const M_HIGH = 0xc6a4a793;
  const bytes = bytesOf(key);
  const length = byteCount;

  // seed xor length * m
  let low = seedLow ^ Math.imul(length, M);
  let high = seedHigh ^ mulHigh(Math.floor(length / 2 ** 32), length, M_HIGH, M);
  let i = 0;
  for (; i + 8 <= length; i += 8) {
    const wordLow = bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24);
    const wordHigh = bytes[i + 4]! | (bytes[i + 5]! << 8) | (bytes[i + 6]! << 16) | (bytes[i + 7]! << 24);
    // word = word * m; word = (word xor word >> 47) * m
    const onceHigh = mulHigh(wordHigh, wordLow, M_HIGH, M);
    const onceLow = Math.imul(wordLow, M) ^ (onceHigh >>> 15);
    // hash = (hash xor word) * m
    high ^= mulHigh(onceHigh, onceLow, M_HIGH, M);
    low ^= Math.imul(onceLow, M);
    high = mulHigh(high, low, M_HIGH, M);
    low = Math.imul(low, M);
  }

  if (i < length) {
    for (let shift = 0; shift < 32 && i < length; i++, shift += 8) low ^= bytes[i]! << shift;
    for (let shift = 0; i < length; i++, shift += 8) high ^= bytes[i]! << shift;
    high = mulHigh(high, low, M_HIGH, M);
    low = Math.imul(low, M);
  }

  low ^= high >>> 15;
  high = mulHigh(high, low, M_HIGH, M);
  low = Math.imul(low, M);
  out[0] = low ^ (high >>> 15);
  out[1] = high;
}
