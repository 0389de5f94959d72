import { type HashedKey, hashedLanes, type Key } from '@dsys/hash';
import { outOfRange, requireOptions, wrongType } from './errors.js';
import { type Count, type CounterBits, checkCount, countOf, errorShare, type ShapeRule, shapeFor } from './shape.js';
import { type addPlain, clearTable, decayTable, emptyTable, leastOf, type Table } from './table.js';

/** The error that a sketch may have, and the rule for its shape. */
export interface ErrorOptions {
  /** Largest error of an estimate, as a share of the sum of all counts: above 0, below 1. */
  readonly epsilon: number;
  /** Share of the keys whose error may be larger: above 0, below 1. */
  readonly delta: number;
  /** The formulas for width and depth. Default `paper`. */
  readonly rule?: ShapeRule;
  /** Default 32. */
  readonly counterBits?: CounterBits;
}

/** The shape of a sketch. */
export interface ShapeOptions {
  /** Counters in a row, 1..2^28 / depth. */
  readonly width: number;
  /** Rows, 1..64. */
  readonly depth: number;
  /** Default 32. */
  readonly counterBits?: CounterBits;
}

/** Options of `fromBytes`. */
export interface ReadOptions {
  /**
   * Whether the sketch counts in the given bytes instead of a copy. They must begin at a multiple of 8 in their buffer,
   * and their checksum no longer holds after a change. Default false.
   */
  readonly view?: boolean;
}

/** The cells that `add` raises: all of a key, or only those that need it. */
export type UpdateRule = 'plain' | 'conservative';

/** Makes a table of zeros for these options. */
export function tableFor(options: ErrorOptions | ShapeOptions): Table {
  requireOptions(options);
  const shape = 'epsilon' in options ? shapeFor(options.epsilon, options.delta, options.rule) : options;
  return emptyTable(shape, options.counterBits ?? 32);
}

/** Throws `TypeError` for another update rule. */
export function checkUpdate(update: unknown): void {
  if (update !== 'plain' && update !== 'conservative') throw wrongType('update', '"plain" or "conservative"', update);
}

/** The common part of plain and conservative sketches. */
export abstract class BaseCountMin {
  /** The cells that `add` raises. */
  abstract readonly update: UpdateRule;
  /** @internal */
  readonly table: Table;
  /** @internal */
  protected readonly rule: typeof addPlain;

  /** @internal */
  constructor(table: Table, rule: typeof addPlain) {
    this.table = table;
    this.rule = rule;
  }

  /** Counters in a row. */
  get width(): number {
    return this.table.width;
  }

  /** Rows. */
  get depth(): number {
    return this.table.depth;
  }

  /** Bits of a counter. */
  get counterBits(): CounterBits {
    return this.table.counterBits;
  }

  /** Sum of all counts: N in the bounds. */
  get total(): number {
    return this.table.total;
  }

  /** e / width: an estimate is above the truth by at most epsilon · total … */
  get epsilon(): number {
    return Math.E / this.width;
  }

  /** … with probability 1 − delta, e^−depth, for each key that is asked about. */
  get delta(): number {
    return Math.exp(-this.depth);
  }

  /** Bytes of the counters. */
  get memoryBytes(): number {
    return this.table.cells.byteLength;
  }

  /** Returns the error, in counts, that an estimate stays within with probability 1 − delta, for any delta. */
  errorAt({ delta }: { readonly delta: number }): number {
    if (!(delta > 0 && delta < 1)) throw outOfRange('delta', 'above 0 and below 1', delta);
    return errorShare(this, delta) * this.total;
  }

  /**
   * Counts a key n times, default once. Throws `RangeError` unless n is an integer from 0, `CountMinError`
   * counter-overflow. O(depth).
   */
  add(key: Key | HashedKey, n = 1): void {
    checkCount('n', n);
    hashedLanes(key, pair);
    this.rule(this.table, pair[0]! | 0, pair[1]! | 0, n);
  }

  /**
   * How often a key came: never more than `upper`, and with probability 1 − delta at least `lower`. `estimate` is at
   * least the truth, less the rounding of `decay`. If a decayed sketch was subtracted, `lower` may be too high by that
   * sketch's rounding. O(depth).
   */
  count(key: Key | HashedKey): Count {
    hashedLanes(key, pair);
    return countOf(leastOf(this.table, pair[0]! | 0, pair[1]! | 0), this.epsilon * this.total, this.table.rounding);
  }

  /**
   * Makes old counts weigh less. Every count is multiplied by a factor above 0 and below 1, and rounded down. The
   * bounds then hold for the multiplied counts. O(width · depth).
   */
  decay(factor: number): void {
    decayTable(this.table, factor);
  }

  /** Forgets everything. */
  clear(): void {
    clearTable(this.table);
  }
}

/** The lanes of the current key. */
const pair = /* @__PURE__ */ new Uint32Array(2);
