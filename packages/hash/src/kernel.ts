/**
 * Computes XXH64 in a WebAssembly module (`kernel/assembly/xxh64.ts`, 1.8 kB). Its 128 KiB of memory hold:
 *
 *     lanes    16 KiB    u64 of each key of a batch: the key itself, where it is a word; then its hash
 *     ends      8 KiB    u32 between keys: key i lies between the ends i and i + 1
 *     bytes   100 KiB    the keys of a batch, where they are strings or bytes
 *     result             u64: the hash of a single key
 *     part      4 KiB    its bytes, as many at a time as fit
 *
 * The module is made synchronously at the first use. If that fails, because there is no WebAssembly or the page's
 * Content Security Policy forbids it, TypeScript computes the same bits in a separate buffer (`xxh64-plain.ts`). A
 * string of 16 characters takes 38 ns here, of which 25 go into reading it, and 69 there.
 *
 * No user code runs between filling the part and reading the result, so all calls can share one.
 */
import { KERNEL } from './kernel.bytes.js';
import { forbidWasm, isBigEndian, wasmExports } from './wasm.js';
import { withCode } from './with-code.js';
import { plainKernel } from './xxh64-plain.js';

/** The two kernels: a WebAssembly module, or TypeScript where there is none. Both give the same bits. */
export type HashKernel = 'wasm' | 'typescript';

/** XXH64 of a key, part by part. */
export interface Xxh64Kernel {
  /** The part as 32-bit words. Their bytes count as little-endian on every machine. */
  readonly words: Int32Array;
  /** The same memory as bytes. Call `bytesToWords` after you have filled it through this view. */
  readonly bytes: Uint8Array;
  /** The hash, lower lane first, until the next one. */
  readonly result: Uint32Array;
  /** Starts hashing a key of 32 bytes or more. */
  start(seedLow: number, seedHigh: number): void;
  /** Processes `count` bytes of the part, a multiple of 32 and not 0. */
  consume(count: number): void;
  /**
   * Processes the last `total % 32` bytes, from byte `at` of the part on, a multiple of 4; the hash is in `result`
   * then.
   */
  end(at: number, totalLow: number, totalHigh: number, seedLow: number, seedHigh: number): void;
  /**
   * Hashes up to 16 bytes with seed 0. Each word has four, the first one lowest; bytes after the last one are zeros.
   */
  ofWords(length: number, a: number, b: number, c: number, d: number): void;
}

/** The WebAssembly kernel, which can also hash many keys at a time. */
export interface WasmKernel extends Xxh64Kernel {
  /** All of the memory. */
  readonly buffer: ArrayBuffer;
  /** Hashes the words `from..to − 1` of the lanes in place, as the integer keys that they are. */
  hashWords(from: number, to: number): void;
  /** Hashes `count` keys into the lanes from `lane` on; ends count from `shift` bytes into the memory. */
  hashRanges(lane: number, count: number, shift: number): void;
}

/**
 * Maximum number of keys per batch. With twice as many, strings of 16 characters would no longer fit, and would not be
 * read faster.
 */
export const BATCH = 2048;
export const ENDS: number = 8 * BATCH;
/** The offset of a batch's bytes in the memory. The region holds `CAPACITY` bytes. */
export const BYTES: number = ENDS + 4 * BATCH + 16;
const STATE = 126_928;
export const CAPACITY: number = STATE - BYTES;
const RESULT: number = STATE + 32;
const PART: number = RESULT + 16;
/** The size of the part, in bytes. */
export const PART_BYTES = 4096;

/** The exports of the module. */
type Exports = Omit<WasmKernel, 'words' | 'bytes' | 'result' | 'buffer'> & {
  readonly memory: { readonly buffer: ArrayBuffer };
};

/** `null` when this runtime has no WebAssembly. */
let wasm: WasmKernel | null | undefined;
let plain: Xxh64Kernel | undefined;
let current: Xxh64Kernel | undefined;

/** Returns the current kernel. */
export const xxh64Kernel = (): Xxh64Kernel => current ?? choose();

function choose(): Xxh64Kernel {
  current = wasmKernel() ?? typescriptKernel();
  return current;
}

/** Returns the current kernel if it is WebAssembly. */
export const batchKernel = (): WasmKernel | null => (xxh64Kernel() === wasm ? wasm! : null);

/**
 * Returns which implementation hashes keys. The first call instantiates the WebAssembly module, which takes under a
 * millisecond.
 *
 * @example
 * ```ts
 * import { hashKernel } from '@dsys/hash/batch';
 *
 * if (hashKernel() === 'typescript') console.warn('WebAssembly is unavailable');
 * ```
 */
export function hashKernel(): HashKernel {
  return batchKernel() === null ? 'typescript' : 'wasm';
}

/**
 * Runs `body` synchronously with the given implementation, and returns its result. This is intended for tests.
 *
 * @throws Error `no-wasm` if WebAssembly is requested but unavailable.
 * @example
 * ```ts
 * import { hashKernel, withHashKernel } from '@dsys/hash/batch';
 *
 * withHashKernel('typescript', () => console.log(hashKernel())); // typescript
 * ```
 */
export function withHashKernel<T>(kernel: HashKernel, body: () => T): T {
  const wanted = kernel === 'wasm' ? wasmKernel() : typescriptKernel();
  if (wanted === null) throw withCode(new Error('this runtime has no WebAssembly, or forbids it'), 'no-wasm');
  const before = current;
  const wasForbidden = forbidWasm(kernel === 'typescript');
  current = wanted;
  try {
    return body();
  } finally {
    current = before;
    forbidWasm(wasForbidden);
  }
}

const typescriptKernel = (): Xxh64Kernel => (plain ??= plainKernel(PART_BYTES));

function wasmKernel(): WasmKernel | null {
  if (wasm === undefined) wasm = instance();
  return wasm;
}

function instance(): WasmKernel | null {
  const module = wasmExports<Exports>(KERNEL);
  if (module === null) return null;
  const { start, consume, end, ofWords, hashWords, hashRanges } = module;
  const { buffer } = module.memory;
  return {
    words: new Int32Array(buffer, PART, PART_BYTES / 4),
    bytes: new Uint8Array(buffer, PART, PART_BYTES),
    result: new Uint32Array(buffer, RESULT, 2),
    start,
    consume,
    end,
    ofWords,
    buffer,
    hashWords,
    hashRanges,
  };
}

/** Turns `count` bytes of the part into words. On little-endian machines there is nothing to do. */
export function bytesToWords({ words, bytes }: Xxh64Kernel, count: number): void {
  if (!isBigEndian()) return;
  for (let at = 0; at < count; at += 4)
    words[at >>> 2] = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}
