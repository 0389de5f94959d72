import type { RingDialect } from './dialect.ts';
import { CIRCLE, type PointTable } from './points.ts';
import { Walk } from './walk.ts';

/** The ring properties needed to find the owner of a position. */
export interface Placed {
  readonly table: PointTable;
  readonly dialect: RingDialect;
}

/**
 * Splits the circle into intervals on which `read` returns the same result for the given rings, and passes each to
 * `visit` as `[start, end)`. Starting a new search for each interval is cheap and avoids duplicating the search rules.
 * In a 64-bit table, the boundaries are fractional and rounded to 2^-21.
 */
export function sweep<T>(
  rings: readonly Placed[],
  read: (walks: readonly Walk[]) => T,
  visit: (start: number, end: number, seen: T) => void,
): void {
  let position = 0;
  let low = 0;
  while (position < CIRCLE) {
    const walks = rings.map(({ table, dialect }) => new Walk(table, dialect.search, position, low));
    const seen = read(walks);
    let until = CIRCLE;
    let untilLow = 0;
    for (const walk of walks) {
      if (walk.until < until || (walk.until === until && walk.untilLow < untilLow)) {
        until = walk.until;
        untilLow = walk.untilLow;
      }
    }

    visit(position + low / CIRCLE, until + untilLow / CIRCLE, seen);
    position = until;
    low = untilLow;
  }
}
