/** gRPC's message framing: a compression flag, a 32-bit big-endian length and the message (doc/PROTOCOL-HTTP2.md). */
import type { Buffer } from 'node:buffer';
import { encode, type MessageInit, type MessageName } from '../proto/index.ts';
import { PartialMessage } from './partial-message.ts';
import { GrpcError, Status } from './status.ts';

export const PREFIX_BYTES = 5;

/** Encodes a message with its prefix. */
export function frame<N extends MessageName>(name: N, message: MessageInit<N>): Buffer {
  const bytes = encode(name, message, PREFIX_BYTES);
  return writePrefix(bytes, bytes.length - PREFIX_BYTES);
}

export function writePrefix(bytes: Buffer, messageBytes: number): Buffer {
  bytes[0] = 0;
  bytes.writeUInt32BE(messageBytes, 1);
  return bytes;
}

/** A message whose frame has the compression flag. */
export class CompressedMessage extends Uint8Array {}

/** Returns the message of the frame from `start` to `end`. */
function messageIn(bytes: Uint8Array, start = 0, end = bytes.length): Uint8Array {
  const message = new Uint8Array(bytes.buffer, bytes.byteOffset + start + PREFIX_BYTES, end - start - PREFIX_BYTES);
  return bytes[start] === 1 ? new CompressedMessage(message) : message;
}

/** Splits a stream of bytes into messages. Its memory grows with the bytes received, not with the announced length. */
export class FrameReader {
  private readonly maxMessageBytes: number;
  private readonly acceptsCompressed: boolean;
  private readonly partial = new PartialMessage();

  constructor(maxMessageBytes: number, options?: { readonly acceptsCompressed: boolean }) {
    this.acceptsCompressed = options?.acceptsCompressed ?? false;
    this.maxMessageBytes = maxMessageBytes;
  }

  /** Size of the incomplete frame, in bytes. If it is not 0 when the stream ends, the stream was truncated. */
  get pendingBytes(): number {
    return this.partial.length;
  }

  /**
   * Returns the messages that this chunk completes. They may be views of the chunk.
   *
   * @throws GrpcError if a message is too large or unexpectedly compressed. The reader must not be used afterwards.
   */
  push(chunk: Uint8Array): Uint8Array[] {
    const messages: Uint8Array[] = [];
    let at = 0;
    while (at < chunk.length) {
      if (this.partial.length === 0 && chunk.length - at >= PREFIX_BYTES) {
        const end = at + this.frameBytes(chunk, at);
        if (end <= chunk.length) {
          messages.push(messageIn(chunk, at, end));
          at = end;
          continue;
        }
      }

      const wanted = this.wantedBytes();
      const part = chunk.subarray(at, at + wanted - this.partial.length);
      this.partial.append(part, wanted);
      at += part.length;
      if (this.partial.length === this.wantedBytes()) messages.push(messageIn(this.partial.take()));
    }
    return messages;
  }

  private wantedBytes(): number {
    return this.partial.length < PREFIX_BYTES ? PREFIX_BYTES : this.frameBytes(this.partial.bytes, 0);
  }

  private frameBytes(bytes: Uint8Array, at: number): number {
    if (bytes[at] === 1 && !this.acceptsCompressed) {
      throw new GrpcError(Status.UNIMPLEMENTED, 'grpc: compressed messages are not supported');
    }
    if (bytes[at]! > 1) throw new GrpcError(Status.INTERNAL, `grpc: invalid compression flag ${bytes[at]}`);
    const length = bytes[at + 1]! * 2 ** 24 + ((bytes[at + 2]! << 16) | (bytes[at + 3]! << 8) | bytes[at + 4]!);
    if (length > this.maxMessageBytes) throw messageTooLarge(length, this.maxMessageBytes);
    return PREFIX_BYTES + length;
  }
}

export const messageTooLarge = (length: number, maxBytes: number): GrpcError =>
  new GrpcError(Status.RESOURCE_EXHAUSTED, `grpc: received message larger than max (${length} vs. ${maxBytes})`);
