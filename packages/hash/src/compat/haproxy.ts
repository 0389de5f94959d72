/**
 * The hash functions of HAProxy's `hash-type` setting: three simple string hashes and the `avalanche` integer mixer.
 * HAProxy also uses the mixer to place its servers on the ring. Its fourth string hash, `crc32`, is in `crc.ts`.
 *
 *     sdbm   hash * 65599 + byte      djb2   hash * 33 + byte      wt6   two words with data-dependent rotations
 *
 * Source: HAProxy configuration manual, `hash-type`; sdbm by Ozan Yigit, djb2 by Daniel Bernstein, wt6 by Willy Tarreau
 * (haproxy list, October 2013). The mix is one of Bob Jenkins' 32-bit integer hashes ("Integer Hash Function", six
 * shifts), times 3221225473, a prime near 3 · 2^30.
 */
import { byteCount, bytesOf, checkSeed, type Key } from '../keys/key.ts';

/**
 * Returns sdbm, as an unsigned 32-bit integer: HAProxy's default.
 *
 * @example
 * ```ts
 * import { sdbm } from '@dsys/hash';
 *
 * const digest = sdbm('user:42');
 * ```
 */
export function sdbm(key: Key): number {
  const bytes = bytesOf(key);
  let hash = 0;
  for (let i = 0; i < byteCount; i++) hash = (Math.imul(hash, 65_599) + bytes[i]!) | 0;
  return hash >>> 0;
}

/**
 * Returns djb2 (the additive variant, not XOR) as an unsigned 32-bit integer.
 *
 * @example
 * ```ts
 * import { djb2 } from '@dsys/hash';
 *
 * const digest = djb2('user:42');
 * ```
 */
export function djb2(key: Key): number {
  const bytes = bytesOf(key);
  let hash = 5381;
  for (let i = 0; i < byteCount; i++) hash = (Math.imul(hash, 33) + bytes[i]!) | 0;
  return hash >>> 0;
}

/**
 * Returns wt6, as an unsigned 32-bit integer.
 *
 * @example
 * ```ts
 * import { wt6 } from '@dsys/hash';
 *
 * const digest = wt6('user:42');
 * ```
 */
export function wt6(key: Key): number {
  const bytes = bytesOf(key);
  let first = 0xa53c965a | 0;
  let second = 0x5ca6953a;
  let firstTurn = 6;
  let secondTurn = 18;

  for (let i = 0; i < byteCount; i++) {
    first = ~(first ^ bytes[i]!);
    second = ~(second + bytes[i]!);
    const turned = (second << firstTurn) | (second >>> (32 - firstTurn));
    second = (first << secondTurn) | (first >>> (32 - secondTurn));
    first = turned;
    const turns = ((first >>> 16) ^ second) & 0xffff;
    firstTurn = turns & 31;
    secondTurn = turns >>> 11;
  }

  return (first ^ second) >>> 0;
}

/**
 * Applies HAProxy's avalanche mixer to a 32-bit integer, so that every input bit affects every output bit. The result
 * is unsigned. `hash-type consistent FUNCTION avalanche` is `haproxyAvalanche(FUNCTION(key))`; point k of server `id`
 * lies at `haproxyAvalanche(id * 4096 + k)`.
 *
 * @example
 * ```ts
 * import { haproxyAvalanche } from '@dsys/hash';
 *
 * const digest = haproxyAvalanche(4096);
 * ```
 */
export function haproxyAvalanche(value: number): number {
  checkSeed(value);
  let a = value | 0;
  a = (a + 0x7ed55d16 + (a << 12)) | 0;
  a = a ^ 0xc761c23c ^ (a >>> 19);
  a = (a + 0x165667b1 + (a << 5)) | 0;
  a = (a + 0xd3a2646c) ^ (a << 9);
  a = (a + 0xfd7046c5 + (a << 3)) | 0;
  a = a ^ 0xb55a4f09 ^ (a >>> 16);
  return Math.imul(a, 3_221_225_473) >>> 0;
}
