import type { KeyBatch } from '@dsys/hash/batch';
import {
  checkUpdate,
  type ErrorOptions,
  type ReadOptions,
  type ShapeOptions,
  tableFor,
  type UpdateRule,
} from './base.js';
import { addKeys, leastOfKeys } from './batches.js';
import { decodeSketch, encodeSketch } from './cms-bytes.js';
import { ConservativeCountMin } from './conservative.js';
import { checkSame, resolveOptions } from './errors.js';
import { ERROR_OPTIONS, SHAPE_OPTIONS } from './option-names.js';
import { PlainCountMin, plainTable } from './plain.js';
import type { Count, Shape } from './shape.js';
import { copyTable, type Table } from './table.js';

/**
 * Counts how often each key of a stream came, in a few kilobytes for any number of keys (Cormode, Muthukrishnan 2005).
 *
 *     epsilon 0.001, delta 0.001: 2,719 × 7 counters, 76 kB
 *     of 1,000,000 keys, an estimate is the truth or up to 1,000 above it, for 999 of 1,000 keys
 *
 * The order of keys never matters. The sum of two sketches with one shape is the sketch of both streams.
 */
export class CountMinSketch extends PlainCountMin {
  /**
   * An empty sketch for a wanted error. `update: 'conservative'` gives a `ConservativeCountMin`, which has smaller
   * errors but fewer methods. Throws `RangeError` or `TypeError` that name the option.
   */
  static forError(options: ErrorOptions & { readonly update?: 'plain' }): CountMinSketch;
  static forError(options: ErrorOptions & { readonly update: 'conservative' }): ConservativeCountMin;
  static forError(options: ErrorOptions & { readonly update?: UpdateRule }): CountMinSketch | ConservativeCountMin {
    return sketchOf(resolveOptions('CountMinSketch.forError', options, { ...ERROR_OPTIONS, update: true }));
  }

  /** An empty sketch of this shape. Throws `RangeError` or `TypeError` that name the option. */
  static create(options: ShapeOptions & { readonly update?: 'plain' }): CountMinSketch;
  static create(options: ShapeOptions & { readonly update: 'conservative' }): ConservativeCountMin;
  static create(options: ShapeOptions & { readonly update?: UpdateRule }): CountMinSketch | ConservativeCountMin {
    return sketchOf(resolveOptions('CountMinSketch.create', options, { ...SHAPE_OPTIONS, update: true }));
  }

  /** Reads the output of `toBytes`. Throws `DecodeError` for other bytes, also for a conservative sketch. */
  static fromBytes(bytes: Uint8Array, options?: ReadOptions): CountMinSketch {
    return new CountMinSketch(decodeSketch(bytes, 'plain', options));
  }

  /**
   * Returns the sum, over all keys, of the product of a key's two counts, which is the size of a join. `estimate` is at
   * least the truth, and with probability 1 − delta at most epsilon · N · N' above it. Exact arithmetic up to 2^53.
   * O(width · depth).
   */
  innerProduct(other: CountMinSketch): Count {
    const { rounding } = this.table;
    const theirs = plainTable(other);
    const estimate = innerProductOf(this.table, theirs);
    // In every product, each of the two counts may be too low by its sketch's rounding.
    const slack = rounding * theirs.total + theirs.rounding * this.total + rounding * theirs.rounding * this.width;
    return {
      estimate,
      lower: Math.max(0, Math.ceil(estimate - this.epsilon * this.total * theirs.total)),
      upper: estimate + Math.ceil(slack),
    };
  }

  /**
   * Counts many keys: an iterable, a 64-bit column, or packed keys; each once, or as often as its entry in `counts`.
   * Returns how many keys there were. When it throws, the keys before the bad one may have been counted.
   */
  addMany(keys: KeyBatch, counts?: ArrayLike<number>): number {
    return addKeys(this.table, this.rule, keys, counts);
  }

  /** Returns the estimates of many keys, in their order. */
  countMany(keys: KeyBatch): Float64Array<ArrayBuffer> {
    return leastOfKeys(this.table, keys);
  }

  /** Makes a separate sketch with the same counts. */
  copy(): CountMinSketch {
    return new CountMinSketch(copyTable(this.table));
  }

  /** Returns the stored form, which is equal for equal counters. The README has its layout, which never changes. */
  toBytes(): Uint8Array<ArrayBuffer> {
    return encodeSketch(this.update, this.table);
  }
}

function sketchOf(
  options: (ErrorOptions | ShapeOptions) & { readonly update?: UpdateRule },
): CountMinSketch | ConservativeCountMin {
  const { update = 'plain' } = options;
  checkUpdate(update);
  return update === 'plain' ? new CountMinSketch(tableFor(options)) : new ConservativeCountMin(tableFor(options));
}

/**
 * Returns the least of the rows' sums Σ a·b over their cells. It is at least Σ a(x)·b(x) over all keys (§4.1 of the
 * paper).
 */
function innerProductOf(a: Table, b: Table): number {
  checkSame<Shape>(a, b, ['width', 'depth']);
  let least = Infinity;
  for (let row = 0; row < a.cells.length; row += a.width) {
    let sum = 0;
    for (let i = row; i < row + a.width; i++) sum += a.cells[i]! * b.cells[i]!;
    least = Math.min(least, sum);
  }
  return least;
}
