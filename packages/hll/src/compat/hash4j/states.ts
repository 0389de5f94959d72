/** A hash4j state consists only of registers, in the same memory layout as this package's. */
import { ByteReader, readFixedBytes, resolveStructureOptions, wrongType } from '@dsys/codec';
import { checkRanks } from '../../formats/binary.ts';
import { HyperLogLog } from '../../hyperloglog/hyperloglog.ts';
import { Registers, registerBytes } from '../../hyperloglog/registers.ts';
import { type HashSource, registersOf } from '../../hyperloglog/state.ts';
import { isRegister, UltraRegisters } from '../../ultraloglog/registers.ts';
import { UltraLogLog } from '../../ultraloglog/ultraloglog.ts';

/** Options for reading a hash4j state. */
export interface Hash4jOptions {
  /**
   * `'xxh64'` if the Java side hashes with XXH64 and seed 0. Otherwise pass `'other'`, which allows adding hashes but
   * not keys.
   *
   * @defaultValue `'xxh64'`
   */
  readonly hash?: HashSource;
}

/**
 * Returns a copy of the registers for hash4j's `wrap`: 2^p bytes for an UltraLogLog, or 0.75 · 2^p for a HyperLogLog.
 * Exact and sparse sketches are converted to registers.
 *
 * @example
 * ```ts
 * import { UltraLogLog } from '@dsys/hll';
 * import { hash4jState } from '@dsys/hll/hash4j';
 *
 * const state = hash4jState(UltraLogLog.create()); // input for UltraLogLog.wrap in Java
 * console.log(state.length); // → 8192
 * ```
 */
export function hash4jState(sketch: HyperLogLog | UltraLogLog): Uint8Array<ArrayBuffer> {
  const name = sketch?.dialect?.name;
  if (name !== 'ultraloglog' && name !== 'dsys') throw wrongType('sketch', 'a HyperLogLog or UltraLogLog', sketch);
  return 'bytes' in sketch.parts
    ? new Uint8Array(sketch.parts.bytes)
    : new Uint8Array(registersOf(sketch.parts).bytes.subarray(0, -1));
}

/**
 * Reads a hash4j UltraLogLog state of 2^3 to 2^26 bytes. The result has no martingale estimate. Throws `DecodeError`
 * for an invalid state.
 *
 * @example
 * ```ts
 * import { UltraLogLog } from '@dsys/hll';
 * import { hash4jState, ultraLogLogOfHash4j } from '@dsys/hll/hash4j';
 *
 * const visitors = UltraLogLog.create();
 * visitors.addMany(['alice', 'bob']);
 * const state = hash4jState(visitors); // Or the result of UltraLogLog.getState() in Java.
 * console.log(Math.round(ultraLogLogOfHash4j(state).estimate())); // → 2
 * ```
 */
export function ultraLogLogOfHash4j(state: Uint8Array, options: Hash4jOptions = {}): UltraLogLog {
  const { hash = 'xxh64' } = resolveStructureOptions('ultraLogLogOfHash4j', options, { hash: true });
  const reader = new ByteReader(state);
  const precision = Math.log2(state.length);
  if (!Number.isInteger(precision) || precision < 3 || precision > 26) {
    throw reader.invalid('state', '2^3 to 2^26 bytes', state.length);
  }

  const registers = new UltraRegisters(precision, readFixedBytes(reader, 'state', state.length));
  const bad = registers.histogram().findIndex((count, register) => count > 0 && !isRegister(register, precision));
  if (bad >= 0) throw reader.invalid('state', `register values that are valid at precision ${precision}`, bad);

  registers.own();
  registers.martingale = registers.bytes.some((register) => register !== 0) ? Number.NaN : 0;
  return new UltraLogLog(registers, hash);
}

/**
 * Reads a hash4j HyperLogLog state of 0.75 · 2^4 to 0.75 · 2^18 bytes. The result has no martingale estimate. Throws
 * `DecodeError` for an invalid state.
 *
 * @example
 * ```ts
 * import { HyperLogLog } from '@dsys/hll';
 * import { hash4jState, hyperLogLogOfHash4j } from '@dsys/hll/hash4j';
 *
 * const visitors = HyperLogLog.create();
 * visitors.addMany(['alice', 'bob']);
 * const state = hash4jState(visitors); // Or the result of HyperLogLog.getState() in Java.
 * console.log(Math.round(hyperLogLogOfHash4j(state).estimate())); // → 2
 * ```
 */
export function hyperLogLogOfHash4j(state: Uint8Array, options: Hash4jOptions = {}): HyperLogLog {
  const { hash = 'xxh64' } = resolveStructureOptions('hyperLogLogOfHash4j', options, { hash: true });
  const reader = new ByteReader(state);
  const precision = Math.log2(state.length / 3) + 2;
  if (!Number.isInteger(precision) || precision < 4 || precision > 18) {
    throw reader.invalid('state', '0.75 * 2^p bytes for a precision p of 4..18', state.length);
  }

  const sketch = HyperLogLog.create({ precision, hash });
  if (state.every((byte) => byte === 0)) return sketch;

  const registers = new Registers(precision);
  registers.bytes.set(readFixedBytes(reader, 'state', registerBytes(precision)));
  checkRanks(reader, registers, sketch.maxRank);
  Object.assign(sketch.parts, { hashes: null, tokens: null, registers });
  return sketch;
}
