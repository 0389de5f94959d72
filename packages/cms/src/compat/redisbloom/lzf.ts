/**
 * Decompresses LZF (M. Lehmann's LibLZF), which Redis uses for strings. The input consists of literal runs and
 * back-references:
 *
 *     000lllll                       l + 1 literal bytes follow
 *     lllooooo oooooooo              copy l + 2 bytes (l below 7) from o + 1 bytes back
 *     111ooooo llllllll oooooooo     copy l + 9 bytes
 */

/** Returns the decompressed bytes, or null if the input is invalid or does not expand to exactly `byteCount` bytes. */
export function inflateLzf(packed: Uint8Array, byteCount: number): Uint8Array | null {
  const out = new Uint8Array(byteCount);
  let end = 0;
  let at = 0;
  while (at < packed.length) {
    const control = packed[at++]!;
    if (control < 32) {
      const run = control + 1;
      if (at + run > packed.length || end + run > byteCount) return null;
      out.set(packed.subarray(at, at + run), end);
      at += run;
      end += run;
      continue;
    }

    let length = (control >> 5) + 2;
    if (length === 9) length += packed[at++] ?? Infinity;
    const from = end - ((control & 31) << 8) - (packed[at++] ?? Infinity) - 1;
    if (!(from >= 0 && end + length <= byteCount)) return null;

    // Copy byte by byte, because the source and destination may overlap.
    for (let i = 0; i < length; i++) out[end + i] = out[from + i]!;
    end += length;
  }
  return end === byteCount ? out : null;
}
