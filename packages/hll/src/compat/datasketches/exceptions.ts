/**
 * The exception table of HLL_4. HLL_4 stores each register in four bits, as an offset from the lowest register. An
 * offset of 15 or more is stored as 15, and the actual value goes into a hash table of (register, value) pairs. That
 * table uses the same probing as the coupon table.
 *
 * Source: Apache DataSketches, `hll` package (AuxHashMap, HllUtil.LG_AUX_ARR_INTS).
 */

/** The four-bit marker for a register whose value is in the exception table. */
export const EXCEPTION = 15;

/** Base-2 logarithm of the table's initial size. */
const minLogSlots = (precision: number): number =>
  precision < 7 ? 2 : precision < 10 ? 3 : precision < 12 ? 4 : precision < 14 ? 5 : precision - 8;

/** Builds the exception table. Returns its pairs in slot order, and the base-2 logarithm of its size. */
export function exceptionTable(pairs: readonly number[], precision: number): { pairs: number[]; logSlots: number } {
  if (pairs.length === 0) return { pairs: [], logSlots: 0 };

  let logSlots = minLogSlots(precision);
  while (4 * pairs.length > 3 * 2 ** logSlots) logSlots++;
  const slots = new Uint32Array(2 ** logSlots);
  const mask = slots.length - 1;
  for (const pair of pairs) {
    const index = pair & (2 ** precision - 1);
    const stride = (index >>> logSlots) | 1;
    let slot = index & mask;
    while (slots[slot] !== 0) slot = (slot + stride) & mask;
    slots[slot] = pair;
  }

  return { pairs: [...slots].filter((pair) => pair !== 0), logSlots };
}
