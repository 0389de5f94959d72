/**
 * Scratch buffers for batch hashing. Each buffer serves one batch at a time. If WebAssembly is available, the buffer is
 * a region of the kernel's memory (see `../xxhash/xxh64-kernel.ts`).
 */
import { BATCH, BYTES, batchKernel, ENDS } from '../xxhash/xxh64-kernel.ts';

/** The working memory for one batch. */
export interface Scratch {
  taken: boolean;
  /** The hashes: two 32-bit lanes per key, low lane first. With a kernel, this is a view of the start of its memory. */
  readonly lanes: Uint32Array;
  /** Temporary storage for the hash of a single key. */
  readonly pair: Uint32Array;
  /** The WebAssembly kernel, or `null` if each key must be hashed separately. */
  readonly kernel: Kernel | null;
}

/** The batch functions of the WebAssembly kernel, and views of its memory. */
export interface Kernel {
  /** A byte view that starts at the first lane. */
  readonly words: Uint8Array;
  /** Key boundaries: key i starts at `ends[i]` and ends at `ends[i + 1]`. */
  readonly ends: Uint32Array;
  /** A byte view that starts at offset `BYTES`. */
  readonly bytes: Uint8Array;
  /** Replaces the 64-bit integer keys in slots `from..to − 1` with their hashes. */
  hashWords(from: number, to: number): void;
  /**
   * Hashes `count` keys and stores the hashes starting at slot `lane`. Offsets in `ends` are relative to address
   * `shift`.
   */
  hashRanges(lane: number, count: number, shift: number): void;
}

let ofWasm: Scratch | undefined;
let ofTypescript: Scratch | undefined;

/**
 * Calls `use` with a free scratch buffer. A reentrant call gets a temporary buffer without a kernel. Only one kernel is
 * created, because each WebAssembly memory reserves gigabytes of address space.
 */
export function withScratch<T>(use: (scratch: Scratch) => T): T {
  let scratch = batchKernel() === null ? (ofTypescript ??= plainScratch()) : (ofWasm ??= wasmScratch());
  if (scratch.taken) scratch = plainScratch();
  scratch.taken = true;
  try {
    return use(scratch);
  } finally {
    scratch.taken = false;
  }
}

const scratchOf = (buffer: ArrayBuffer, kernel: Kernel | null): Scratch => ({
  taken: false,
  lanes: new Uint32Array(buffer, 0, 2 * BATCH),
  pair: new Uint32Array(2),
  kernel,
});

const plainScratch = (): Scratch => scratchOf(new ArrayBuffer(8 * BATCH), null);

function wasmScratch(): Scratch {
  const { buffer, hashWords, hashRanges } = batchKernel()!;
  return scratchOf(buffer, {
    words: new Uint8Array(buffer),
    ends: new Uint32Array(buffer, ENDS, BATCH + 1),
    bytes: new Uint8Array(buffer, BYTES),
    hashWords,
    hashRanges,
  });
}
