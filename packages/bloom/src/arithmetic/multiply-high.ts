/**
 * Maps a hash to one of `count` positions without a division, by taking the high half of their product (Lemire, "Fast
 * random integer generation in an interval", 2019). This treats the 32-bit hash as a fraction of 2^32 and scales it to
 * the range:
 *
 *     hash = 0x40000000 (a quarter), count = 1000     →  position 250
 *
 * If `count` is divided by f, a hash's position is also divided by f and rounded down. `fold` relies on this.
 */

/**
 * Returns the high 32 bits of the unsigned product `hash * count`, as an int32. It multiplies 16-bit halves, so the
 * result is exact. Float64 multiplication is also exact for up to 2^21 positions, but measured no faster in a filter.
 */
export const multiplyHigh = (hash: number, count: number): number => {
  const h0 = hash & 0xffff;
  const h1 = hash >>> 16;
  const c0 = count & 0xffff;
  const c1 = count >>> 16;
  // Neither sum overflows 32 bits, because (2^16 − 1)^2 + 2^16 − 1 < 2^32.
  const middle = Math.imul(h1, c0) + (Math.imul(h0, c0) >>> 16);
  return (Math.imul(h1, c1) + (middle >>> 16) + ((Math.imul(h0, c1) + (middle & 0xffff)) >>> 16)) | 0;
};
