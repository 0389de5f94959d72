/**
 * The split-block layout: all bits of a key lie in one block of 256 bits, which is half a cache line, so that a key
 * costs one access to memory. A block is eight words, and a key sets one bit in each of them:
 *
 *     XXH64 of the key     high ───▸ which block                    low × salt ───▸ which bit, 0..31, of each word
 *
 *     block 17             ····1···   1·······   ······1·   …       (each word 32 bits wide, 8 of them)
 *
 * Blocks fill unevenly, and fuller ones give more false positives. For a rate of 1 %, this takes some 10 % more bits
 * than `classic`; `sizing.ts` accounts for it. The filter is that of Parquet, bit for bit (Apache Parquet format,
 * BloomFilter.md). The idea is from Putze, Sanders, Singler, "Cache-, hash- and space-efficient Bloom filters", 2007.
 */
import { multiplyHigh } from './multiply-high.js';
import { popcount } from './popcount.js';

/** Words of a block. */
export const BLOCK_WORDS = 8;

// The salts of BloomFilter.md are literals in each loop: bundlers turn constants of a module into variables.

/**
 * Sets the bits of one hash. It doesn't return whether a bit was unset before, since that would take 11 ns. Callers
 * that need it call `isInBlock` first.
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
  const at = multiplyHigh(high, words.length >>> 3) << 3;
  return (
    ((words[at]! >>> (Math.imul(low, 0x47b6137b) >>> 27)) &
      (words[at + 1]! >>> (Math.imul(low, 0x44974d91) >>> 27)) &
      (words[at + 2]! >>> (Math.imul(low, 0x8824ad5b) >>> 27)) &
      (words[at + 3]! >>> (Math.imul(low, 0xa2b7289d) >>> 27)) &
      (words[at + 4]! >>> (Math.imul(low, 0x705495c7) >>> 27)) &
      (words[at + 5]! >>> (Math.imul(low, 0x2df1424b) >>> 27)) &
      (words[at + 6]! >>> (Math.imul(low, 0x9efc4947) >>> 27)) &
      (words[at + 7]! >>> (Math.imul(low, 0x5c6bfb31) >>> 27)) &
      1) !==
    0
  );
}

/**
 * Returns the false positive rate for the current bits: the mean over all blocks of the product of their words'
 * shares of set bits.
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
