/**
 * The classic layout: a key sets `hashCount` bits anywhere in the filter (Bloom, "Space/time trade-offs in hash coding
 * with allowable errors", 1970). It is the most compact layout, but needs one memory access per bit.
 *
 * The positions are derived from one 64-bit hash by enhanced double hashing (Dillinger, Manolios, "Bloom filters in
 * probabilistic verification", 2004, §5.2). Initially, a is the high half of the hash and b is the low half. After the
 * i-th position, `a += b` and then `b += i`, both modulo 2^32.
 *
 *     a = 10110…00111      word index: a × wordCount >>> 32      bit within the word: a & 31
 *
 * The paper reduces a modulo the number of bits. This implementation avoids the division by selecting the word with a
 * multiplication and the bit with the low five bits. For filters of up to 2^32 bits, the bias is at most 1/32.
 */
import { multiplyHigh } from '../arithmetic/multiply-high.ts';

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
