/**
 * Maps a 64-bit hash to a register index and a rank. The first p bits are the index. The rank is the 1-based position
 * of the first set bit after them (ρ in Flajolet et al. 2007, Figure 3).
 *
 *     p = 4      1011 0001······      index 11, rank 4         one hash in sixteen has a rank of 4
 *                1011 1·········      index 11, rank 1         half of all hashes have a rank of 1
 *                1011 000 … 000       index 11, rank 65 − p    as if a 1 came after the last bit
 *
 * A register with rank r has therefore seen about 2^r distinct items. Redis, PostgreSQL and DataSketches use different
 * bits and hash functions, which their subdirectories implement.
 *
 * A *token* is a hash compressed to 32 bits that preserves the index and rank at every precision up to 26. It consists
 * of the first 26 bits of the hash and a 6-bit count of the zeros that follow them (0..38). Two distinct hashes have
 * the same token with probability 2^−26 / 3. The encoding comes from hash4j (Ertl, "UltraLogLog", 2023, §"Sparse mode")
 * and resembles the sparse encoding of HyperLogLog++ (Heule et al. 2013, §5.3).
 */

/** Number of index bits in a token, which is also the highest precision that tokens support. */
export const TOKEN_INDEX_BITS = 26;

/** Maximum number of zeros that can follow the index of a token. */
export const MAX_ZEROS = 38;

/** Rank of a hash at precision p, 1..65 − p. */
export function rankOf(low: number, high: number, precision: number): number {
  const rest = high << precision;
  return rest !== 0 ? Math.clz32(rest) + 1 : 33 - precision + Math.clz32(low);
}

/** The token of a hash, 0..2^32−1. */
export function tokenOf(low: number, high: number): number {
  const rest = high << TOKEN_INDEX_BITS;
  const zeros = rest !== 0 ? Math.clz32(rest) : 6 + Math.clz32(low);
  return ((high & 0xffff_ffc0) | zeros) >>> 0;
}

/** Rank of a token at precision p. Its index is `token >>> (32 - p)`. */
export function rankOfToken(token: number, precision: number): number {
  const rest = (token & 0xffff_ffc0) << precision;
  return rest !== 0 ? Math.clz32(rest) + 1 : TOKEN_INDEX_BITS - precision + (token & 63) + 1;
}

/**
 * Counts the trailing zeros of a hash after discarding its low p bits. Returns 64 − p if all remaining bits are zero.
 * Used by dialects that take the index from the low bits.
 */
export function zerosAbove(low: number, high: number, precision: number): number {
  const rest = low >>> precision;
  // `rest & -rest` isolates the lowest set bit.
  if (rest !== 0) return 31 - Math.clz32(rest & -rest);
  return high !== 0 ? 63 - precision - Math.clz32(high & -high) : 64 - precision;
}

/** Counts the leading zeros of a 64-bit value, 0..64. */
export const leadingZeros = (low: number, high: number): number =>
  high !== 0 ? Math.clz32(high) : 32 + Math.clz32(low);
