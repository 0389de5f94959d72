/**
 * Scans of a counting filter's counters. Each step handles a 32-bit word, which holds eight counters of 4 bits or four of
 * 8 bits. To keep a carry from reaching the next counter, sums leave out each counter's top bit, and handle it separately.
 *
 * Words are read through a `DataView`, because a caller's array need not be aligned.
 */
import { popcount } from '../arithmetic/popcount.ts';

/** Counter width in bits. Counters saturate at 15 or 255. */
export type CounterBits = 4 | 8;

/** Adds each counter of `theirs` to that of `ours`. A sum above the maximum saturates. */
export function addCounters(ours: Uint8Array, theirs: Uint8Array, counterBits: CounterBits): void {
  const target = viewOf(ours);
  const source = viewOf(theirs);
  const topBits = topBitsOf(counterBits);
  const maxCounter = (1 << counterBits) - 1;
  for (let at = 0, { length } = ours; at < length; at += 4) {
    const a = target.getInt32(at, true);
    const b = source.getInt32(at, true);
    const lowerSum = (a & ~topBits) + (b & ~topBits);
    const sum = lowerSum ^ ((a ^ b) & topBits);

    // A counter overflows if at least two of its three top bits are set: in a, in b and in the lower sum.
    const overflows = ((a & b) | ((a | b) & lowerSum)) & topBits;
    target.setInt32(at, sum | Math.imul(overflows >>> (counterBits - 1), maxCounter), true);
  }
}

/** Returns the number of counters that have the maximum value. */
export function countSaturated(counters: Uint8Array, counterBits: CounterBits): number {
  const view = viewOf(counters);
  const topBits = topBitsOf(counterBits);
  let count = 0;
  for (let at = 0, { length } = counters; at < length; at += 4) {
    const word = view.getInt32(at, true);
    // Adding 1 to the lower bits carries into the top bit only if they are all set.
    const saturated = ((word & ~topBits) + (topBits >>> (counterBits - 1))) & word & topBits;
    if (saturated !== 0) count += popcount(saturated);
  }
  return count;
}

/** Returns one bit per counter, which is set unless the counter is 0. */
export function nonZeroBits(counters: Uint8Array, counterBits: CounterBits): Uint32Array {
  const view = viewOf(counters);
  const bits = new Uint8Array(counters.length / counterBits);
  const { length } = bits;
  if (counterBits === 4) {
    for (let i = 0; i < length; i++) bits[i] = gatherEight(markNonZero(view.getInt32(4 * i, true), 0x7777_7777));
  } else {
    for (let i = 0; i < length; i++) {
      const first = gatherFour(markNonZero(view.getInt32(8 * i, true), 0x7f7f_7f7f));
      const second = gatherFour(markNonZero(view.getInt32(8 * i + 4, true), 0x7f7f_7f7f));
      bits[i] = first | (second << 4);
    }
  }
  return new Uint32Array(bits.buffer);
}

/** Sets only the top bit of each counter that is not 0. The sum carries into that bit unless the lower bits are all 0. */
const markNonZero = (word: number, lowerBits: number): number => (((word & lowerBits) + lowerBits) | word) & ~lowerBits;

/** Moves the top bits of a word's four bytes to bits 0 to 3. The product shifts each by its own distance. */
const gatherFour = (topBits: number): number => Math.imul(topBits, 0x0020_4081) >>> 28;

/** Moves the top bits of a word's eight nibbles to bits 0 to 7. It first joins the two bits of each byte. */
const gatherEight = (topBits: number): number =>
  Math.imul((topBits | (topBits << 3)) & 0xc0c0_c0c0, 0x0004_1041) >>> 24;

/** A word in which only the top bit of each counter is set. */
const topBitsOf = (counterBits: CounterBits): number => (counterBits === 4 ? 0x8888_8888 : 0x8080_8080) | 0;

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
