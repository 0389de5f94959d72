/**
 * The classic layout: a key sets `hashCount` bits anywhere in the filter (Bloom, "Space/time trade-offs in hash coding
 * with allowable errors", 1970). It needs the fewest bits, but one access to memory for each bit of a key.
 *
 * The positions come from one 64-bit hash by enhanced double hashing (Dillinger, Manolios, "Bloom filters in
 * probabilistic verification", 2004, §5.2): a is the upper half, b the lower one, and after each position `a += b`,
 * then `b += 1, 2, 3 …`, modulo 2^32.
 *
 *     a = 10110…00111      its position among the words: a × wordCount >>> 32      its bit in that word: a & 31
 *
 * §5.2 reduces a modulo the number of bits. Selecting the word by multiplication and the bit by the lowest five bits
 * avoids the division. For filters of up to 2^32 bits, the bias is at most 1/32.
 */
import { multiplyHigh } from './multiply-high.js';

/** Sets the bits of one hash. */
export function insertAnywhere(words: Uint32Array, hashCount: number, low: number, high: number): void {
  const wordCount = words.length;
  let a = high | 0;
  let b = low | 0;
  for (let i = 1; i <= hashCount; i++) {
    words[multiplyHigh(a, wordCount)]! |= 1 << a;
    a = (a + b) | 0;
    b = (b + i) | 0;
  }
}

/** Whether all bits of one hash are set. */
export function isAnywhere(words: Uint32Array, hashCount: number, low: number, high: number): boolean {
  const wordCount = words.length;
  let a = high | 0;
  let b = low | 0;
  for (let i = 1; i <= hashCount; i++) {
    if (((words[multiplyHigh(a, wordCount)]! >>> a) & 1) === 0) return false;
    a = (a + b) | 0;
    b = (b + i) | 0;
  }
  return true;
}
