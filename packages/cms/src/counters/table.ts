/**
 * The counter table, in row-major order, and the operations that all sketches share. A key has one cell in each row,
 * shared with other keys; its smallest cell is the least inflated by collisions.
 *
 *     row 0   │ 0 │ 7 │ 2 │ 0 │       a occurred 3 times, b 4, c 2
 *     row 1   │ 3 │ 0 │ 4 │ 2 │       a is in cells 1 and 0: min(7, 3) = 3
 */
import { CountMinError, checkSame, outOfRange } from '../errors.ts';
import { type CounterBits, checkCounterBits, checkShape, MAX_DEPTH, type Shape } from './dimensions.ts';
import { columnOf, ROW_STEP } from './row-hash.ts';

/** 32-bit counters, or integers up to 2^53 − 1 as float64. */
export type Cells = Uint32Array | Float64Array;

/** The counters of a sketch, as plain data. */
export interface Table extends Shape {
  /** Counter width in bits. */
  readonly counterBits: CounterBits;
  /** `depth` rows of `width` counters. The sum of a row never exceeds `total`. */
  cells: Cells;
  /** The sum of all counts, called N in the error bounds. `decay` rounds it up. */
  total: number;
  /** Maximum amount by which a counter can be below the true count. It is 0 until `decay` is called. */
  rounding: number;
}

export const maxCounter = (counterBits: CounterBits): number =>
  counterBits === 32 ? 0xffff_ffff : Number.MAX_SAFE_INTEGER;

export const emptyCells = ({ width, depth, counterBits }: Omit<Table, 'cells' | 'total' | 'rounding'>): Cells =>
  counterBits === 32 ? new Uint32Array(width * depth) : new Float64Array(width * depth);

/** Creates a table with all counters set to zero. Throws `RangeError` for an invalid option. */
export function emptyTable(shape: Shape, counterBits: CounterBits): Table {
  checkShape(shape);
  checkCounterBits(counterBits);
  const { width, depth } = shape;
  return { width, depth, counterBits, cells: emptyCells({ width, depth, counterBits }), total: 0, rounding: 0 };
}

export const copyTable = (table: Table): Table => ({ ...table, cells: table.cells.slice() });

export function clearTable(table: Table): void {
  table.cells.fill(0);
  table.total = 0;
  table.rounding = 0;
}

/** Adds n to every cell of a key. */
export function addPlain(table: Table, low: number, high: number, n: number): void {
  const { cells, width } = table;
  if (table.total + n > maxCounter(table.counterBits)) checkOverflow(table, n, greatest(table, low, high));
  for (let row = 0, k = ROW_STEP; row < cells.length; row += width, k = (k + ROW_STEP) | 0) {
    cells[row + columnOf(low, high, k, width)]! += n;
  }
  table.total += n;
}

/**
 * Conservative update (Estan and Varghese, 2002): increases the key's minimum counter by n, and raises its other
 * counters to that value if they are lower. Counters that collisions have already pushed higher are unchanged.
 */
export function addConservative(table: Table, low: number, high: number, n: number): void {
  const { cells, width, depth } = table;
  let least = Infinity;
  for (let row = 0, k = ROW_STEP; row < depth; row++, k = (k + ROW_STEP) | 0) {
    const at = row * width + columnOf(low, high, k, width);
    places[row] = at;
    if (cells[at]! < least) least = cells[at]!;
  }

  if (table.total + n > maxCounter(table.counterBits)) checkOverflow(table, n, least);
  const raised = least + n;
  for (let row = 0; row < depth; row++) if (cells[places[row]!]! < raised) cells[places[row]!] = raised;
  table.total += n;
}

/** Scratch buffer for the counter indexes of the key being added. */
const places = /* @__PURE__ */ new Uint32Array(MAX_DEPTH);

/**
 * Subtracts n from each of a key's counters. If one would become negative, it throws `CountMinError` (`negative-count`)
 * and changes nothing.
 */
export function removePlain(table: Table, low: number, high: number, n: number): void {
  const { cells, width } = table;
  const least = leastOf(table, low, high);
  if (n > least) {
    throw new CountMinError('negative-count', `at most ${least} occurrences of this key can be removed, got ${n}`);
  }
  for (let row = 0, k = ROW_STEP; row < cells.length; row += width, k = (k + ROW_STEP) | 0) {
    cells[row + columnOf(low, high, k, width)]! -= n;
  }
  table.total -= n;
}

/** Returns the key's minimum counter, which is its true count plus the smallest collision error in any row. */
export function leastOf(table: Table, low: number, high: number): number {
  const { cells, width } = table;
  let least = Infinity;
  for (let row = 0, k = ROW_STEP; row < cells.length; row += width, k = (k + ROW_STEP) | 0) {
    const cell = cells[row + columnOf(low, high, k, width)]!;
    if (cell < least) least = cell;
  }
  return least;
}

function greatest(table: Table, low: number, high: number): number {
  const { cells, width } = table;
  let most = 0;
  for (let row = 0, k = ROW_STEP; row < cells.length; row += width, k = (k + ROW_STEP) | 0) {
    most = Math.max(most, cells[row + columnOf(low, high, k, width)]!);
  }
  return most;
}

/**
 * Throws if adding n would overflow the total or `cell`, the largest counter that will be incremented. Callers can skip
 * this check while the total fits in one counter.
 */
export function checkOverflow({ total, counterBits }: Table, n: number, cell: number): void {
  checkSum('the sum of all counts', total + n, Number.MAX_SAFE_INTEGER);
  checkCounter(counterBits, cell + n);
}

/** Throws `CountMinError` (`negative-count` or `counter-overflow`) if a counter cannot hold `value`. */
function checkCounter(counterBits: CounterBits, value: number): void {
  const most = maxCounter(counterBits);
  if (value >= 0 && value <= most) return;

  const needsWiderCounters = counterBits === 32 && value > most;
  const remedy = needsWiderCounters ? ': create the sketch with counterBits: 53, or count in larger units' : '';
  checkSum(`a counter of ${counterBits} bits`, value, most, remedy);
}

/** Throws `CountMinError` (`negative-count` or `counter-overflow`) if `sum` is outside 0..most. */
function checkSum(what: string, sum: number, most: number, remedy = ''): void {
  if (sum >= 0 && sum <= most) return;
  throw new CountMinError(
    sum < 0 ? 'negative-count' : 'counter-overflow',
    `${what} must be 0..${most}, but would be ${sum}${remedy}`,
  );
}

const MERGED = ['width', 'depth', 'counterBits'] as const;

/** Adds another table's counters, multiplied by the integer `weight`. If it throws, the table is unchanged. */
export function mergeTable(table: Table, other: Table, weight: number): void {
  if (!Number.isSafeInteger(weight) || weight === 0) throw outOfRange('weight', 'an integer other than 0', weight);

  checkSame<Table>(table, other, MERGED);
  const { cells } = table;
  const total = table.total + weight * other.total;
  checkSum('the sum of all counts', total, Number.MAX_SAFE_INTEGER);

  const most = maxCounter(table.counterBits);
  if (total > most || weight < 0) {
    for (let i = 0; i < cells.length; i++) checkCounter(table.counterBits, cells[i]! + weight * other.cells[i]!);
  }

  for (let i = 0; i < cells.length; i++) cells[i]! += weight * other.cells[i]!;

  // If the other sketch has decayed, its counters were rounded down, so subtracting them removes less than its total.
  // Adjust the total so that no row sum exceeds it.
  table.total = weight < 0 && other.rounding > 0 ? Math.max(total, greatestSum(table)) : total;
  table.rounding += Math.abs(weight) * other.rounding;
}

function greatestSum({ cells, width }: Table): number {
  let most = 0;
  for (let row = 0; row < cells.length; row += width) {
    let sum = 0;
    for (let i = row; i < row + width; i++) sum += cells[i]!;
    most = Math.max(most, sum);
  }
  return most;
}

/**
 * Multiplies every counter by a factor below 1 and rounds down. The additional error of up to 1 per counter is recorded
 * in `rounding`.
 */
export function decayTable(table: Table, factor: number): void {
  const isValid = typeof factor !== 'symbol' && factor > 0 && factor < 1; // Comparing a symbol throws without a code.
  if (!isValid) throw outOfRange('factor', 'above 0 and below 1', factor);
  const { cells } = table;
  for (let i = 0; i < cells.length; i++) cells[i] = Math.floor(cells[i]! * factor);
  table.total = Math.ceil(table.total * factor);
  table.rounding = table.rounding * factor + 1;
}
