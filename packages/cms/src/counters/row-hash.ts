/**
 * Maps a key to one column in each row. The columns are pseudorandom and independent of each other. A key is hashed
 * once with XXH64, and each row remixes the 64 bits with its own seed k:
 *
 *     low ──xor k(row)──× ──fold── + high ──mix── × width >> 32  =  column
 *
 * The usual shortcut is double hashing: column = h1 + row · h2. With it, two keys that collide in one row collide in
 * all rows if their h2 are equal modulo the width, which holds for 1 in 1,024 pairs at a width of 1,024. This breaks
 * the error bound, which assumes independent rows. In a trial with a power-of-two width, the worst error was 2,331 when
 * εN was 664. A separate hash per row avoids this and takes 4 ns.
 *
 * The final multiplications and shifts come from lowbias32 (C. Wellons, hash-prospector, 2018, with the 2022 constants
 * 0x21f0aaad and 0x735a2d97), and 0x85ebca6b comes from MurmurHash3's fmix32. The serialized format depends on this
 * mapping.
 *
 * `docs/decisions/0018-count-min.md` has the reasons for this, and for the sketch's other choices.
 */

/**
 * The seed k of row 0, and the increment from one row's seed to the next. It is 2^32 / φ, so that the seeds differ in
 * many bits. It is signed because engines keep signed integers in registers.
 */
export const ROW_STEP: number = 0x9e3779b9 | 0;

/**
 * Returns the column, 0..width−1, of a hash in the row with seed `k`. Row r has k = (r + 1) · ROW_STEP.
 *
 * The range reduction ⌊hash · width / 2^32⌋ (Lemire 2019) works for any width without a modulo. In float64 it is exact
 * up to a width of 2^21; above that it rounds, but identically in every engine.
 */
export function columnOf(low: number, high: number, k: number, width: number): number {
  let hash = Math.imul(low ^ k, 0x85ebca6b);
  hash = ((hash ^ (hash >>> 15)) + high) | 0;
  hash = Math.imul(hash ^ (hash >>> 16), 0x21f0aaad);
  hash = Math.imul(hash ^ (hash >>> 15), 0x735a2d97);
  // The result is below `width`, which is at most 2^28, so `| 0` rounds it down correctly.
  return ((((hash ^ (hash >>> 15)) >>> 0) * width) / 4_294_967_296) | 0;
}
