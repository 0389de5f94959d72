/**
 * The levels of a dyadic sketch. A level with few intervals is exact: it has one counter per interval. Every other
 * level is a count-min sketch keyed by interval.
 */
import type { UndoLog } from '@dsys/codec';
import { xxh64Lanes } from '@dsys/hash';
import { type CounterBits, MAX_CELLS, type Shape } from '../counters/dimensions.ts';
import {
  addPlain,
  checkOverflow,
  emptyCells,
  leastOf,
  maxCounter,
  removePlain,
  type Table,
} from '../counters/table.ts';
import { saveCell, saveKey } from '../counters/undo.ts';
import { outOfRange } from '../errors.ts';

/** The counters of one level. An exact level has a single row, in which counter i belongs to interval i. */
export type Level = Table;

/** The parameters that determine the size of every level. */
export interface DyadicShape extends Shape {
  readonly bits: number;
}

/** Whether a level has one counter per interval. Level j has 2^(bits − j) intervals. */
export const isExact = ({ bits, width }: Pick<DyadicShape, 'bits' | 'width'>, level: number): boolean =>
  2 ** (bits - level) <= width;

export const levelShape = (shape: DyadicShape, level: number): Shape =>
  isExact(shape, level) ? { width: 2 ** (shape.bits - level), depth: 1 } : { width: shape.width, depth: shape.depth };

export const emptyLevels = (shape: DyadicShape & { readonly counterBits: CounterBits }): Level[] =>
  Array.from({ length: shape.bits }, (_, level) => {
    const { width, depth } = levelShape(shape, level);
    const { counterBits } = shape;
    return { width, depth, counterBits, cells: emptyCells({ width, depth, counterBits }), total: 0, rounding: 0 };
  });

/**
 * Returns the smallest width that keeps the error of a range query within epsilon. A range covers at most two intervals
 * per level. Only the k inexact levels contribute error, N/width per interval on average, so width = 2ek/epsilon.
 * Because k depends on the width, the loop tries each k in turn.
 */
export function widthFor(bits: number, epsilon: number): number {
  for (let k = 0; k <= bits; k++) {
    const width = Math.max(2, Math.ceil((2 * Math.E * k) / epsilon));
    if (width > MAX_CELLS) break;
    // All levels but the k lowest are exact.
    if (isExact({ bits, width }, k)) return width;
  }
  throw outOfRange('epsilon', 'large enough for at most 2^28 counters', epsilon);
}

export function addAt(level: Level, exact: boolean, prefix: number, n: number): void {
  if (!exact) {
    xxh64Lanes(prefix, pair);
    addPlain(level, pair[0]! | 0, pair[1]! | 0, n);
    return;
  }

  if (level.total + n > maxCounter(level.counterBits)) checkOverflow(level, n, level.cells[prefix]!);
  level.cells[prefix]! += n;
  level.total += n;
}

/** Subtracts `n` from an interval. The caller must have checked that no counter becomes negative. */
export function removeAt(level: Level, exact: boolean, prefix: number, n: number): void {
  if (!exact) {
    xxh64Lanes(prefix, pair);
    removePlain(level, pair[0]! | 0, pair[1]! | 0, n);
    return;
  }
  level.cells[prefix]! -= n;
  level.total -= n;
}

/** Saves the counters of an interval for a savepoint. */
export function saveAt(log: UndoLog, level: Level, exact: boolean, prefix: number): void {
  if (exact) {
    saveCell(log, level, prefix);
  } else {
    xxh64Lanes(prefix, pair);
    saveKey(log, level, pair[0]! | 0, pair[1]! | 0);
  }
}

/** Returns an upper bound on the number of values in an interval. */
export function upperAt(level: Level, exact: boolean, prefix: number): number {
  if (exact) return level.cells[prefix]!;
  xxh64Lanes(prefix, pair);
  return leastOf(level, pair[0]! | 0, pair[1]! | 0);
}

const pair = /* @__PURE__ */ new Uint32Array(2);
