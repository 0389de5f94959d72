/**
 * Computes the counter indexes of a batch of keys in one row, using a WebAssembly SIMD module
 * (`kernel/assembly/columns.ts`, 0.3 kB). A TypeScript fallback gives the same indexes if WebAssembly is unavailable or
 * disabled in `@dsys/hash/batch`.
 */
import { hashKernel, wasmExports } from '@dsys/hash/batch';
import { KERNEL } from './kernel.bytes.ts';
import { columnOf } from './row-hash.ts';

/** Maximum number of keys per call, limited by the module's memory. */
export const MAX_KEYS_PER_CALL = 2048;
/** Up to this width, hash · width is exact in a float64, so TypeScript and WebAssembly compute the same column. */
const MAX_KERNEL_WIDTH = 2 ** 21;
const INDEXES = 16_384;

interface Module {
  readonly lanes: Uint32Array;
  readonly places: Int32Array;
  readonly run: (count: number, k: number, width: number, row: number) => void;
}

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly places: Module['run'];
}

/** The module instance: `undefined` before first use, and `null` if this runtime cannot instantiate it. */
let cachedModule: Module | null | undefined;
let scratch: Int32Array | undefined;

/**
 * Returns the counter indexes of up to `MAX_KEYS_PER_CALL` keys in one row. `row` is the index of the row's first
 * counter, and `k` is the row's seed. Set `again` if `lanes` is unchanged since the previous call, to skip copying it.
 * The next call overwrites the returned array.
 */
export function indexesOf(
  lanes: Uint32Array,
  count: number,
  k: number,
  width: number,
  row: number,
  again: boolean,
): Int32Array {
  if (width <= MAX_KERNEL_WIDTH && hashKernel() === 'wasm') {
    if (cachedModule === undefined) cachedModule = instance();
    if (cachedModule !== null) {
      if (!again) cachedModule.lanes.set(lanes.length === 2 * count ? lanes : lanes.subarray(0, 2 * count));
      cachedModule.run(count, k, width, row);
      return cachedModule.places;
    }
  }

  scratch ??= new Int32Array(MAX_KEYS_PER_CALL);
  for (let i = 0; i < count; i++) scratch[i] = row + columnOf(lanes[2 * i]! | 0, lanes[2 * i + 1]! | 0, k, width);
  return scratch;
}

function instance(): Module | null {
  const module = wasmExports<Exports>(KERNEL);
  if (module === null) return null;
  const { buffer } = module.memory;
  return {
    lanes: new Uint32Array(buffer, 0, 2 * MAX_KEYS_PER_CALL),
    places: new Int32Array(buffer, INDEXES, MAX_KEYS_PER_CALL),
    run: module.places,
  };
}
