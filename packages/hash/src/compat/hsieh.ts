/**
 * Paul Hsieh's SuperFastHash, which twemproxy calls `hsieh`. It processes each four bytes as two 16-bit words, mixes in
 * the remaining bytes, and finishes with six shifts. It has more collisions than a good hash function, and is provided
 * for deployments that already use it.
 *
 * Source: P. Hsieh, "Hash functions" (2004-2008). As in twemproxy, the initial value is 0 instead of the key length,
 * and only the third trailing byte can be sign-extended.
 */
import { type ByteSign, byteCount, bytesOf, type Key, unusedBits } from '../keys/key.ts';

/**
 * Returns SuperFastHash, as an unsigned 32-bit integer. Pass `'signed'` to get the results of twemproxy.
 *
 * @example
 * ```ts
 * import { hsieh } from '@dsys/hash';
 *
 * const digest = hsieh('user:42');
 * ```
 */
export function hsieh(key: Key, sign: ByteSign = 'unsigned'): number {
  const unused = unusedBits(sign);
  const bytes = bytesOf(key);
  const length = byteCount;
  let hash = 0;
  let i = 0;

  for (; i + 4 <= length; i += 4) {
    hash = (hash + half(bytes, i)) | 0;
    hash = (hash << 16) ^ (half(bytes, i + 2) << 11) ^ hash;
    hash = (hash + (hash >>> 11)) | 0;
  }

  const rest = length - i;
  if (rest === 3) {
    const last = (bytes[i + 2]! << unused) >> unused;
    hash = (hash + half(bytes, i)) | 0;
    hash ^= (hash << 16) ^ (last << 18);
    hash = (hash + (hash >>> 11)) | 0;
  } else if (rest === 2) {
    hash = (hash + half(bytes, i)) | 0;
    hash ^= hash << 11;
    hash = (hash + (hash >>> 17)) | 0;
  } else if (rest === 1) {
    hash = (hash + bytes[i]!) | 0;
    hash ^= hash << 10;
    hash = (hash + (hash >>> 1)) | 0;
  }

  hash ^= hash << 3;
  hash = (hash + (hash >>> 5)) | 0;
  hash ^= hash << 4;
  hash = (hash + (hash >>> 17)) | 0;
  hash ^= hash << 25;
  return (hash + (hash >>> 6)) >>> 0;
}

const half = (bytes: Uint8Array, i: number): number => bytes[i]! | (bytes[i + 1]! << 8);
