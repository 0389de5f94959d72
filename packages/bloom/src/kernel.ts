/**
 * Adds many keys to split blocks by SIMD. A WebAssembly module (`kernel/assembly/blocks.ts`, 0.3 kB) sets the bits of a
 * batch in its own blocks:
 *
 *     lanes    16 KiB    the hashes of a batch, copied here
 *     blocks             as many as the filter has; the memory grows to the largest filter and stays so
 *
 * So the filter itself is always a plain array. Setting eight words takes 10 ns per key in TypeScript, and 4 ns here.
 *
 * Reading an array may run user code, such as a getter, which may add to the same filter. So for an array the
 * module's blocks begin empty, and are merged into the filter at the end. This loses no key, and takes 0.8 ns per key
 * in a full filter. A column or packed keys run no code, so the filter is copied in and out, in 0.03 ns per key. Both
 * pay off with twice as many keys as blocks (a full filter has about 25 keys per block).
 *
 * The module is made synchronously at the first use. If that fails (no SIMD, or a Content Security Policy), or the
 * filter is too large, TypeScript sets the same bits.
 */
import { hashBatches, hashKernel, type KeyBatch, type PackedKeys, wasmExports } from '@dsys/hash/batch';
import { moved } from './errors.js';
import { KERNEL } from './kernel.bytes.js';
import { BLOCK_WORDS } from './split-block.js';

/** Maximum number of keys per call. */
const MOST_KEYS = 2048;
/** The offset of the blocks. */
const BLOCKS: number = 8 * MOST_KEYS;
const PAGE = 65_536;
/** Largest filter that is filled here, since the memory stays that large. */
const MAX_BYTES = 2 ** 24;

interface Kernel {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  /** Sets the bits of `count` hashes in `blockCount` blocks. */
  insert(count: number, blockCount: number): void;
}

/** `undefined` before first use. `null` if WebAssembly is unavailable or an outer call is using the module. */
let kernel: Kernel | null | undefined;

/** The number of keys of a batch, if it is known without reading them. */
function countOf(keys: KeyBatch): number {
  if (Array.isArray(keys) || ArrayBuffer.isView(keys)) return (keys as unknown as ArrayLike<unknown>).length;
  // An invalid batch is noticed later, when it is read.
  return ((keys as Partial<PackedKeys> | null)?.offsets?.length ?? 1) - 1;
}

/**
 * Adds all keys by SIMD, and returns their number. Returns `null`, without reading any key, when SIMD would not be
 * faster.
 */
export function insertBySimd(words: Uint32Array, keys: KeyBatch): number | null {
  if (words.length === 0) throw moved();
  const blockCount = words.length / BLOCK_WORDS;
  if (!(countOf(keys) >= 2 * blockCount) || words.byteLength > MAX_BYTES || hashKernel() !== 'wasm') return null;
  const lent = kernelFor(words.byteLength);
  if (lent === null) return null;
  const { buffer } = lent.memory;
  const lanesThere = new Uint32Array(buffer, 0, 2 * MOST_KEYS);
  const blocks = new Uint32Array(buffer, BLOCKS, words.length);
  const isQuiet = !Array.isArray(keys);
  let hasBegun = false;
  kernel = null; // A reentrant call uses the TypeScript fallback.
  try {
    return hashBatches(keys, (lanes, count) => {
      // The words are copied only now, since even packed keys may have run a getter before the first visit.
      if (!hasBegun && isQuiet) blocks.set(words);
      else if (!hasBegun) blocks.fill(0);
      hasBegun = true;
      for (let from = 0; from < count; from += MOST_KEYS) {
        const some = Math.min(MOST_KEYS, count - from);
        lanesThere.set(lanes.subarray(2 * from, 2 * (from + some)));
        lent.insert(some, blockCount);
      }
    });
  } finally {
    kernel = lent;
    if (hasBegun && isQuiet) words.set(blocks);
    else if (hasBegun) putOver(words, blocks);
  }
}

function putOver(words: Uint32Array, blocks: Uint32Array): void {
  for (let i = 0; i < words.length; i++) words[i]! |= blocks[i]!;
}

/** Returns the module, with memory for this many bytes of blocks. */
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
