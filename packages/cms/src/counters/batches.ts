/** Batch updates and queries. They process one row at a time, so that SIMD code can compute many indexes at once. */
import type { UndoLog } from '@dsys/codec';
import { hashBatches, type KeyBatch } from '@dsys/hash/batch';
import { outOfRange, wrongType } from '../errors.ts';
import { indexesOf, MAX_KEYS_PER_CALL } from './column-kernel.ts';
import { checkCount } from './dimensions.ts';
import { ROW_STEP } from './row-hash.ts';
import { addPlain, type Cells, maxCounter, type Table } from './table.ts';
import { saveKeys } from './undo.ts';

/** Adds a batch of keys using the update rule `add`. Each key counts once, or by its entry in `counts`. */
export function addKeys(
  table: Table,
  add: typeof addPlain,
  keys: KeyBatch,
  counts?: ArrayLike<number>,
  log: UndoLog | null = null,
): number {
  if (counts !== undefined && !(Object(counts) === counts && counts.length >= 0)) {
    throw wrongType('counts', 'an array of counts', counts);
  }

  if (counts !== undefined) for (let i = 0; i < counts.length; i++) checkCount(`counts[${i}]`, counts[i]!);
  let from = 0;
  return hashBatches(keys, (lanes, count) => {
    if (counts !== undefined && from + count > counts.length) {
      throw outOfRange('counts', 'an array with one count per key', counts.length);
    }
    if (log !== null) {
      for (let i = 0; i < count; i++) log.noteKey(lanes[2 * i]! | 0, lanes[2 * i + 1]! | 0, counts?.[from + i]);
      saveKeys(log, table, lanes, count);
    }
    addBatch(table, add, lanes, count, counts, from);
    from += count;
  });
}

/** Returns each key's minimum counter, in key order. */
export function leastOfKeys(table: Table, keys: KeyBatch): Float64Array<ArrayBuffer> {
  const batches: Float64Array<ArrayBuffer>[] = [];
  const total = hashBatches(keys, (lanes, count) => {
    batches.push(leastOfEach(table, lanes, count));
  });
  const all = new Float64Array(total);
  let at = 0;

  for (const batch of batches) {
    all.set(batch, at);
    at += batch.length;
  }
  return all;
}

/** Adds a batch of hashes. Hash i is added `counts[from + i]` times, or once if `counts` is omitted. */
export function addBatch(
  table: Table,
  add: typeof addPlain,
  lanes: Uint32Array,
  count: number,
  counts?: ArrayLike<number>,
  from = 0,
): void {
  if (counts === undefined && add === addPlain && table.total + count <= maxCounter(table.counterBits)) {
    addOnes(table, lanes, count);
    return;
  }
  for (let i = 0; i < count; i++) add(table, lanes[2 * i]!, lanes[2 * i + 1]!, counts?.[from + i] ?? 1);
}

/** Adds each hash once. The caller has checked that the new total fits in a counter, so no counter can overflow. */
function addOnes(table: Table, lanes: Uint32Array, count: number): void {
  // View the counters as signed integers. JavaScript engines add int32 values in CPU registers, but convert values of
  // 2^31 and above to float64.
  const cells =
    table.cells.BYTES_PER_ELEMENT === 4
      ? new Int32Array(table.cells.buffer, table.cells.byteOffset, table.cells.length)
      : table.cells;
  eachRow(table, lanes, count, (places, _, most) => increment(cells, places, most));
  table.total += count;
}

/**
 * Increments the counters at the given indexes. Unrolling the loop four times reduces the cost from 1.8 to 1.0 ns per
 * counter.
 */
function increment(cells: Int32Array | Cells, places: Int32Array, count: number): void {
  let i = 0;
  for (; i + 3 < count; i += 4) {
    cells[places[i]!]!++;
    cells[places[i + 1]!]!++;
    cells[places[i + 2]!]!++;
    cells[places[i + 3]!]!++;
  }
  for (; i < count; i++) cells[places[i]!]!++;
}

/** Returns the minimum counter for each hash in a batch. */
function leastOfEach(table: Table, lanes: Uint32Array, count: number): Float64Array<ArrayBuffer> {
  const { cells } = table;
  const least = new Float64Array(count).fill(Infinity);
  eachRow(table, lanes, count, (places, from, most) => {
    for (let i = 0; i < most; i++) {
      const cell = cells[places[i]!]!;
      if (cell < least[from + i]!) least[from + i] = cell;
    }
  });
  return least;
}

/**
 * Splits a batch into chunks, and calls `visit` for each chunk and row with the counter indexes, the chunk's offset and
 * its size.
 */
function eachRow(
  { width, cells }: Table,
  lanes: Uint32Array,
  count: number,
  visit: (places: Int32Array, from: number, most: number) => void,
): void {
  for (let from = 0; from < count; from += MAX_KEYS_PER_CALL) {
    const most = Math.min(MAX_KEYS_PER_CALL, count - from);
    const part = from === 0 ? lanes : lanes.subarray(2 * from);
    for (let row = 0, k = ROW_STEP; row < cells.length; row += width, k = (k + ROW_STEP) | 0) {
      visit(indexesOf(part, most, k, width, row, row > 0), from, most);
    }
  }
}
