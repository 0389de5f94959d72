/**
 * Computes a key's three slots in a binary fuse filter, one in each of three consecutive segments.
 *
 *     mixed = fmix64(hash + seed)                             a different 64-bit value for each seed
 *     first      mixed * (segments * length) >>> 64           selects the first segment and a slot in it
 *     second     first + length, its low bits ^ mixed >>> 18
 *     third      first + 2 * length, its low bits ^ mixed
 *     fingerprint                                             the low 8 or 16 bits of mixed ^ mixed >>> 32
 *
 * See Graf, Lemire, "Binary Fuse Filters: Fast and Smaller Than Xor Filters", 2022, §2. The mixing and shifts match the
 * authors' xor_singleheader library, so that its tables can be queried here. fmix64 is MurmurHash3's finalizer.
 */
import { multiplyHigh } from '../arithmetic/multiply-high.ts';

/** The seed and table geometry of a binary fuse filter. */
export interface FuseShape {
  /** Lower 32 bits of the seed. */
  readonly seedLow: number;
  /** Upper 32 bits of the seed. */
  readonly seedHigh: number;
  /** Number of slots per segment, a power of two. */
  readonly segmentLength: number;
  /** Number of segments in which a key's first slot can lie. */
  readonly segmentCount: number;
}

/** The result of `locate`: the three positions. */
export const places: Uint32Array = /* @__PURE__ */ new Uint32Array(3);
/** The result of `locate`: the mixed hash, low half first. */
export const mixed: Int32Array = /* @__PURE__ */ new Int32Array(2);

/** Mixes a hash with the seed and computes its three slots. The results are written to `mixed` and `places`. */
export function locate(low: number, high: number, shape: FuseShape): void {
  const { seedLow, seedHigh, segmentLength, segmentCount } = shape;
  const sum = (low >>> 0) + (seedLow >>> 0);
  let a = sum | 0;
  let b = (high + seedHigh + (sum > 0xffff_ffff ? 1 : 0)) | 0;

  // fmix64: two rounds of XOR-shift by 33 and multiplication, followed by a final XOR-shift.
  a ^= b >>> 1;
  b = (multiplyHigh(a, 0xed558ccd) + Math.imul(b, 0xed558ccd) + Math.imul(a, 0xff51afd7)) | 0;
  a = Math.imul(a, 0xed558ccd);
  a ^= b >>> 1;
  b = (multiplyHigh(a, 0x1a85ec53) + Math.imul(b, 0x1a85ec53) + Math.imul(a, 0xc4ceb9fe)) | 0;
  a = Math.imul(a, 0x1a85ec53);
  a ^= b >>> 1;

  const range = segmentCount * segmentLength;
  // Compute (mixed * range) >>> 64. The result fits in 32 bits, because `range` does.
  const middle = (Math.imul(b, range) >>> 0) + (multiplyHigh(a, range) >>> 0);
  const first = (multiplyHigh(b, range) + (middle > 0xffff_ffff ? 1 : 0)) >>> 0;
  const mask = segmentLength - 1;
  places[0] = first;
  places[1] = (first + segmentLength) ^ (((a >>> 18) | (b << 14)) & mask);
  places[2] = (first + 2 * segmentLength) ^ (a & mask);
  mixed[0] = a;
  mixed[1] = b;
}
