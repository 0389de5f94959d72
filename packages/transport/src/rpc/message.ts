/**
 * Wire format of RPC. A request ID is the caller's boot count and a sequence number. Sequence numbers restart at 1, so the boot count is needed to recognize late replies to a previous process.
 *
 *     │ kind u8 │ boot │ number │ request, reply: the body    failure: code u8, message    cancel: nothing
 */
import {
  ByteReader,
  ByteWriter,
  readFixedBytes,
  readString,
  readU8,
  readVarint,
  writeFixedBytes,
  writeString,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import { type CallErrorCode, MAX_REASON_BYTES, WIRE_CODES } from './failure.ts';

/** Maximum size of the header before a body. */
export const CALL_HEAD_BYTES: number = 1 + 8 + 8;

/** A request ID: the caller's boot count and sequence number. */
export interface CallId {
  readonly boot: number;
  readonly number: number;
}

/** One frame, decoded. */
export type CallMessage =
  | { readonly kind: 'request' | 'reply'; readonly id: CallId; readonly body: Uint8Array }
  | { readonly kind: 'failure'; readonly id: CallId; readonly code: CallErrorCode; readonly reason: string }
  | { readonly kind: 'cancel'; readonly id: CallId };

const KINDS = ['request', 'reply', 'failure', 'cancel'] as const;

export function encodeCall(writer: ByteWriter, message: CallMessage): Uint8Array {
  writer.reset();
  writeU8(writer, KINDS.indexOf(message.kind));
  writeVarint(writer, message.id.boot);
  writeVarint(writer, message.id.number);

  if (message.kind === 'failure') {
    writeU8(writer, WIRE_CODES.indexOf(message.code));
    writeString(writer, message.reason, MAX_REASON_BYTES);
  } else if (message.kind !== 'cancel') {
    writeFixedBytes(writer, message.body, message.body.length);
  }

  return writer.finish();
}

/** Throws `DecodeError`. The body is a view into the frame. */
export function decodeCall(frame: Uint8Array): CallMessage {
  const reader = new ByteReader(frame);
  const kind = KINDS[readU8(reader, 'kind')];
  if (kind === undefined) throw reader.invalid('kind', `0..${KINDS.length - 1}`, frame[0]);

  const id = { boot: readVarint(reader, 'boot'), number: readVarint(reader, 'number') };
  if (kind === 'request' || kind === 'reply') {
    return { kind, id, body: readFixedBytes(reader, 'body', reader.remaining) };
  }

  if (kind === 'cancel') {
    reader.end();
    return { kind, id };
  }

  const code = WIRE_CODES[readU8(reader, 'code')];
  if (code === undefined) throw reader.invalid('code', `0..${WIRE_CODES.length - 1}`, 'an unknown code');

  const reason = readString(reader, 'message', MAX_REASON_BYTES);
  reader.end();
  return { kind, id, code, reason };
}

/** A writer for frames up to this size. */
export const frameWriter = (maxFrameBytes: number): ByteWriter => new ByteWriter({ maxBytes: maxFrameBytes });
