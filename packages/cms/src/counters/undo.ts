/** Saves the counters of a table for a savepoint, before they change. */
import type { UndoLog } from '@dsys/codec';
import { columnOf, ROW_STEP } from './row-hash.ts';
import type { addPlain, Table } from './table.ts';

/** Saves the whole table. Its `cells` may be a new array afterward. */
export function saveTable(log: UndoLog, table: Table): void {
  log.checkUnlocked();
  if (log.isCopy(table.cells)) return;

  log.save(table, 'total');
  log.save(table, 'rounding');
  log.save(table, 'cells');
  table.cells = log.copyArray(table.cells);
}

/** Saves the total and one counter. */
export function saveCell(log: UndoLog, table: Table, index: number): void {
  if (isSavedWhole(log, table, 1)) return;

  log.save(table, 'total');
  log.save(table.cells, index);
}

/** Saves the total and the counters of a key. */
export function saveKey(log: UndoLog, table: Table, low: number, high: number): void {
  if (isSavedWhole(log, table, table.depth)) return;

  const { cells, width } = table;
  log.save(table, 'total');
  for (let row = 0, k = ROW_STEP; row < cells.length; row += width, k = (k + ROW_STEP) | 0) {
    log.save(cells, row + columnOf(low, high, k, width));
  }
}

/** Saves the total and the counters of a batch of hashes. */
export function saveKeys(log: UndoLog, table: Table, lanes: Uint32Array, count: number): void {
  if (isSavedWhole(log, table, count * table.depth)) return;

  for (let i = 0; i < 2 * count; i += 2) saveKey(log, table, lanes[i]! | 0, lanes[i + 1]! | 0);
}

/** Returns an update rule that records each key before it applies `add`. */
export function recorded(log: UndoLog, add: typeof addPlain): typeof addPlain {
  return (table, low, high, n) => {
    log.noteKey(low, high, n);
    saveKey(log, table, low, high);
    add(table, low, high, n);
  };
}

/** Saves the whole table if that is cheaper than `writes` more entries. Returns whether it is saved by now. */
function isSavedWhole(log: UndoLog, table: Table, writes: number): boolean {
  if (log.shouldCopy(table.cells.length, writes)) saveTable(log, table);
  return log.isCopy(table.cells);
}
