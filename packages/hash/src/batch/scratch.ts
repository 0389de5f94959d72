/**
 * The memory in which one batch at a time is made. It is part of the kernel's memory (`../kernel.ts`), if there is a
 * kernel.
 */
import { BATCH, BYTES, batchKernel, ENDS } from '../kernel.js';

/** The memory of a batch. */
export interface Scratch {
  taken: boolean;
  /** Two lanes per key, low first. They are the first part of a kernel's memory. */
  readonly lanes: Uint32Array;
  /** The lanes of one key. */
  readonly pair: Uint32Array;
  /** `null`: keys are hashed one by one. */
  readonly kernel: Kernel | null;
}

/** WebAssembly, and its memory. */
export interface Kernel {
  /** The memory from its first lane on. */
  readonly words: Uint8Array;
  /** The ends of the keys, one more than keys. */
  readonly ends: Uint32Array;
  /** The memory from `BYTES` on. */
  readonly bytes: Uint8Array;
  /** Hashes the words `from..to − 1` of the lanes in place, as the integer keys that they are. */
  hashWords(from: number, to: number): void;
  /** Hashes `count` keys into the lanes from `lane` on; ends count from `shift` bytes into the memory. */
  hashRanges(lane: number, count: number, shift: number): void;
}

let ofWasm: Scratch | undefined;
let ofTypescript: Scratch | undefined;

/**
 * Runs `use` with a scratch that is free. A call from inside a batch gets another scratch, without a kernel. There is
 * only one kernel, since a WebAssembly memory takes gigabytes of address space.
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
