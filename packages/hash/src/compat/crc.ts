/**
 * Cyclic redundancy checks. A CRC treats the key as a polynomial over GF(2), and is the remainder after division by a
 * fixed generator polynomial.
 *
 *     CRC-16/XMODEM   x^16 + x^12 + x^5 + 1, MSB first, initial value 0     Redis Cluster: slot = crc16(key) mod 16384
 *     CRC-32          0x04c11db7, LSB first, inverted before and after      zlib, nginx, HAProxy, memcached clients
 *
 * A 256-entry table, built on first use, reduces the work to one lookup per byte.
 *
 * Source: Redis Cluster specification, "Key distribution model" and its appendix; RFC 1952 §8 (CRC-32). The standard
 * check values, for the input '123456789', are 0x31c3 and 0xcbf43926.
 */
import { refuseCallback } from '../errors.ts';
import { byteCount, bytesOf, checkSeed, encodedBytes, type Key, knownString, SHORT_STRING } from '../keys/key.ts';

let table16: Uint16Array | undefined;
let table32: Int32Array | undefined;

/**
 * Returns the CRC-16/XMODEM of a key, from 0 to 65535.
 *
 * @example
 * ```ts
 * import { crc16 } from '@dsys/hash';
 *
 * crc16('123456789'); // 0x31c3
 * ```
 */
export function crc16(key: Key): number {
  const table = (table16 ??= makeTable16());
  if (typeof key === 'string' && key.length <= SHORT_STRING) {
    let crc = 0;
    let seen = 0;
    const text = knownString(key);
    for (let i = 0, { length } = text; i < length; i++) {
      const code = String.prototype.charCodeAt.call(text, i);
      seen |= code;
      crc = ((crc << 8) & 0xffff) ^ table[((crc >>> 8) ^ code) & 0xff]!;
    }
    if (seen < 0x80) return crc;
  }

  const bytes = encodedBytes(key);
  let crc = 0;
  for (let i = 0; i < byteCount; i++) crc = ((crc << 8) & 0xffff) ^ table[(crc >>> 8) ^ bytes[i]!]!;
  return crc;
}

/**
 * Returns twemproxy's `crc16`, an unsigned 32-bit integer. Its register is never truncated, so shifted-out bits remain
 * in the upper half. The lower 16 bits equal {@link crc16}.
 *
 * @example
 * ```ts
 * import { crc16Uncut } from '@dsys/hash';
 *
 * crc16Uncut('123456789') & 0xffff; // 0x31c3
 * ```
 */
export function crc16Uncut(key: Key): number {
  const table = (table16 ??= makeTable16());
  const bytes = bytesOf(key);
  let crc = 0;
  for (let i = 0; i < byteCount; i++) crc = (crc << 8) ^ table[((crc >>> 8) ^ bytes[i]!) & 0xff]!;
  return crc >>> 0;
}

/**
 * Returns the CRC-32 of a key as an unsigned integer. The `crc32` of libmemcached and twemproxy is `(crc32(key) >>> 16)
 * & 0x7fff`.
 *
 * @param previous - The CRC of the preceding data, to continue from.
 * @example
 * ```ts
 * import { crc32 } from '@dsys/hash';
 *
 * console.log(crc32('b', crc32('a')) === crc32('ab')); // true
 * ```
 */
export function crc32(key: Key, previous = 0): number {
  if (arguments.length > 2) refuseCallback();
  checkSeed(previous);
  const table = (table32 ??= makeTable32());
  if (typeof key === 'string' && key.length <= SHORT_STRING) {
    let crc = ~previous;
    let seen = 0;
    const text = knownString(key);
    for (let i = 0, { length } = text; i < length; i++) {
      const code = String.prototype.charCodeAt.call(text, i);
      seen |= code;
      crc = (crc >>> 8) ^ table[(crc ^ code) & 0xff]!;
    }
    if (seen < 0x80) return ~crc >>> 0;
  }

  const bytes = encodedBytes(key);
  let crc = ~previous;
  for (let i = 0; i < byteCount; i++) crc = (crc >>> 8) ^ table[(crc ^ bytes[i]!) & 0xff]!;
  return ~crc >>> 0;
}

function makeTable16(): Uint16Array {
  const table = new Uint16Array(256);
  for (let byte = 0; byte < 256; byte++) {
    let remainder = byte << 8;
    for (let bit = 0; bit < 8; bit++) remainder = (remainder << 1) ^ (remainder & 0x8000 ? 0x1021 : 0);
    table[byte] = remainder;
  }
  return table;
}

function makeTable32(): Int32Array {
  const table = new Int32Array(256);
  for (let byte = 0; byte < 256; byte++) {
    let remainder = byte;
    // 0xedb88320 is 0x04c11db7 with its bits in reverse.
    for (let bit = 0; bit < 8; bit++) remainder = (remainder >>> 1) ^ (remainder & 1 ? 0xedb88320 : 0);
    table[byte] = remainder;
  }
  return table;
}
