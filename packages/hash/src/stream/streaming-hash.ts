import xxhash, { type XXHash, type XXHashAPI } from 'xxhash-wasm';
import { withCode } from '../errors.ts';
import { isUint8Array } from '../keys/is-uint8-array.ts';
import { checkSeed } from '../keys/key.ts';

/** An incremental hash. */
export interface StreamingHash<T> {
  /**
   * Hashes the next bytes. The caller may reuse the array after the call. Throws `TypeError` if the argument is not a
   * `Uint8Array`.
   */
  update(bytes: Uint8Array): StreamingHash<T>;
  /** Returns the hash of all bytes so far. You can continue to call `update` afterwards. */
  digest(): T;
}

/**
 * Creates an incremental XXH32. The first call initializes WebAssembly, which takes about a millisecond.
 *
 * @example
 * ```ts
 * import { createXxh32 } from '@dsys/hash/stream';
 *
 * const hasher = await createXxh32();
 * const checksum = hasher.update(Uint8Array.of(1, 2)).update(Uint8Array.of(3)).digest();
 * ```
 */
export async function createXxh32(seed = 0): Promise<StreamingHash<number>> {
  checkSeed(seed);
  return withChunkedUpdates((await start()).create32(seed));
}

/**
 * Creates an incremental XXH64. The first call initializes WebAssembly, which takes about a millisecond.
 *
 * @example
 * ```ts
 * import { createXxh64 } from '@dsys/hash/stream';
 *
 * const hasher = await createXxh64();
 * const checksum = hasher.update(Uint8Array.of(1, 2)).update(Uint8Array.of(3)).digest();
 * ```
 */
export async function createXxh64(seed = 0n): Promise<StreamingHash<bigint>> {
  if (typeof seed !== 'bigint') {
    throw withCode(new TypeError(`a seed must be a bigint, got ${typeof seed}`), 'seed-type');
  }
  return withChunkedUpdates((await start()).create64(BigInt.asUintN(64, seed)));
}

let started: Promise<XXHashAPI> | undefined;
const start = (): Promise<XXHashAPI> => (started ??= xxhash());

/**
 * Maximum number of bytes per call to `xxhash-wasm`. It copies its input into WebAssembly memory, which never shrinks.
 */
const PIECE_BYTES = 65_536;

function withChunkedUpdates<T>(state: XXHash<T>): StreamingHash<T> {
  const hasher: StreamingHash<T> = {
    update(bytes) {
      if (!isUint8Array(bytes)) {
        throw withCode(new TypeError(`a chunk must be a Uint8Array, got ${typeof bytes}`), 'chunk-type');
      }
      for (let i = 0; i < bytes.length; i += PIECE_BYTES) state.update(bytes.subarray(i, i + PIECE_BYTES));
      return hasher;
    },
    digest: () => state.digest(),
  };
  return hasher;
}
