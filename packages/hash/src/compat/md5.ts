/**
 * MD5, for placement only: NOT FOR SECURITY. Anyone can make two keys with the same MD5. Where that matters, use
 * SHA-256 from `@noble/hashes` or the platform.
 *
 * MD5 is provided because ketama, the consistent hashing scheme of memcached clients, is based on it. The 16 bytes of
 * MD5('10.0.1.1:11211-0') give four points on the ring, and the first four bytes of MD5(key) give the key's position. A
 * client computes one digest per lookup, but general-purpose libraries are slow for short strings. Per second,
 * `@noble/hashes` hashes 0.6 million, and `node:crypto` 0.9 million (`createHash`) to 1.4 million (`hash`). This
 * implementation hashes 6 to 7 million, runs in every runtime, and is tested against both libraries.
 *
 * Source: RFC 1321, §3; the steps of §3.4 are in `md5-compression.ts`. The MD5 of the empty input is
 * d41d8cd98f00b204e9800998ecf8427e.
 *
 * `docs/decisions/0006-own-md5-and-xxh64.md` has the reasons for not using a library.
 */
import { byteCount, encodedBytes, type Key } from '../keys/key.ts';
import { checkOut } from '../lanes.ts';
import { compress } from './md5-compression.ts';

/** The longest string that fits into one block together with the padding bit and the 8-byte length. */
const ONE_BLOCK = 55;

/** The current 16-word message block and the digest state. Neither carries data between calls. */
const block: Int32Array = /* @__PURE__ */ new Int32Array(16);
const state: Int32Array = /* @__PURE__ */ new Int32Array(4);

/**
 * Returns the MD5 of a key as 16 bytes, for placement, not for security. Throws `TypeError` or `RangeError` for an
 * invalid key.
 *
 * @example
 * ```ts
 * import { md5 } from '@dsys/hash';
 *
 * const digest = md5('user:42');
 * ```
 */
export function md5(key: Key): Uint8Array {
  digest(key);
  const out = new Uint8Array(16);
  for (let i = 0; i < 16; i++) out[i] = state[i >> 2]! >>> (8 * (i & 3));
  return out;
}

/**
 * Writes the MD5 of a key to `out` as four words, each four bytes of the digest read as little-endian: the ketama
 * points of a label, in order. For placement, not for security.
 *
 * @example
 * ```ts
 * import { md5Lanes } from '@dsys/hash';
 *
 * const lanes = new Uint32Array(4);
 * md5Lanes('user:42', lanes);
 * ```
 */
export function md5Lanes(key: Key, out: Uint32Array): void {
  checkOut(out, 4);
  digest(key);
  out[0] = state[0]!;
  out[1] = state[1]!;
  out[2] = state[2]!;
  out[3] = state[3]!;
}

/**
 * Returns the first word of `md5Lanes`, as an unsigned 32-bit integer: the position of a key on a ketama ring. It is
 * about 10 % faster than `md5Lanes`. For placement, not for security.
 *
 * @example
 * ```ts
 * import { md5Word } from '@dsys/hash';
 *
 * const digest = md5Word('user:42');
 * ```
 */
export function md5Word(key: Key): number {
  digest(key);
  return state[0]! >>> 0;
}

function digest(key: Key): void {
  state[0] = 0x67452301;
  state[1] = 0xefcdab89;
  state[2] = 0x98badcfe;
  state[3] = 0x10325476;

  if (typeof key === 'string' && key.length <= ONE_BLOCK && fillFromString(key, key.length)) {
    compress(block, state);
    return;
  }

  const bytes = encodedBytes(key);
  const length = byteCount;
  let i = 0;
  for (; i + 64 <= length; i += 64) {
    fillFromBytes(bytes, i, 64);
    compress(block, state);
  }

  fillFromBytes(bytes, i, length - i);
  if (length - i > ONE_BLOCK) {
    compress(block, state);
    block.fill(0);
  }

  block[14] = length << 3;
  block[15] = Math.floor(length / 2 ** 29);
  compress(block, state);
}

/** Fills `block` with a short ASCII string, its padding and its length. Returns false if the string is not ASCII. */
function fillFromString(key: string, length: number): boolean {
  const { charCodeAt } = String.prototype;
  let seen = 0;
  let i = 0;
  let word = 0;
  for (; i + 4 <= length; i += 4) {
    const a = charCodeAt.call(key, i);
    const b = charCodeAt.call(key, i + 1);
    const c = charCodeAt.call(key, i + 2);
    const d = charCodeAt.call(key, i + 3);
    seen |= a | b | c | d;
    block[word++] = a | (b << 8) | (c << 16) | (d << 24);
  }

  let rest = 0x80 << (8 * (length & 3));
  for (let shift = 0; i < length; i++, shift += 8) {
    const code = charCodeAt.call(key, i);
    seen |= code;
    rest |= code << shift;
  }

  block[word++] = rest;
  while (word < 14) block[word++] = 0;
  block[14] = length << 3;
  block[15] = 0;
  return seen < 0x80;
}

/** Fills `block` with `count` bytes. If `count` is less than 64, appends the padding bit and zeros. */
function fillFromBytes(bytes: Uint8Array, start: number, count: number): void {
  for (let word = 0; word < count >> 2; word++) {
    const i = start + 4 * word;
    block[word] = bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24);
  }
  if (count === 64) return;
  let rest = 0x80 << (8 * (count & 3));
  for (let j = count & ~3; j < count; j++) rest |= bytes[start + j]! << (8 * (j & 3));
  block[count >> 2] = rest;
  block.fill(0, (count >> 2) + 1);
}
