/**
 * The exact and sparse representations for small cardinalities. Up to `exactCapacity(p)` items, a sketch stores their
 * 64-bit hashes and its count is exact. It then stores 4-byte tokens (see `rank.ts`). Token collisions cause a
 * slight undercount, which the estimate corrects on average. The sketch switches to registers when the tokens would
 * need as much memory as the registers.
 *
 * The representation depends only on the set of items, not on the order of insertions and merges.
 */
import { rankOfToken } from './rank.ts';
import type { Registers } from './registers.ts';

/** Lowest and highest number of index bits. */
export const MIN_PRECISION = 4;
export const MAX_PRECISION = 18;

/**
 * Maximum number of full hashes: 32 at precision 10 and above, and 0 at precision 4, where a sketch is always dense.
 */
export const exactCapacity = (precision: number): number => Math.min(32, (2 ** (precision - 5)) | 0);

/**
 * Maximum number of tokens: three quarters of a table with one slot for every eight registers. It is 0 below precision
 * 6.
 */
export const tokenCapacity = (precision: number): number => (precision < 6 ? 0 : 3 * 2 ** (precision - 5));

/** Full 64-bit hashes, in insertion order. */
export class Hashes {
  readonly lanes: Uint32Array;
  count = 0;

  constructor(capacity: number) {
    this.lanes = new Uint32Array(2 * capacity);
  }

  has(low: number, high: number): boolean {
    const { lanes } = this;
    for (let i = 0; i < 2 * this.count; i += 2) if (lanes[i] === low && lanes[i + 1] === high) return true;
    return false;
  }

  /** Appends a hash. It must be new, and there must be spare capacity. */
  push(low: number, high: number): void {
    this.lanes[2 * this.count] = low;
    this.lanes[2 * this.count + 1] = high;
    this.count++;
  }
}

/** A set of tokens: open addressing with linear probing, at most three quarters full. */
export class Tokens {
  /**
   * The bitwise complement of each token, so that 0 can mark an empty slot. No token equals 2^32−1, because its low six
   * bits are at most 38.
   */
  table: Uint32Array = new Uint32Array(8);
  count = 0;

  /** Adds a token. Returns false if it was already present. */
  add(token: number): boolean {
    if (4 * this.count >= 3 * this.table.length) this.widen(2 * this.table.length);
    const slot = slotOf(this.table, token);
    if (this.table[slot] !== 0) return false;
    this.table[slot] = ~token;
    this.count++;
    return true;
  }

  has(token: number): boolean {
    return this.table[slotOf(this.table, token)] !== 0;
  }

  /**
   * Grows the table to at least `length` slots, which must be a power of two. Call it before copying tokens from
   * another table in slot order. In a smaller table they would cluster at the start, and insertion would take quadratic
   * time.
   */
  widen(length: number): void {
    const old = this.table;
    if (length <= old.length) return;
    this.table = new Uint32Array(length);
    for (const slot of old) if (slot !== 0) this.table[slotOf(this.table, ~slot >>> 0)] = slot;
  }

  raiseInto(registers: Registers): void {
    const { precision } = registers;
    for (const slot of this.table) {
      if (slot !== 0) registers.raise(~slot >>> (32 - precision), rankOfToken(~slot, precision));
    }
  }
}

/** All tokens in ascending order. */
export function sortedTokens({ table, count }: Tokens): Uint32Array {
  const tokens = new Uint32Array(count);
  let n = 0;
  for (const slot of table) if (slot !== 0) tokens[n++] = ~slot;
  return tokens.sort();
}

/**
 * Returns the slot that holds a token, or the empty slot where it belongs. The multiplier is 2^32 divided by the golden
 * ratio (Fibonacci hashing).
 */
export function slotOf(table: Uint32Array, token: number): number {
  const mask = table.length - 1;
  let slot = Math.imul(token, 0x9e3779b1) >>> Math.clz32(mask);
  while (table[slot] !== 0 && ~table[slot]! >>> 0 !== token) slot = (slot + 1) & mask;
  return slot;
}

/**
 * Estimates the number of items from the number of tokens, correcting for the n² / (6 · 2^26) collisions expected among
 * n items.
 */
export const estimateFromTokens = (count: number): number => count + (count * count) / (6 * 2 ** 26);
