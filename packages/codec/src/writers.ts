import { ByteWriter } from './writer.js';

/** A larger message gets memory of its own with the right size, since growing takes a copy and twice the room. */
const SHARED_BYTES = 16 * 1024;

/**
 * Returns a writer for each message. Small messages share one writer, since its memory costs more than their bytes. Ask
 * for the next writer only when the message before is finished. Each codec has its own `writerPool()`, so that one message
 * can hold the bytes of another.
 *
 *     const writerFor = writerPool();
 *     const writer = writerFor(command.length + 64); // about so many bytes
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
