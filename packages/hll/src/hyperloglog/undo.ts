/** Saves the state of a HyperLogLog for a savepoint, before it changes. */
import type { UndoLog } from '@dsys/codec';
import { tokenOf } from './rank.ts';
import type { Registers } from './registers.ts';
import { slotOf } from './sparse.ts';
import { copyParts, type Parts } from './state.ts';

/** The number of entries that `saveRegister` adds to a log. */
export const ENTRIES_PER_REGISTER = 5;

/** Returns the registers to use from now on, in which everything may change. */
export const saveRegisters = (log: UndoLog, registers: Registers): Registers =>
  log.copyOnce(registers, () => registers.clone());

/** Returns the registers to use from now on, in which the register at `index` may be raised. */
export function saveRegister(log: UndoLog, registers: Registers, index: number): Registers {
  if (log.isCopy(registers) || log.shouldCopy(registers.bytes.length)) return saveRegisters(log, registers);

  // Neither step changes an estimate. They come first, so that they are not repeated after each rollback.
  registers.own();
  if (registers.martingale >= 0) registers.sum();

  const at = (6 * index) >>> 3;
  log.save(registers.bytes, at);
  log.save(registers.bytes, at + 1);
  log.save(registers, 'martingale');
  log.save(registers, 'coarse');
  log.save(registers, 'fine');
  return registers;
}

/** Moves `parts` to a copy of its contents. The caller restores the fields of `parts` in a rollback. */
export function saveParts(log: UndoLog, parts: Parts): void {
  const { hashes, tokens, registers } = parts;
  if (hashes !== null) parts.hashes = log.copyOnce(hashes, () => copyParts(parts).hashes!);
  if (tokens !== null) parts.tokens = log.copyOnce(tokens, () => copyParts(parts).tokens!);
  if (registers !== null) parts.registers = saveRegisters(log, registers);
}

/**
 * Saves what inserting a hash would overwrite. A larger table or another representation is a new object, which leaves
 * the old one as it is. The caller restores the fields of `parts` in a rollback.
 */
export function saveHash(log: UndoLog, parts: Parts, low: number, high: number): void {
  const { hashes, tokens, registers, precision } = parts;
  if (registers !== null) {
    parts.registers = saveRegister(log, registers, high >>> (32 - precision));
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
