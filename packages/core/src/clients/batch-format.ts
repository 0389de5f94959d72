/**
 * The format of a batch: several requests of `wire-format.ts` in one HTTP request.
 *
 *     request body    2 │ count u8 │ for each request: length u32 │ request
 *     response body   for each request, in order of completion: index u8 │ length u32 │ reply
 *
 * Integers are little-endian. A reply of length 0 means that the node's handler failed, so the outcome is unknown. The
 * first byte is the format version. A node that only reads version 1 therefore never mistakes a batch for a request.
 */
import { ByteReader, joinBytes, readFixedBytes, readU8, readU32 } from '@dsys/codec';
import { MAX_REPLY_BYTES, replyTooLarge } from './http-response.ts';

/** The content type of a batch and of its response. */
export const BATCH_CONTENT_TYPE = 'application/vnd.dsys.batch';
/** The response header in which a listener announces the highest format version that it reads. */
export const VERSION_HEADER = 'dsys-version';
/** The format version that introduced batches. */
export const BATCH_VERSION = 2;
/** Maximum number of requests in a batch. */
export const MAX_BATCH_REQUESTS = 128;
/** Maximum total size of the requests in a batch. */
export const MAX_BATCH_BYTES: number = 256 << 10;

const BATCH_HEAD_BYTES = 2;
const LENGTH_BYTES = 4;
const FRAME_HEAD_BYTES = 1 + LENGTH_BYTES;

/** Maximum size of an encoded batch. */
export const MAX_BATCH_BODY_BYTES: number = BATCH_HEAD_BYTES + MAX_BATCH_REQUESTS * LENGTH_BYTES + MAX_BATCH_BYTES;

/** The reply to the request at `index` of a batch. */
export interface Frame {
  readonly index: number;
  readonly reply: Uint8Array;
}

/** Encodes a batch. The caller keeps it within the limits. */
export function encodeBatch(requests: readonly Uint8Array[]): Uint8Array {
  const body = new Uint8Array(requests.reduce((sum, { length }) => sum + LENGTH_BYTES + length, BATCH_HEAD_BYTES));
  body[0] = BATCH_VERSION;
  body[1] = requests.length;
  let at = BATCH_HEAD_BYTES;
  for (const request of requests) at = putSized(body, at, request);
  return body;
}

/**
 * Decodes a batch. The requests are copies, so that a state machine that keeps one does not retain the whole batch.
 *
 * @throws DecodeError if the bytes are malformed.
 */
export function decodeBatch(body: Uint8Array): Uint8Array[] {
  const reader = new ByteReader(body);
  const version = readU8(reader, 'version');
  if (version !== BATCH_VERSION) throw reader.invalid('version', `${BATCH_VERSION}`, version, 'decode-unknown-version');
  const count = readU8(reader, 'count');
  if (count < 1 || count > MAX_BATCH_REQUESTS) throw reader.invalid('count', `1..${MAX_BATCH_REQUESTS}`, count);
  const requests: Uint8Array[] = [];
  while (requests.length < count) requests.push(readFixedBytes(reader, 'request', readU32(reader, 'length')).slice());
  reader.end();
  return requests;
}

/** Encodes a part of the response to a batch. */
export function encodeFrames(frames: readonly Frame[]): Uint8Array {
  const bytes = new Uint8Array(frames.reduce((sum, { reply }) => sum + FRAME_HEAD_BYTES + reply.length, 0));
  let at = 0;
  for (const { index, reply } of frames) {
    bytes[at] = index;
    at = putSized(bytes, at + 1, reply);
  }
  return bytes;
}

/**
 * Returns a function that decodes the response to a batch of `count` requests from chunks of any size. It only holds
 * the bytes of one incomplete frame. It throws if a reply is too large, or if an index is out of range or repeated.
 */
export function frameDecoder(count: number, onFrame: (frame: Frame) => void): (chunk: Uint8Array) => void {
  const isAnswered = new Array<boolean>(count).fill(false);
  let parts: Uint8Array[] = [];
  let buffered = 0;
  let needed = FRAME_HEAD_BYTES;
  return (chunk) => {
    parts.push(chunk);
    buffered += chunk.length;
    if (buffered < needed) return;

    const bytes = parts.length === 1 ? chunk : joinBytes(parts);
    const reader = new ByteReader(bytes);
    let consumed = 0;
    needed = FRAME_HEAD_BYTES;

    while (reader.remaining >= FRAME_HEAD_BYTES) {
      const index = readU8(reader, 'index');
      if (isAnswered[index] !== false) throw reader.invalid('index', 'that of an unanswered request', index);

      const length = readU32(reader, 'length');
      if (length > MAX_REPLY_BYTES) throw replyTooLarge();

      if (length > reader.remaining) {
        needed += length;
        break;
      }

      isAnswered[index] = true;
      onFrame({ index, reply: readFixedBytes(reader, 'reply', length).slice() });
      consumed = reader.offset;
    }

    buffered = bytes.length - consumed;
    parts = buffered === 0 ? [] : [bytes.subarray(consumed)];
  };
}

/** Writes a length and the bytes, and returns the next offset. */
function putSized(target: Uint8Array, at: number, bytes: Uint8Array): number {
  for (let i = 0; i < LENGTH_BYTES; i++) target[at + i] = bytes.length >>> (8 * i);
  target.set(bytes, at + LENGTH_BYTES);
  return at + LENGTH_BYTES + bytes.length;
}
