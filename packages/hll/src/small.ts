/**
 * The state of a sketch before it has registers. Up to `exactCapacity(p)` items, it keeps their 64-bit hashes, and its
 * count is exact. Then it keeps tokens (see `place.ts`), 4 bytes per item. Their count would be too low by at most one
 * in a hundred thousand, and is corrected for that. When tokens would take as much memory as registers, registers take
 * over.
 *
 * The form depends only on the set of items, and not on the order of adds and merges.
 */
import { rankOfToken } from './place.js';
import type { Registers } from './registers.js';

/** Lowest and highest number of index bits. */
export const LEAST_PRECISION = 4;
export const MOST_PRECISION = 18;

/**
 * Maximum number of hashes that are kept in full: 32 from precision 10 on, and none at precision 4, which has registers
 * from the start.
 */
export const exactCapacity = (precision: number): number => Math.min(32, (2 ** (precision - 5)) | 0);

/**
 * Maximum number of tokens: three quarters of a table that takes about half the registers' bytes. None below precision
 * 6.
 */
export const tokenCapacity = (precision: number): number => (precision < 6 ? 0 : 3 * 2 ** (precision - 5));

/** Full hashes, in the order in which they came. */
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

  /** Adds a hash that is not there yet. There must be spare capacity. */
  push(low: number, high: number): void {
    this.lanes[2 * this.count] = low;
    this.lanes[2 * this.count + 1] = high;
    this.count++;
  }
}

/** A set of tokens: open addressing with linear probing, at most three quarters full. */
export class Tokens {
  /** The complements of the tokens. No token is 2^32−1, since its last six bits would be 63, so 0 is an empty slot. */
  table: Uint32Array = new Uint32Array(8);
  count = 0;

  /** Adds a token. Returns false when it was there already. */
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
   * Makes the table at least this long, a power of two. Call it before you add tokens in the order of another table. In
   * a shorter table they would pile up at the front, and each would be compared with all before it.
   */
  widen(length: number): void {
    const old = this.table;
    if (length <= old.length) return;
    this.table = new Uint32Array(length);
    for (const slot of old) if (slot !== 0) this.table[slotOf(this.table, ~slot >>> 0)] = slot;
  }

  raiseInto(registers: Registers): void {
    const { precision } = registers;
    for (const slot of this.table)
      if (slot !== 0) registers.raise(~slot >>> (32 - precision), rankOfToken(~slot, precision));
  }
}

/** All tokens in ascending order. */
export function sortedTokens({ table, count }: Tokens): Uint32Array {
  const tokens = new Uint32Array(count);
  let n = 0;
  for (const slot of table) if (slot !== 0) tokens[n++] = ~slot;
  return tokens.sort();
}

/** Finds the slot of a token, or the slot for it. The multiplier is 2^32 divided by the golden ratio. */
function slotOf(table: Uint32Array, token: number): number {
  const mask = table.length - 1;
  let slot = Math.imul(token, 0x9e3779b1) >>> Math.clz32(mask);
  while (table[slot] !== 0 && ~table[slot]! >>> 0 !== token) slot = (slot + 1) & mask;
  return slot;
}

/**
 * Estimates the number of items from the number of tokens. Among n items, n² / (6 · 2^26) share a token with an earlier
 * one.
 */
export const itemsBehind = (count: number): number => count + (count * count) / (6 * 2 ** 26);
