import type { Search } from './dialect.js';
import { CIRCLE, type PointTable } from './points.js';

/**
 * Visits the points of a ring in the order in which they would own a position if the earlier ones were missing:
 * clockwise from the owner, or, if the nearest point is the owner, outwards both ways by distance.
 *
 *     clockwise                          nearest
 *     ──h──1──2──────3──                 ──5──2──h─1───3───────4──
 *
 * `length` steps visit every point once.
 */
export class Walk {
  readonly #table: PointTable;
  readonly #position: number;
  readonly #nearest: boolean;
  /** The next point upwards and, for nearest, the next one downwards. */
  #upper: number;
  #lower: number;
  /**
   * Exclusive end of the range of positions that share this walk's visits so far; 2^32 at the end of the ring. In a
   * 64-bit table, `untilLow` is the lower half.
   */
  until: number = CIRCLE;
  untilLow = 0;

  /** Starts at a position. For a 64-bit position, pass both halves. */
  constructor(table: PointTable, search: Search, position: number, low = 0) {
    const { positions, lows, count } = table;
    const above = search === 'above';
    let i = table.atOrAbove(position);
    if (above || lows !== null) while (i < count && positions[i] === position && (above || lows![i]! < low)) i++;
    if (i < count) {
      this.until = positions[i]! + +!above;
      if (lows !== null) {
        this.untilLow = (lows[i]! + 1) >>> 0;
        // The upper half changes only after the low half 2^32 - 1.
        this.until -= +(this.untilLow > 0);
      }
    }
    this.#table = table;
    this.#position = position;
    this.#nearest = search === 'nearest';
    this.#upper = i % count;
    this.#lower = (this.#upper || count) - 1;
  }

  /** The number of calls of `next` that visit every point once. */
  get length(): number {
    return this.#table.count;
  }

  /** Returns the node of the next point. */
  nextNode(): number {
    return this.#table.owners[this.next()]!;
  }

  /** Returns the next point. */
  next(): number {
    const { positions, count } = this.#table;
    const upper = this.#upper;
    const lower = this.#lower;
    const up = (positions[upper]! - this.#position) >>> 0;
    const down = (this.#position - positions[lower]!) >>> 0;
    if (this.#nearest && down <= up) {
      // The order of these two points changes just above the middle between them.
      this.until = Math.min(this.until, this.#position + Math.floor((up - down) / 2) + 1);
      this.#lower = (lower || count) - 1;
      return lower;
    }
    this.#upper = (upper + 1) % count;
    return upper;
  }
}
