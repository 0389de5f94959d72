/**
 * `@dsys/hash/stream`: incremental XXH32 and XXH64 for chunked input. It uses `xxhash-wasm`, a 3 kB WebAssembly module
 * that is several times faster than JavaScript on long inputs. Initialization is asynchronous. The results equal
 * `xxh32` and `xxh64` of the concatenated chunks.
 *
 *     const checksum = await xxh64Stream(createReadStream('backup.tar'), { signal, onProgress: showBytes });
 *
 *     const hasher = await createXxh64();
 *     for (const chunk of chunks) hasher.update(chunk);
 *     hasher.digest();
 */

export {
  type ByteChunks,
  type ReadableBytes,
  type ReadableBytesReader,
  type StreamOptions,
  xxh32Stream,
  xxh64Stream,
} from './hash-stream.ts';
export { createXxh32, createXxh64, type StreamingHash } from './streaming-hash.ts';
