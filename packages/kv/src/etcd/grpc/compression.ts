/** Compressed requests (grpc/grpc, doc/compression.md). Responses are never compressed, which the protocol allows. */
import { gunzipSync } from 'node:zlib';
import { GrpcError, Status } from './status.ts';

/** The value of `grpc-accept-encoding`. */
export const ACCEPTED_ENCODINGS = 'gzip';

/** Expands a message to at most `maxBytes`. `encoding` is the call's `grpc-encoding`. */
export function decompress(message: Uint8Array, encoding: string | undefined, maxBytes: number): Uint8Array {
  if (encoding === undefined || encoding === 'identity') {
    throw new GrpcError(Status.INTERNAL, 'grpc: a message has the compressed flag, but the call has no grpc-encoding');
  }
  if (encoding !== 'gzip') {
    throw new GrpcError(Status.UNIMPLEMENTED, `grpc: the encoding ${encoding} is not supported; use gzip`);
  }

  try {
    return gunzipSync(message, { maxOutputLength: maxBytes });
  } catch (error) {
    const { code, message: reason } = error as NodeJS.ErrnoException;
    if (code === 'ERR_BUFFER_TOO_LARGE') {
      throw new GrpcError(Status.RESOURCE_EXHAUSTED, `grpc: decompressed message larger than max (${maxBytes})`);
    }
    throw new GrpcError(Status.INTERNAL, `grpc: cannot decompress the message: ${reason}`);
  }
}
