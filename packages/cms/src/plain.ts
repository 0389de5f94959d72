import { type HashedKey, hashedLanes, type Key } from '@dsys/hash';
import { BaseCountMin } from './base.js';
import { checkSame, requireOptions } from './errors.js';
import { checkCount } from './shape.js';
import { addPlain, mergeTable, removePlain, type Table } from './table.js';

/** A sketch with plain update, which can also remove and merge. */
export class PlainCountMin extends BaseCountMin {
  readonly update = 'plain';

  /** @internal */
  constructor(table: Table) {
    super(table, addPlain);
  }

  /**
   * Removes n counts of a key, default one. The bounds hold as long as you remove only counts that you added. Throws
   * `CountMinError` negative-count when the key surely has fewer.
   */
  remove(key: Key | HashedKey, n = 1): void {
    checkCount('n', n);
    hashedLanes(key, pair);
    removePlain(this.table, pair[0]! | 0, pair[1]! | 0, n);
  }

  /**
   * Adds the counts of another sketch, times `weight`, an integer (default 1). −1 undoes a merge. Throws
   * `CountMinError` and changes nothing when shapes differ or a counter would pass its range. O(width · depth).
   */
  merge(other: PlainCountMin, options: { readonly weight?: number } = {}): this {
    const { weight = 1 } = requireOptions(options);
    mergeTable(this.table, plainTable(other), weight);
    return this;
  }
}

/**
 * Returns the other sketch's table. Throws for a value that the types would refuse, since a caller may use plain
 * JavaScript.
 */
export function plainTable(other: PlainCountMin): Table {
  checkSame<{ readonly update: unknown }>({ update: 'plain' }, other, ['update']);
  return other.table;
}

const pair = /* @__PURE__ */ new Uint32Array(2);
