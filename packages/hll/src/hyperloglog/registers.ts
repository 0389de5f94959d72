/**
 * Dense registers. There are 2^p of them with six bits each, four in three bytes, low bits first. Redis and hash4j
 * store them in the same way.
 *
 *     byte 0     byte 1     byte 2
 *     11000000   22221111   33333322        register 0 in the six low bits of byte 0, and so on
 *
 * The class also maintains the *martingale* estimator (HIP: Ting 2014; Cohen 2014), which is updated on every change.
 * Before each change it adds 1 / q, where q is the probability that a new item changes anything: q = (Σ 2^−register) /
 * m. Its error is about 20 % lower than that of an estimate from the registers alone, but it works only for a single
 * stream, so a merge invalidates it.
 */

/** The value of `martingale` after a merge has invalidated it. */
export const NONE: number = Number.NaN;

/** Lookup table of 2^−rank. Computing the power would dominate the cost of an update. */
const POWERS = /* @__PURE__ */ Float64Array.from({ length: 64 }, (_, rank) => 2 ** -rank);

/** The size of 2^p registers in bytes. */
export const registerBytes = (precision: number): number => 3 * 2 ** (precision - 2);

export class Registers {
  readonly precision: number;
  /** The martingale's estimate so far, or NaN once a merge has invalidated it. */
  martingale: number = NONE;
  /** The registers, and one more byte, so that a register can always be read from two bytes. */
  bytes: Uint8Array;
  /** Whether `bytes` is a view of the caller's buffer, which must be copied before the first write. */
  #isView: boolean;
  readonly #m: number;
  /**
   * Σ 2^−register, split into registers below 32 (`coarse`) and all others (`fine`). Both sums are exact up to p = 21,
   * so they do not depend on the order of updates. NaN means that they are stale and `sum` must recompute them.
   */
  coarse: number = NONE;
  fine: number = NONE;

  /**
   * Creates zeroed registers, or a copy-on-write view of the caller's bytes. A view must include one extra byte after
   * the registers, whose value is ignored.
   */
  constructor(precision: number, view?: Uint8Array) {
    this.precision = precision;
    this.#m = 2 ** precision;
    this.bytes = view ?? new Uint8Array(registerBytes(precision) + 1);
    this.#isView = view !== undefined;
  }

  get(index: number): number {
    const bit = index * 6;
    const at = bit >>> 3;
    return ((this.bytes[at]! | (this.bytes[at + 1]! << 8)) >>> (bit & 7)) & 63;
  }

  /** Raises a register to a rank of 1..63. Returns false if it already had that rank or a higher one. */
  raise(index: number, rank: number): boolean {
    const bit = index * 6;
    const at = bit >>> 3;
    const shift = bit & 7;
    const old = ((this.bytes[at]! | (this.bytes[at + 1]! << 8)) >>> shift) & 63;
    if (rank <= old) return false;
    this.#change(at, shift, old, rank);
    return true;
  }

  /**
   * Updates the registers for `count` hashes, each a pair of 32-bit values with the low half first. `rankOf` and
   * `raise` are inlined for speed.
   */
  raiseAll(lanes: Uint32Array, count: number): void {
    const { precision } = this;
    const drop = 32 - precision;
    let { bytes } = this;
    for (let i = 0; i < 2 * count; i += 2) {
      const high = lanes[i + 1]! | 0;
      const rest = high << precision;
      const rank = rest !== 0 ? Math.clz32(rest) + 1 : drop + 1 + Math.clz32(lanes[i]!);
      const bit = (high >>> drop) * 6;
      const at = bit >>> 3;
      const old = ((bytes[at]! | (bytes[at + 1]! << 8)) >>> (bit & 7)) & 63;
      if (rank > old) {
        this.#change(at, bit & 7, old, rank);
        bytes = this.bytes;
      }
    }
  }

  #change(at: number, shift: number, old: number, rank: number): void {
    if (this.#isView) this.own();

    // This is false if the martingale is invalid (NaN).
    if (this.martingale >= 0) {
      this.sum();
      this.martingale += this.#m / (this.coarse + this.fine);
      if (old < 32) {
        this.coarse -= POWERS[old]!;
      } else {
        this.fine -= POWERS[old]!;
      }

      if (rank < 32) {
        this.coarse += POWERS[rank]!;
      } else {
        this.fine += POWERS[rank]!;
      }
    } else {
      this.coarse = NONE;
    }

    const turned = (old ^ rank) << shift;
    this.bytes[at]! ^= turned;
    this.bytes[at + 1]! ^= turned >>> 8;
  }

  /** Takes the element-wise maximum with registers of the same precision. This invalidates the martingale. */
  unite(other: Registers): void {
    this.own();
    this.martingale = this.coarse = NONE;
    const { bytes } = this;
    for (let at = 0; at < bytes.length - 1; at += 3) {
      const theirs = other.bytes[at]! | (other.bytes[at + 1]! << 8) | (other.bytes[at + 2]! << 16);
      const mine = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16);
      if (theirs === mine) continue;
      let both = 0;
      for (let field = 63; field < 2 ** 24; field *= 64) both |= Math.max(theirs & field, mine & field);
      bytes[at] = both;
      bytes[at + 1] = both >>> 8;
      bytes[at + 2] = both >>> 16;
    }
  }

  /** Copies the bytes if they are a view of the caller's buffer. */
  own(): void {
    if (!this.#isView) return;
    const own = new Uint8Array(registerBytes(this.precision) + 1);
    own.set(this.bytes.subarray(0, own.length - 1));
    this.bytes = own;
    this.#isView = false;
  }

  /** Brings `coarse` and `fine` up to date. O(m) after changes without a martingale, O(1) otherwise. */
  sum(): void {
    if (this.coarse >= 0) return;
    const counts = this.histogram();
    this.coarse = this.fine = 0;
    for (let rank = 0; rank < 64; rank++) {
      if (rank < 32) {
        this.coarse += counts[rank]! * POWERS[rank]!;
      } else {
        this.fine += counts[rank]! * POWERS[rank]!;
      }
    }
  }

  /** Counts the registers with each value, 0..63. O(m). */
  histogram(): Int32Array {
    const counts = new Int32Array(64);
    const { bytes } = this;
    for (let at = 0; at < bytes.length - 1; at += 3) {
      const four = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16);
      counts[four & 63]!++;
      counts[(four >>> 6) & 63]!++;
      counts[(four >>> 12) & 63]!++;
      counts[four >>> 18]!++;
    }
    return counts;
  }

  /** Returns an independent copy, including the martingale estimate. */
  clone(): Registers {
    const copy = new Registers(this.precision);
    copy.bytes.set(this.bytes.subarray(0, copy.bytes.length - 1));
    copy.martingale = this.martingale;
    return copy;
  }
}

/** Returns a copy of the registers, one byte each. */
export function registerValues(registers: Registers): Uint8Array<ArrayBuffer> {
  return Uint8Array.from({ length: 2 ** registers.precision }, (_, index) => registers.get(index));
}
