/**
 * Computes `(high * 2^32 + low) % divisor`, which third-party formats use to select a bit. It processes 16 bits at a
 * time, so every step is exact in a float64 for a `divisor` of up to 2^37.
 */
export function modulo64(high: number, low: number, divisor: number): number {
  const rest = ((high >>> 0) % divisor) * 0x1_0000 + (low >>> 16);
  return ((rest % divisor) * 0x1_0000 + (low & 0xffff)) % divisor;
}
