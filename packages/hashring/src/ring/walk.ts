import type { Search } from './dialect.ts';
import { CIRCLE, type PointTable } from './points.ts';

/**
 * Iterates over a ring's points in failover order for a position. Normally, the walk goes clockwise from the owning
 * point. With `nearest` search, it goes outward in both directions, in order of distance.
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
  /** The indices of the next point clockwise and, for `nearest` search, the next point counterclockwise. */
  #upper: number;
  #lower: number;
  /**
   * A walk from any position between this walk's start and `until` (exclusive) would have visited the same points so
   * far. The value is at most 2^32. In a 64-bit table, `untilLow` holds the lower half.
   */
  until: number = CIRCLE;
  untilLow = 0;
  /** The number of `next` calls needed to visit every point once. */
  declare readonly length: number;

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
        // Adding 1 carries into the upper half only if the lower half was 2^32 - 1.
        this.until -= +(this.untilLow > 0);
      }
    }

    this.length = count;
    this.#table = table;
    this.#position = position;
    this.#nearest = search === 'nearest';
    this.#upper = i % count;
    this.#lower = (this.#upper || count) - 1;
  }

  /** Advances the walk and returns the point's node index. */
  nextNode(): number {
    return this.#table.owners[this.next()]!;
  }

  /** Advances the walk and returns the point's index in the table. */
  next(): number {
    const { positions, count } = this.#table;
    const upper = this.#upper;

    if (this.#nearest) {
      const lower = this.#lower;
      const up = (positions[upper]! - this.#position) >>> 0;
      const down = (this.#position - positions[lower]!) >>> 0;
      if (down <= up) {
        // These two points swap order just past their midpoint.
        this.until = Math.min(this.until, this.#position + Math.floor((up - down) / 2) + 1);
        this.#lower = (lower || count) - 1;
        return lower;
      }
    }

    this.#upper = upper + 1 < count ? upper + 1 : 0;
    return upper;
  }
}
