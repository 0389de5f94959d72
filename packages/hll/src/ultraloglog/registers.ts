/**
 * The registers of an UltraLogLog. Each register is a byte that holds the highest rank seen, u, and two bits that
 * record whether the ranks u − 1 and u − 2 were also seen. With these two bits, a sketch needs a quarter less memory
 * than a HyperLogLog for the same error.
 *
 *     byte    4 (u + p − 2)  +  2 · (u − 1 seen)  +  (u − 2 seen)          0: nothing seen
 *
 * The offset 4 (p − 2) maps the maximum rank, 65 − p, to 252..255 at every precision. It comes from hash4j, whose
 * registers are identical. Source: Ertl 2023 (arXiv:2308.16862), §2.
 */
import type { UndoLog } from '@dsys/codec';

/** Returns a register's value after it observes a rank. `top` is `rank + p − 2`, 0..63. */
export function seen(register: number, top: number): number {
  const old = register >>> 2;
  if (register === 0) return 4 * top;
  if (top > old) {
    const ahead = top - old;
    // Shift the old maximum and its two history bits to their positions relative to the new maximum.
    return 4 * top + (ahead > 2 ? 0 : (4 | (register & 3)) >>> ahead);
  }
  const behind = old - top;
  return behind === 1 ? register | 2 : behind === 2 ? register | 1 : register;
}

/** Merges two registers, as if one register had observed the ranks of both. */
export function union(a: number, b: number): number {
  if (a === 0 || b === 0) return a | b;
  const [upper, lower] = a >= b ? [a, b] : [b, a];
  const ahead = (upper >>> 2) - (lower >>> 2);
  return upper | (ahead > 2 ? 0 : ((4 | (lower & 3)) >>> ahead) & 3);
}

/**
 * The probability that an item changes a register is accumulated in two sums: one for registers with a rank up to this
 * value, and one for the rest. They need 20 + 26 and 45 bits, so both are exact in a float64 at every precision.
 */
const SPLIT = 20;

const POWERS = /* @__PURE__ */ Float64Array.from({ length: 64 }, (_, rank) => 2 ** -rank);

export class UltraRegisters {
  readonly precision: number;
  bytes: Uint8Array;
  /** The running estimate of a single stream, or NaN, as in `Registers`. */
  martingale = 0;
  #isView: boolean;
  readonly #m: number;
  #coarse: number = Number.NaN;
  #fine: number = Number.NaN;

  constructor(precision: number, view?: Uint8Array) {
    this.precision = precision;
    this.#m = 2 ** precision;
    this.bytes = view ?? new Uint8Array(2 ** precision);
    this.#isView = view !== undefined;
  }

  /** Adds a rank of 1..65 − p to a register. Returns false when nothing changed. */
  see(index: number, rank: number): boolean {
    const old = this.bytes[index]!;
    const next = seen(old, rank + this.precision - 2);
    if (next === old) return false;
    this.#change(index, old, next);
    return true;
  }

  /** Adds `count` hashes. Each hash is a pair of 32-bit values, low half first. */
  seeAll(lanes: Uint32Array, count: number): void {
    const { precision } = this;
    const drop = 32 - precision;
    let { bytes } = this;
    for (let i = 0; i < 2 * count; i += 2) {
      const high = lanes[i + 1]! | 0;
      const rest = high << precision;
      const zeros = rest !== 0 ? Math.clz32(rest) : drop + Math.clz32(lanes[i]!);
      const index = high >>> drop;
      const old = bytes[index]!;
      const top = zeros + precision - 1;

      // Fast path: most items have a rank far below the register's highest rank.
      if (top < (old >>> 2) - 2) continue;

      const next = seen(old, top);
      if (next === old) continue;

      this.#change(index, old, next);
      bytes = this.bytes;
    }
  }

  /** Merges a register value of the same precision into the register at `index`. */
  unite(index: number, register: number): void {
    const old = this.bytes[index]!;
    const next = union(old, register);
    if (next !== old) this.#change(index, old, next);
  }

  #change(index: number, old: number, next: number): void {
    if (this.#isView) this.own();
    if (this.martingale >= 0) {
      if (!(this.#coarse >= 0)) this.#sum();
      this.martingale += this.#m / (this.#coarse + this.#fine);
      this.#weigh(old, -1);
      this.#weigh(next, 1);
    } else {
      this.#coarse = Number.NaN;
    }
    this.bytes[index] = next;
  }

  #sum(): void {
    const counts = this.histogram();
    this.#coarse = this.#fine = 0;
    for (let register = 0; register < 256; register++) {
      if (counts[register]! > 0) this.#weigh(register, counts[register]!);
    }
  }

  /**
   * Adds `times` × the probability that an item changes this register. An item changes it if its rank is above u, or is
   * u − 1 or u − 2 and has not been seen.
   */
  #weigh(register: number, times: number): void {
    const rank = (register >>> 2) + 2 - this.precision;
    if (register === 0) {
      this.#coarse += times;
      return;
    }

    const above = rank < 65 - this.precision ? POWERS[rank]! : 0;
    const one = rank > 1 && (register & 2) === 0 ? POWERS[rank - 1]! : 0;
    const two = rank > 2 && (register & 1) === 0 ? POWERS[rank - 2]! : 0;
    if (rank <= SPLIT) {
      this.#coarse += times * (above + one + two);
    } else {
      this.#fine += times * (above + one + two);
    }
  }

  /** Saves a register and the running estimate for a savepoint. */
  save(log: UndoLog, index: number): void {
    // Neither step changes an estimate. They come first, so that they are not repeated after each rollback.
    this.own();
    if (this.martingale >= 0 && !(this.#coarse >= 0)) this.#sum();

    const { martingale } = this;
    const register = this.bytes[index]!;
    const coarse = this.#coarse;
    const fine = this.#fine;
    log.onRollBack(() => {
      this.bytes[index] = register;
      this.martingale = martingale;
      this.#coarse = coarse;
      this.#fine = fine;
    });
  }

  /** Saves all registers and the running estimate for a savepoint. `bytes` may be a new array afterward. */
  saveAll(log: UndoLog): void {
    if (log.isCopy(this.bytes)) return;

    this.own();
    const { bytes, martingale } = this;
    const coarse = this.#coarse;
    const fine = this.#fine;
    log.onRollBack(() => {
      this.bytes = bytes;
      this.martingale = martingale;
      this.#coarse = coarse;
      this.#fine = fine;
    });
    this.bytes = log.copyArray(bytes);
  }

  /** Copies the bytes if they are a view of the caller's buffer. */
  own(): void {
    if (this.#isView) this.bytes = new Uint8Array(this.bytes);
    this.#isView = false;
  }

  /** Counts the registers with each value, 0..255. O(m). */
  histogram(): Int32Array {
    const counts = new Int32Array(256);
    for (const register of this.bytes) counts[register]!++;
    return counts;
  }

  clone(): UltraRegisters {
    const copy = new UltraRegisters(this.precision);
    copy.bytes.set(this.bytes);
    copy.martingale = this.martingale;
    return copy;
  }
}

/** Whether this byte is a valid register: 0, or a rank of 1..65 − p with no history bit set for a rank below 1. */
export function isRegister(register: number, precision: number): boolean {
  if (register === 0) return true;
  const rank = (register >>> 2) + 2 - precision;
  return rank >= 1 && (rank > 1 || (register & 3) === 0) && (rank > 2 || (register & 1) === 0);
}

/** Returns a register's highest rank, which is the value of the equivalent HyperLogLog register. */
export const rankIn = (register: number, precision: number): number =>
  register === 0 ? 0 : (register >>> 2) + 2 - precision;

/** Merges registers of an equal or higher precision into `into`, as if their items had been added at its precision. */
export function foldUltra(into: UltraRegisters, from: UltraRegisters): void {
  const more = from.precision - into.precision;
  from.bytes.forEach((register, index) => {
    if (register === 0) return;
    const rest = index & (2 ** more - 1);
    // The extra index bits become the leading bits of the rank. If they are all 0, every rank increases by `more` while
    // the precision decreases by `more`, so the register byte is unchanged. Otherwise, the first set bit determines the
    // rank of all the register's items.
    if (rest === 0) {
      into.unite(index >>> more, register);
    } else {
      into.see(index >>> more, Math.clz32(rest) - 32 + more + 1);
    }
  });
}
