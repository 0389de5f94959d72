/**
 * FNV, the Fowler-Noll-Vo hash: one multiplication and one XOR per byte.
 *
 *     FNV-1:  hash = (hash * prime) xor byte       FNV-1a:  hash = (hash xor byte) * prime
 *
 * It is provided for compatibility with older clients that use it for key placement. Use XXH32 in new code, because it
 * is faster and mixes the bits better. The 64-bit variants cost little more than the 32-bit ones, because their prime
 * is 2^40 + 435 and multiplying by 2^40 is a shift.
 *
 * Source: draft-eastlake-fnv (The FNV Non-Cryptographic Hash Algorithm), §2 and §5 for primes and offset bases. The
 * FNV-1a hash of 'a' is 0xe40c292c (32-bit) or 0xaf63dc4c8601ec8c (64-bit).
 */
import {
  type ByteSign,
  byteCount,
  bytesOf,
  encodedBytes,
  type Key,
  knownString,
  SHORT_STRING,
  unusedBits,
} from '../keys/key.ts';
import { checkOut, result, toBigInt } from '../lanes.ts';

/**
 * Returns the FNV-1 hash as an unsigned 32-bit integer. Pass `'signed'` to get the results of libmemcached and
 * twemproxy.
 *
 * @example
 * ```ts
 * import { fnv1_32 } from '@dsys/hash';
 *
 * const digest = fnv1_32('user:42');
 * ```
 */
export function fnv1_32(key: Key, sign: ByteSign = 'unsigned'): number {
  const unused = unusedBits(sign);
  if (typeof key === 'string' && key.length <= SHORT_STRING) {
    let hash = 0x811c9dc5 | 0;
    let seen = 0;
    const text = knownString(key);
    for (let i = 0, { length } = text; i < length; i++) {
      const code = String.prototype.charCodeAt.call(text, i);
      seen |= code;
      hash = Math.imul(hash, 0x01000193) ^ code;
    }
    if (seen < 0x80) return hash >>> 0;
  }

  const bytes = encodedBytes(key);
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < byteCount; i++) hash = Math.imul(hash, 0x01000193) ^ ((bytes[i]! << unused) >> unused);
  return hash >>> 0;
}

/**
 * Returns the FNV-1a hash as an unsigned 32-bit integer. Pass `'signed'` to get the results of libmemcached and
 * twemproxy.
 *
 * @example
 * ```ts
 * import { fnv1a_32 } from '@dsys/hash';
 *
 * const digest = fnv1a_32('user:42');
 * ```
 */
export function fnv1a_32(key: Key, sign: ByteSign = 'unsigned'): number {
  const unused = unusedBits(sign);
  if (typeof key === 'string' && key.length <= SHORT_STRING) {
    let hash = 0x811c9dc5 | 0;
    let seen = 0;
    const text = knownString(key);
    for (let i = 0, { length } = text; i < length; i++) {
      const code = String.prototype.charCodeAt.call(text, i);
      seen |= code;
      hash = Math.imul(hash ^ code, 0x01000193);
    }
    if (seen < 0x80) return hash >>> 0;
  }

  const bytes = encodedBytes(key);
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < byteCount; i++) hash = Math.imul(hash ^ ((bytes[i]! << unused) >> unused), 0x01000193);
  return hash >>> 0;
}

/**
 * Returns the FNV-1 hash as an unsigned 64-bit integer. The `fnv1_64` of libmemcached and twemproxy is its lower
 * half with `'signed'` bytes.
 *
 * @example
 * ```ts
 * import { fnv1_64 } from '@dsys/hash';
 *
 * const digest = fnv1_64('user:42');
 * ```
 */
export function fnv1_64(key: Key, sign: ByteSign = 'unsigned'): bigint {
  fnv1_64Lanes(key, result, sign);
  return toBigInt(result, 2);
}

/**
 * Writes the 64-bit FNV-1 hash to `out[0]` (low) and `out[1]` (high).
 *
 * @example
 * ```ts
 * import { fnv1_64Lanes } from '@dsys/hash';
 *
 * const lanes = new Uint32Array(2);
 * fnv1_64Lanes('user:42', lanes);
 * ```
 */
export function fnv1_64Lanes(key: Key, out: Uint32Array, sign: ByteSign = 'unsigned'): void {
  const unused = unusedBits(sign);
  checkOut(out, 2);
  const bytes = bytesOf(key);
  let low = 0x84222325 | 0;
  let high = 0xcbf29ce4 | 0;

  for (let i = 0; i < byteCount; i++) {
    const byte = (bytes[i]! << unused) >> unused;
    high = highTimesPrime(low, high) ^ (byte >> 31);
    low = Math.imul(low, 435) ^ byte;
  }

  out[0] = low;
  out[1] = high;
}

/**
 * Returns the FNV-1a hash as an unsigned 64-bit integer. The `fnv1a_64` of libmemcached and twemproxy is its lower
 * half with `'signed'` bytes.
 *
 * @example
 * ```ts
 * import { fnv1a_64 } from '@dsys/hash';
 *
 * const digest = fnv1a_64('user:42');
 * ```
 */
export function fnv1a_64(key: Key, sign: ByteSign = 'unsigned'): bigint {
  fnv1a_64Lanes(key, result, sign);
  return toBigInt(result, 2);
}

/**
 * Writes the 64-bit FNV-1a hash to `out[0]` (low) and `out[1]` (high).
 *
 * @example
 * ```ts
 * import { fnv1a_64Lanes } from '@dsys/hash';
 *
 * const lanes = new Uint32Array(2);
 * fnv1a_64Lanes('user:42', lanes);
 * ```
 */
export function fnv1a_64Lanes(key: Key, out: Uint32Array, sign: ByteSign = 'unsigned'): void {
  const unused = unusedBits(sign);
  checkOut(out, 2);
  const bytes = bytesOf(key);
  let low = 0x84222325 | 0;
  let high = 0xcbf29ce4 | 0;

  for (let i = 0; i < byteCount; i++) {
    const byte = (bytes[i]! << unused) >> unused;
    low ^= byte;
    high = highTimesPrime(low, high ^ (byte >> 31));
    low = Math.imul(low, 435);
  }

  out[0] = low;
  out[1] = high;
}

/** Returns the upper lane of (high, low) * (2^40 + 435). The lower lane is `imul(low, 435)`. */
const highTimesPrime = (low: number, high: number): number =>
  (Math.imul(high, 435) + (low << 8) + (((low >>> 16) * 435 + (((low & 0xffff) * 435) >>> 16)) >>> 16)) | 0;
