/**
 * The split-block layout: all of a key's bits lie in one 256-bit block (half a cache line), so each operation needs
 * only one memory access. A block consists of eight 32-bit words, and a key sets one bit in each:
 *
 *     XXH64 of the key     high ───▸ block index                    low × salt ───▸ bit index (0..31) in each word
 *
 *     block 17             ····1···   1·······   ······1·   …       (8 words of 32 bits)
 *
 * Blocks fill unevenly, and fuller blocks cause more false positives. At a rate of 1 %, this layout therefore needs
 * about 10 % more bits than `classic`, which `filter/sizing.ts` accounts for. It is bit-compatible with Parquet (Apache
 * Parquet format, BloomFilter.md). The idea comes from Putze, Sanders, Singler, "Cache-, hash- and space-efficient
 * Bloom filters", 2007.
 */
import { multiplyHigh } from '../arithmetic/multiply-high.ts';
import { popcount } from '../arithmetic/popcount.ts';

/** Number of 32-bit words per block. */
export const BLOCK_WORDS = 8;

// The salts from BloomFilter.md are repeated as literals, because bundlers turn module-level constants into variables.

/**
 * Sets the bits for one hash. It does not report whether any bit changed, because that would take 11 ns. Callers that
 * need to know call `isInBlock` first.
 */
export function insertIntoBlock(words: Uint32Array, low: number, high: number): void {
  const at = multiplyHigh(high, words.length >>> 3) << 3;
  words[at]! |= 1 << (Math.imul(low, 0x47b6137b) >>> 27);
  words[at + 1]! |= 1 << (Math.imul(low, 0x44974d91) >>> 27);
  words[at + 2]! |= 1 << (Math.imul(low, 0x8824ad5b) >>> 27);
  words[at + 3]! |= 1 << (Math.imul(low, 0xa2b7289d) >>> 27);
  words[at + 4]! |= 1 << (Math.imul(low, 0x705495c7) >>> 27);
  words[at + 5]! |= 1 << (Math.imul(low, 0x2df1424b) >>> 27);
  words[at + 6]! |= 1 << (Math.imul(low, 0x9efc4947) >>> 27);
  words[at + 7]! |= 1 << (Math.imul(low, 0x5c6bfb31) >>> 27);
}

/** Whether all bits of one hash are set. */
export function isInBlock(words: Uint32Array, low: number, high: number): boolean {
  // A local `imul` keeps the bytecode small enough for V8 to inline this function into a caller's loop.
  const { imul } = Math;
  const at = multiplyHigh(high, words.length >>> 3) << 3;
  return (
    ((words[at]! >>> (imul(low, 0x47b6137b) >>> 27)) &
      (words[at | 1]! >>> (imul(low, 0x44974d91) >>> 27)) &
      (words[at | 2]! >>> (imul(low, 0x8824ad5b) >>> 27)) &
      (words[at | 3]! >>> (imul(low, 0xa2b7289d) >>> 27)) &
      (words[at | 4]! >>> (imul(low, 0x705495c7) >>> 27)) &
      (words[at | 5]! >>> (imul(low, 0x2df1424b) >>> 27)) &
      (words[at | 6]! >>> (imul(low, 0x9efc4947) >>> 27)) &
      (words[at | 7]! >>> (imul(low, 0x5c6bfb31) >>> 27)) &
      1) !==
    0
  );
}

/**
 * Returns the current false positive rate. A block's rate is the product of the fractions of set bits in its eight
 * words, and the result is the mean over all blocks.
 */
export function rateOfBlocks(words: Uint32Array): number {
  let sum = 0;
  let product = 1;
  for (let i = 0; i < words.length; i++) {
    product *= popcount(words[i]!) / 32;
    if ((i & 7) < 7) continue;
    sum += product;
    product = 1;
  }
  return (sum * BLOCK_WORDS) / words.length;
}
