/** Saves the state of a HyperLogLog for a savepoint, before it changes. */
import type { UndoLog } from '@dsys/codec';
import { tokenOf } from './rank.ts';
import type { Registers } from './registers.ts';
import { slotOf } from './sparse.ts';
import { copyParts, type Parts } from './state.ts';

/** The number of entries that `saveRegister` adds to a log. */
export const ENTRIES_PER_REGISTER = 5;

/** Saves all registers and the running estimate. `registers.bytes` may be a new array afterward. */
export function saveRegisters(log: UndoLog, registers: Registers): void {
  if (log.isCopy(registers.bytes)) return;

  registers.own();
  saveEstimate(log, registers);
  log.save(registers, 'bytes');
  registers.bytes = log.copyArray(registers.bytes);
}

/** Saves the register at `index` and the running estimate. */
export function saveRegister(log: UndoLog, registers: Registers, index: number): void {
  if (log.shouldCopy(registers.bytes.length)) saveRegisters(log, registers);
  if (log.isCopy(registers.bytes)) return;

  // Neither step changes an estimate. They come first, so that they are not repeated after each rollback.
  registers.own();
  if (registers.martingale >= 0) registers.sum();
  saveEstimate(log, registers);

  const at = (6 * index) >>> 3;
  log.save(registers.bytes, at);
  log.save(registers.bytes, at + 1);
}

function saveEstimate(log: UndoLog, registers: Registers): void {
  log.save(registers, 'martingale');
  log.save(registers, 'coarse');
  log.save(registers, 'fine');
}

/** Saves all contents of `parts`. The caller restores the fields of `parts` in a rollback. */
export function saveParts(log: UndoLog, parts: Parts): void {
  const { hashes, tokens, registers } = parts;
  if (hashes !== null) parts.hashes = log.copyOnce(hashes, () => copyParts(parts).hashes!);
  if (tokens !== null) parts.tokens = log.copyOnce(tokens, () => copyParts(parts).tokens!);
  if (registers !== null) saveRegisters(log, registers);
}

/**
 * Saves what inserting a hash would overwrite. A larger table or another representation is a new object, which leaves
 * the old one as it is. The caller restores the fields of `parts` in a rollback.
 */
export function saveHash(log: UndoLog, parts: Parts, low: number, high: number): void {
  const { hashes, tokens, registers, precision } = parts;
  if (registers !== null) {
    saveRegister(log, registers, high >>> (32 - precision));
  } else if (log.shouldCopy(tokens?.table.length ?? 0)) {
    saveParts(log, parts);
  } else if (tokens !== null) {
    log.save(tokens, 'table');
    log.save(tokens, 'count');
    log.save(tokens.table, slotOf(tokens.table, tokenOf(low, high)));
  } else {
    const { lanes, count } = hashes!;
    log.save(hashes!, 'count');
    log.save(lanes, 2 * count);
    log.save(lanes, 2 * count + 1);
  }
}
