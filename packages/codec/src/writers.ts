import { ByteWriter } from './writer.ts';

/**
 * A larger message gets a dedicated writer of the right size, because growing a buffer needs a copy and twice the
 * memory.
 */
const SHARED_BYTES = 16 * 1024;

/**
 * Creates a function that returns a reset writer for a message of about `byteCount` bytes. Small messages share one
 * writer to avoid allocations, so finish each message before you request the next writer. Use a separate pool per
 * codec, so that one codec can call another.
 *
 * @example
 * ```ts
 * import { writeBytes, writerPool } from '@dsys/codec';
 *
 * const writerFor = writerPool();
 * function encode(command: Uint8Array): Uint8Array {
 *   const writer = writerFor(command.length + 8);
 *   writeBytes(writer, command);
 *   return writer.finish();
 * }
 * console.log(encode(Uint8Array.of(9)).length); // → 2
 * ```
 */
export function writerPool(): (byteCount?: number) => ByteWriter {
  let shared: ByteWriter | undefined;
  return (byteCount = 0) => {
    if (byteCount > SHARED_BYTES) return new ByteWriter({ chunkBytes: byteCount });
    shared ??= new ByteWriter();
    shared.reset();
    return shared;
  };
}
