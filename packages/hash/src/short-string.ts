/**
 * Packs the characters of a short string into `words`, four per word in little-endian order. Returns false if the
 * string is not ASCII, in which case `words` does not hold its UTF-8 encoding.
 */
export function readShort(key: string, words: Int32Array): boolean {
  const { length } = key;
  let seen = 0;
  let i = 0;
  for (; i + 4 <= length; i += 4) {
    const c0 = key.charCodeAt(i);
    const c1 = key.charCodeAt(i + 1);
    const c2 = key.charCodeAt(i + 2);
    const c3 = key.charCodeAt(i + 3);
    seen |= c0 | c1 | c2 | c3;
    words[i >>> 2] = c0 | (c1 << 8) | (c2 << 16) | (c3 << 24);
  }
  const at = i >>> 2;
  let word = 0;
  for (let shift = 0; i < length; i++, shift += 8) {
    const code = key.charCodeAt(i);
    seen |= code;
    word |= code << shift;
  }
  words[at] = word;
  return seen < 0x80;
}
