/**
 * Inserts batches of keys into a split-block filter using SIMD. Setting a key's eight bits takes 4 ns, compared with 10
 * ns in TypeScript. The WebAssembly module (`kernel/assembly/blocks.ts`, 0.3 kB) works in its own memory, so the filter
 * itself remains a plain array:
 *
 *     lanes    16 KiB    a copy of the batch's hashes
 *     blocks             the same size as the filter; the memory grows as needed and never shrinks
 *
 * Reading an array can run user code, such as a getter, that adds keys to the same filter. To avoid losing those keys,
 * the module starts with empty blocks and ORs them into the filter at the end, which costs 0.8 ns per key for a full
 * filter. Typed arrays and packed keys run no user code, so the filter is simply copied in and out, at 0.03 ns per key.
 * Either method pays off once a batch has twice as many keys as the filter has blocks. (A full filter has about 25 keys
 * per block.)
 *
 * The module is instantiated synchronously on first use. If that fails (because of missing SIMD support or a Content
 * Security Policy), or if the filter is too large, a TypeScript fallback sets the same bits.
 */
import { hashBatches, hashKernel, type KeyBatch, type PackedKeys, wasmExports } from '@dsys/hash/batch';
import { moved } from '../errors.ts';
import { KERNEL } from './kernel.bytes.ts';
import { BLOCK_WORDS } from './split-block.ts';

/** Maximum number of keys per call. */
const MAX_KEYS_PER_CALL = 2048;
/** The byte offset of the blocks in the module's memory. */
const BLOCKS: number = 8 * MAX_KEYS_PER_CALL;
const PAGE = 65_536;
/** Maximum filter size for the SIMD path. It is limited because WebAssembly memory never shrinks. */
const MAX_BYTES = 2 ** 24;

interface Kernel {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  /** Sets the bits of `count` hashes in `blockCount` blocks. */
  insert(count: number, blockCount: number): void;
}

/** `undefined` before first use. `null` if WebAssembly is unavailable or an outer call is using the module. */
let kernel: Kernel | null | undefined;

/** Returns the number of keys in a batch, or 0 if that is not known without iterating over it. */
function countOf(keys: KeyBatch): number {
  if (Array.isArray(keys) || ArrayBuffer.isView(keys)) return (keys as unknown as ArrayLike<unknown>).length;
  // An invalid batch is rejected later, when it is hashed.
  return ((keys as Partial<PackedKeys> | null)?.offsets?.length ?? 1) - 1;
}

/**
 * Adds all keys using SIMD and returns the batch size. Returns `null` without reading any keys if SIMD is unavailable
 * or would not be faster.
 */
export const insertBySimd = (words: Uint32Array, keys: KeyBatch): number | null =>
  insertBatches(words, countOf(keys), !Array.isArray(keys), (insert) => hashBatches(keys, insert));

/** Like `insertBySimd`, for keys that are hashed already. It leaves the small batches of deferred keys to the caller. */
export function insertHashesBySimd(words: Uint32Array, lanes: Uint32Array, count: number): boolean {
  return count > MAX_KEYS_PER_CALL && insertBatches(words, count, true, (insert) => insert(lanes, count)) !== null;
}

/** `feed` passes the hashes of `keyCount` keys to its argument. `isQuiet` is whether it runs no user code meanwhile. */
function insertBatches<Result>(
  words: Uint32Array,
  keyCount: number,
  isQuiet: boolean,
  feed: (insert: (lanes: Uint32Array, count: number) => void) => Result,
): Result | null {
  if (words.length === 0) throw moved();

  const blockCount = words.length / BLOCK_WORDS;
  if (!(keyCount >= 2 * blockCount) || words.byteLength > MAX_BYTES || hashKernel() !== 'wasm') return null;

  const instance = kernelFor(words.byteLength);
  if (instance === null) return null;

  const { buffer } = instance.memory;
  const kernelLanes = new Uint32Array(buffer, 0, 2 * MAX_KEYS_PER_CALL);
  const blocks = new Uint32Array(buffer, BLOCKS, words.length);
  let hasStarted = false;
  kernel = null; // A reentrant call uses the TypeScript fallback.

  try {
    return feed((lanes, count) => {
      // Copy the words in the first callback and no earlier, because reading packed keys may first run a getter that
      // modifies the filter.
      if (!hasStarted && isQuiet) {
        blocks.set(words);
      } else if (!hasStarted) {
        blocks.fill(0);
      }

      hasStarted = true;
      for (let from = 0; from < count; from += MAX_KEYS_PER_CALL) {
        const some = Math.min(MAX_KEYS_PER_CALL, count - from);
        kernelLanes.set(lanes.subarray(2 * from, 2 * (from + some)));
        instance.insert(some, blockCount);
      }
    });
  } finally {
    kernel = instance;
    if (hasStarted && isQuiet) {
      words.set(blocks);
    } else if (hasStarted) {
      orInto(words, blocks);
    }
  }
}

function orInto(words: Uint32Array, blocks: Uint32Array): void {
  for (let i = 0; i < words.length; i++) words[i]! |= blocks[i]!;
}

/** Returns the module, after growing its memory to hold `byteCount` bytes of blocks. */
function kernelFor(byteCount: number): Kernel | null {
  if (kernel === undefined) kernel = wasmExports<Kernel>(KERNEL);
  if (kernel === null) return null;
  try {
    const pages = Math.ceil((BLOCKS + byteCount - kernel.memory.buffer.byteLength) / PAGE);
    if (pages > 0) kernel.memory.grow(pages);
  } catch {
    kernel = null;
  }
  return kernel;
}
