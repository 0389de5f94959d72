/** Encodes strings as UTF-8, directly into a kernel's memory. */
import { textEncoder } from './key.js';

/** Writes a string to the start of `bytes`, and returns its length in bytes, or -1 if it may not fit. */
export function putUtf8(key: string, bytes: Uint8Array): number {
  const { length } = key;
  // A UTF-16 code unit takes at most 3 bytes.
  if (3 * length > bytes.length) return -1;
  // Up to this length, a loop is faster than the fixed cost of `encodeInto`.
  const written = length <= 24 ? putShort(key, length, bytes) : -1;
  return written >= 0 ? written : textEncoder().encodeInto(key, bytes).written;
}

/** Returns -1 at the first surrogate, because `encodeInto` handles pairs and lone surrogates. */
function putShort(key: string, length: number, bytes: Uint8Array): number {
  const { charCodeAt } = String.prototype;
  let at = 0;
  for (let i = 0; i < length; i++) {
    const code = charCodeAt.call(key, i);
    if (code < 0x80) {
      bytes[at++] = code;
      continue;
    }

    if (code < 0x800) {
      bytes[at++] = 0xc0 | (code >> 6);
    } else {
      if ((code & 0xf800) === 0xd800) return -1;
      bytes[at++] = 0xe0 | (code >> 12);
      bytes[at++] = 0x80 | ((code >> 6) & 0x3f);
    }

    bytes[at++] = 0x80 | (code & 0x3f);
  }
  return at;
}

/**
 * Packs a short string into `words`, four characters per word in little-endian order. Returns false as soon as it finds
 * a character that is not ASCII.
 */
export function putAscii(key: string, length: number, words: Int32Array): boolean {
  const { charCodeAt } = String.prototype;
  let i = 0;
  for (; i + 4 <= length; i += 4) {
    const c0 = charCodeAt.call(key, i);
    const c1 = charCodeAt.call(key, i + 1);
    const c2 = charCodeAt.call(key, i + 2);
    const c3 = charCodeAt.call(key, i + 3);
    if ((c0 | c1 | c2 | c3) >= 0x80) return false;
    words[i >>> 2] = c0 | (c1 << 8) | (c2 << 16) | (c3 << 24);
  }

  const at = i >>> 2;
  let word = 0;
  for (let shift = 0; i < length; i++, shift += 8) {
    const code = charCodeAt.call(key, i);
    if (code >= 0x80) return false;
    word |= code << shift;
  }

  words[at] = word;
  return true;
}
