/**
 * Adds batches of hashes to dense registers. The WebAssembly module (`kernel/assembly/registers.ts`, 0.4 kB) takes 3 ns
 * per key, compared with 6 ns in TypeScript. The registers are copied into its memory and back for each batch, so that
 * a sketch always consists of plain arrays. For 12 kB of registers, copying takes 0.3 ns per key.
 *
 * If WebAssembly is unavailable or disabled in `@dsys/hash/batch`, a TypeScript fallback computes the same result.
 */
import { hashKernel, wasmExports } from '@dsys/hash/batch';
import { KERNEL } from './kernel.bytes.ts';
import { NONE, type Registers } from './registers.ts';
import { insertAll, type Parts } from './state.ts';

/** Maximum number of hashes per batch. */
const MAX_HASHES_PER_BATCH = 2048;
const SUMS: number = 8 * MAX_HASHES_PER_BATCH;
const REGISTERS: number = SUMS + 32;
/**
 * Maximum ratio of register bytes to hashes in a batch. Above it, copying the registers costs too much and the module
 * is not used. A full batch of 2,048 hashes therefore qualifies up to precision 15, which also fits the module's
 * memory.
 */
const MAX_BYTES_PER_HASH = 16;

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  raise(count: number, precision: number): void;
}

interface Kernel {
  readonly lanes: Uint32Array;
  /** The martingale estimate, followed by the `coarse` and `fine` sums of `Registers`. */
  readonly sums: Float64Array;
  readonly bytes: Uint8Array;
  readonly raise: Exports['raise'];
}

/** The module instance: `undefined` before first use, and `null` if this runtime cannot instantiate it. */
let kernel: Kernel | null | undefined;

/** Adds a batch of hashes. Each hash is a pair of 32-bit values, low half first. */
export function insertBatch(parts: Parts, lanes: Uint32Array, count: number): void {
  const { registers } = parts;
  const isCopyAmortized =
    registers !== null && count <= MAX_HASHES_PER_BATCH && registers.bytes.length <= MAX_BYTES_PER_HASH * count;
  if (isCopyAmortized && hashKernel() === 'wasm') {
    if (kernel === undefined) kernel = instance();
    if (kernel !== null) return raiseBy(kernel, registers, lanes, count);
  }
  insertAll(parts, lanes, count);
}

function raiseBy(
  { lanes: there, sums, bytes, raise }: Kernel,
  registers: Registers,
  lanes: Uint32Array,
  count: number,
): void {
  registers.own();
  const hasMartingale = registers.martingale >= 0;
  if (hasMartingale) registers.sum();
  there.set(lanes.subarray(0, 2 * count));
  bytes.set(registers.bytes);
  sums[0] = registers.martingale;
  sums[1] = registers.coarse;
  sums[2] = registers.fine;
  raise(count, registers.precision);
  registers.bytes.set(bytes.subarray(0, registers.bytes.length));
  registers.martingale = sums[0];
  registers.coarse = hasMartingale ? sums[1] : NONE;
  registers.fine = sums[2];
}

function instance(): Kernel | null {
  const module = wasmExports<Exports>(KERNEL);
  if (module === null) return null;
  const { buffer } = module.memory;
  return {
    lanes: new Uint32Array(buffer, 0, 2 * MAX_HASHES_PER_BATCH),
    sums: new Float64Array(buffer, SUMS, 3),
    bytes: new Uint8Array(buffer, REGISTERS),
    raise: module.raise,
  };
}
