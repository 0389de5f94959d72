import type { KeyBatch } from '@dsys/hash/batch';
import { BaseCountMin, type ErrorOptions, type ReadOptions, type ShapeOptions, tableFor } from './base.js';
import { addKeys, leastOfKeys } from './batches.js';
import { decodeSketch, encodeSketch } from './cms-bytes.js';
import { resolveOptions } from './errors.js';
import { ERROR_OPTIONS, SHAPE_OPTIONS } from './option-names.js';
import { addConservative, copyTable, mergeTable, type Table } from './table.js';

/**
 * A count-min sketch that raises only the cells it must (Estan, Varghese 2002). On skewed streams its errors are much
 * smaller than a plain sketch's, and its bounds are the same. In return it lacks `remove`, `innerProduct` and `merge`,
 * since the sum of two such sketches is not the sketch of both streams.
 */
export class ConservativeCountMin extends BaseCountMin {
  readonly update = 'conservative';

  /** @internal */
  constructor(table: Table) {
    super(table, addConservative);
  }

  /** An empty sketch for a wanted error. Throws `RangeError` or `TypeError` that name the option. */
  static forError(options: ErrorOptions): ConservativeCountMin {
    return new ConservativeCountMin(tableFor(resolveOptions('ConservativeCountMin.forError', options, ERROR_OPTIONS)));
  }

  /** An empty sketch of this shape. Throws `RangeError` that names the option. */
  static create(options: ShapeOptions): ConservativeCountMin {
    return new ConservativeCountMin(tableFor(resolveOptions('ConservativeCountMin.create', options, SHAPE_OPTIONS)));
  }

  /** Reads the output of `toBytes`. Throws `DecodeError` for other bytes, also for a plain sketch. */
  static fromBytes(bytes: Uint8Array, options?: ReadOptions): ConservativeCountMin {
    return new ConservativeCountMin(decodeSketch(bytes, 'conservative', options));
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

  /**
   * Adds the counters of another sketch. The estimates are never below the truth, and within the bounds. They are
   * larger than those of one conservative sketch of both streams, but at most those of a plain one. Throws
   * `CountMinError`.
   */
  mergeUpperBounds(other: ConservativeCountMin): this {
    mergeTable(this.table, other.table, 1);
    return this;
  }

  /** Makes a separate sketch with the same counts. */
  copy(): ConservativeCountMin {
    return new ConservativeCountMin(copyTable(this.table));
  }

  /** Returns the stored form, which is equal for equal counters. The README has its layout, which never changes. */
  toBytes(): Uint8Array<ArrayBuffer> {
    return encodeSketch(this.update, this.table);
  }
}
