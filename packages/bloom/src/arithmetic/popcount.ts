/**
 * Counts the set bits of a 32-bit word by summing groups of 2, 4 and 8 bits in parallel (Warren, "Hacker's Delight",
 * §5-1).
 */
export const popcount = (word: number): number => {
  const pairs = word - ((word >>> 1) & 0x55555555);
  const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
};

/** Counts the set bits of all words. */
export function countBits(words: Uint32Array): number {
  let set = 0;
  for (let i = 0; i < words.length; i++) set += popcount(words[i]!);
  return set;
}
