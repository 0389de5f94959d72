/**
 * The CRC-64 of Redis (D. Jones' polynomial 0xad93d23594c935a9, with reflected bits, starting at 0 and without a final
 * xor). The CRC of "123456789" is 0xe9c6d914c4b8d9ca.
 */

/** Lookup table with one 64-bit entry per byte value, stored as a low half followed by a high half. */
let table: Uint32Array | undefined;

/** CRC of `bytes[start, end)` as `[low, high]`. */
export function crc64(bytes: Uint8Array, start: number, end: number): Uint32Array {
  table ??= makeTable();
  let low = 0;
  let high = 0;
  for (let i = start; i < end; i++) {
    const entry = 2 * ((low ^ bytes[i]!) & 0xff);
    low = ((low >>> 8) | (high << 24)) ^ table[entry]!;
    high = (high >>> 8) ^ table[entry + 1]!;
  }
  return Uint32Array.of(low, high);
}

function makeTable(): Uint32Array {
  const made = new Uint32Array(512);
  for (let byte = 0; byte < 256; byte++) {
    let low = byte;
    let high = 0;
    for (let bit = 0; bit < 8; bit++) {
      const out = low & 1;
      low = (low >>> 1) | (high << 31);
      high >>>= 1;
      // XOR with the bit-reversed polynomial.
      if (out === 1) {
        low ^= 0xac4bc9b5;
        high ^= 0x95ac9329;
      }
    }

    made[2 * byte] = low;
    made[2 * byte + 1] = high;
  }
  return made;
}
