/**
 * Computes the 64-bit hashes of Murmur for short keys in a WebAssembly module (`kernel/assembly/murmur.ts`, 0.8 kB). A
 * string of 16 characters takes 40 ns here, and 120 to 180 in TypeScript, whose 64-bit multiplications are made of many
 * small ones.
 *
 * The module is made synchronously at the first use. If that fails, and for longer keys, TypeScript computes the same bits.
 */
import { byteCount, encodedBytes, highOfInteger, type Key } from './key.js';
import { KERNEL } from './murmur.bytes.js';
import { readShort } from './short-string.js';
import { isForbidden, wasmExports } from './wasm.js';

/** Maximum key length in bytes. */
const MOST_BYTES = 1024;
/** The offset of the key in the module's memory. */
const KEY = 16;

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  murmur64a(length: number, seedLow: number, seedHigh: number): void;
  murmur3(length: number, seedLow: number, seedHigh: number): void;
  /** Hashes up to 16 bytes, four in each word, the first one lowest. Bytes after the last one are zeros. */
  murmur3OfWords(length: number, a: number, b: number, c: number, d: number, seedLow: number, seedHigh: number): void;
}

/** The module, and views of its memory. */
export interface MurmurKernel extends Exports {
  /** The key that `putKey` has put there. */
  readonly words: Int32Array;
  /** The hash of the key, lowest lane first, until the next one. */
  readonly result: Uint32Array;
}

/** `null` when this runtime has no WebAssembly. */
let kernel: MurmurKernel | null | undefined;

/** Returns the module, or `null` if the TypeScript fallback must be used. */
export function murmurKernel(): MurmurKernel | null {
  if (kernel === undefined) kernel = instance();
  return isForbidden ? null : kernel;
}

function instance(): MurmurKernel | null {
  const module = wasmExports<Exports>(KERNEL);
  if (module === null) return null;
  const { memory, murmur64a, murmur3, murmur3OfWords } = module;
  const words = new Int32Array(memory.buffer, KEY, MOST_BYTES / 4 + 1);
  const result = new Uint32Array(memory.buffer, 0, 4);
  return { memory, murmur64a, murmur3, murmur3OfWords, words, result };
}

/** Puts the bytes of a key into the module. Returns how many there are, or -1 for a key that is too long. */
export function putKey({ words }: MurmurKernel, key: Key): number {
  if (typeof key === 'string' && key.length < 32 && readShort(key, words)) return key.length;
  if (typeof key === 'number' && Number.isSafeInteger(key)) {
    words[0] = key;
    words[1] = highOfInteger(key);
    return 8;
  }
  const bytes = encodedBytes(key);
  const count = byteCount;
  if (count > MOST_BYTES) return -1;
  for (let i = 0, at = 0; i < count; i += 4, at++)
    // Bytes beyond the array count as zeros, and the module ignores bytes after the key.
    words[at] = bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24);
  return count;
}
