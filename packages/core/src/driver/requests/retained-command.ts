/** Encoders and sockets share buffers of up to this size among many commands, which are then stored together. */
const MAX_SHARED_BYTES = 65_536;
/** V8 stores an array of up to this size without a buffer, and allocates one if `buffer` is read. */
const MAX_INLINE_BYTES = 64;

/** Copies a command that is a small part of a large buffer, which the log would keep alive until it is compacted. */
export function retainedCommand(command: Uint8Array): Uint8Array {
  if (command.byteOffset === 0 && command.length <= MAX_INLINE_BYTES) return command;
  return command.buffer.byteLength > Math.max(MAX_SHARED_BYTES, 2 * command.length) ? new Uint8Array(command) : command;
}
