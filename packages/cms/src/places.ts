/**
 * Finds the cells of a batch of keys in one row. A WebAssembly module with SIMD does it (`kernel/assembly/columns.ts`,
 * 0.3 kB). TypeScript finds the same cells where there is no WebAssembly, or where `@dsys/hash/batch` is configured not
 * to use it.
 */
import { hashKernel, wasmExports } from '@dsys/hash/batch';
import { KERNEL } from './kernel.bytes.js';
import { columnOf } from './rows.js';

/** Maximum number of keys per call, limited by the module's memory. */
export const MOST_KEYS = 2048;
/** Up to this width, a product of float64 is exact, and so equal to the module's. */
const MOST_WIDTH = 2 ** 21;
const PLACES = 16_384;

interface Module {
  readonly lanes: Uint32Array;
  readonly places: Int32Array;
  readonly run: (count: number, k: number, width: number, row: number) => void;
}

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly places: Module['run'];
}

/** `null` when this runtime can't make the module. */
let made: Module | null | undefined;
let scratch: Int32Array | undefined;

/**
 * Returns the places of up to `MOST_KEYS` keys in the row that begins at `row` and has this k. The next call overwrites
 * the array. With `again`, the hashes are those of the call before.
 */
export function placesOf(
  lanes: Uint32Array,
  count: number,
  k: number,
  width: number,
  row: number,
  again: boolean,
): Int32Array {
  if (width <= MOST_WIDTH && hashKernel() === 'wasm') {
    if (made === undefined) made = instance();
    if (made !== null) {
      if (!again) made.lanes.set(lanes.length === 2 * count ? lanes : lanes.subarray(0, 2 * count));
      made.run(count, k, width, row);
      return made.places;
    }
  }
  scratch ??= new Int32Array(MOST_KEYS);
  for (let i = 0; i < count; i++) scratch[i] = row + columnOf(lanes[2 * i]! | 0, lanes[2 * i + 1]! | 0, k, width);
  return scratch;
}

function instance(): Module | null {
  const module = wasmExports<Exports>(KERNEL);
  if (module === null) return null;
  const { buffer } = module.memory;
  return {
    lanes: new Uint32Array(buffer, 0, 2 * MOST_KEYS),
    places: new Int32Array(buffer, PLACES, MOST_KEYS),
    run: module.places,
  };
}
