/**
 * Wire format of the message-based transports.
 *
 *     hello    1 │ "dsys" │ version u8 │ cluster │ from │ to │ session │ maxFrameBytes │ windowBytes │ idleTimeoutMs │ token
 *     goodbye  2 │ reason u8 │ detail
 *     batch    3 │ batches received so far │ ( length · 2 + lane │ the frame's bytes )*
 *     fragment 4 │ batches received so far │ the whole frame's length · 2 + lane │ the frame's next bytes
 *
 * A batch without frames is an acknowledgement or a heartbeat, and is not counted. A fragment counts as a batch.
 *
 * Version 2 adds fragments. WebSocket and NATS dial with it, and message ports with version 1. The accepting side answers in
 * the dialer's version.
 */
import {
  ByteReader,
  ByteWriter,
  readFixedBytes,
  readNullable,
  readString,
  readU8,
  readVarint,
  writeFixedBytes,
  writeNullable,
  writeString,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import { LARGEST_FRAME_BYTES } from '../limits.ts';
import { MAX_ID_BYTES } from '../node-id.ts';
import type { Lane, NodeId } from '../transport.ts';
import { PIPE_REASONS, type PipeReason } from './reason.ts';

const MAGIC = /* @__PURE__ */ Uint8Array.of(0x64, 0x73, 0x79, 0x73); // "dsys"
const HELLO = 1;
const GOODBYE = 2;
const BATCH = 3;
const FRAGMENT = 4;
const MAX_DETAIL_BYTES = 1024;
const PRINTABLE = /^[\x20-\x7e]*$/;
/** Maximum token length in bytes. */
export const MAX_TOKEN_BYTES: number = 4096;

/** The handshake message. */
export interface PipeHello {
  readonly version: 1 | 2;
  readonly clusterId: string;
  readonly from: NodeId;
  /** ID of the node that the sender expects to reach, or an empty string for any. */
  readonly to: NodeId;
  /** Random session ID. It distinguishes two transports opened with the same node ID. */
  readonly session: number;
  /** The largest frame that the sender accepts. */
  readonly maxFrameBytes: number;
  /** Maximum unacknowledged frame bytes that the sender accepts. A single batch may exceed it. */
  readonly windowBytes: number;
  /** The sender's idle timeout in milliseconds, or 0 for none. */
  readonly idleTimeoutMs: number;
  readonly token: string | null;
}

/** A decoded message. The frames of a batch are still to be read from its `reader`. */
export type PipeMessage =
  | { readonly kind: 'hello'; readonly hello: PipeHello }
  | { readonly kind: 'goodbye'; readonly reason: PipeReason; readonly detail: string }
  | { readonly kind: 'batch' | 'fragment'; readonly received: number; readonly reader: ByteReader }
  /** The message belongs to another protocol or format version. */
  | { readonly kind: 'stranger'; readonly reason: 'not-dsys' | 'other-carrier-version'; readonly detail: string };

export function encodeHello(hello: PipeHello): Uint8Array<ArrayBuffer> {
  const writer = new ByteWriter();
  writeU8(writer, HELLO);
  writeFixedBytes(writer, MAGIC, MAGIC.length);
  writeU8(writer, hello.version);
  writeString(writer, hello.clusterId, MAX_ID_BYTES);
  writeString(writer, hello.from, MAX_ID_BYTES);
  writeString(writer, hello.to, MAX_ID_BYTES);
  writeVarint(writer, hello.session);
  writeVarint(writer, hello.maxFrameBytes);
  writeVarint(writer, hello.windowBytes);
  writeVarint(writer, hello.idleTimeoutMs);
  writeToken(writer, hello.token);
  return writer.view().slice();
}

function writeToken(writer: ByteWriter, token: string | null): void {
  writeNullable(writer, token, (to, text) => writeString(to, text, MAX_TOKEN_BYTES));
}

/** Throws if a hello cannot carry this token. The error does not show it. */
export function checkToken(token: string | null): void {
  try {
    writeToken(new ByteWriter(), token);
  } catch {
    throw new TypeError(`token must be null, or a well-formed string of at most ${MAX_TOKEN_BYTES} bytes`);
  }
}

export function encodeGoodbye(reason: PipeReason, detail: string): Uint8Array<ArrayBuffer> {
  const writer = new ByteWriter();
  writeU8(writer, GOODBYE);
  writeU8(writer, PIPE_REASONS.indexOf(reason));
  // The detail may quote untrusted input. Restricting it to ASCII makes the byte length equal the string length, so
  // encoding cannot fail.
  writeString(writer, detail.slice(0, MAX_DETAIL_BYTES).replace(/[^\x20-\x7e]/g, '?'), MAX_DETAIL_BYTES);
  return writer.view().slice();
}

/** Whether the message is a goodbye, judging by its first byte. */
export const isGoodbye = (message: Uint8Array): boolean => message[0] === GOODBYE;

/** Throws `DecodeError`. */
export function decodeMessage(bytes: Uint8Array): PipeMessage {
  const reader = new ByteReader(bytes);
  const kind = readU8(reader, 'kind');
  if (kind === BATCH) return { kind: 'batch', received: readVarint(reader, 'received'), reader };
  if (kind === FRAGMENT) return { kind: 'fragment', received: readVarint(reader, 'received'), reader };

  if (kind === GOODBYE) {
    const reason = PIPE_REASONS[readU8(reader, 'reason')] ?? 'broken';
    const detail = readString(reader, 'detail', MAX_DETAIL_BYTES);
    // The detail is untrusted and ends up in logs.
    if (!PRINTABLE.test(detail)) throw reader.invalid('detail', 'printable ASCII', detail);
    reader.end();
    return { kind: 'goodbye', reason, detail };
  }

  if (kind !== HELLO || !startsWithMagic(bytes)) {
    return { kind: 'stranger', reason: 'not-dsys', detail: 'the first message is not a handshake' };
  }

  reader.offset += MAGIC.length;
  const version = readU8(reader, 'version');
  if (version !== 1 && version !== 2) {
    return {
      kind: 'stranger',
      reason: 'other-carrier-version',
      detail: `the handshake has format version ${version}, but this node supports versions 1 and 2`,
    };
  }

  const hello = readHello(reader, version);
  reader.end();
  return { kind: 'hello', hello };
}

const startsWithMagic = (bytes: Uint8Array): boolean => MAGIC.every((byte, i) => bytes[1 + i] === byte);

function readHello(reader: ByteReader, version: 1 | 2): PipeHello {
  const clusterId = readString(reader, 'clusterId', MAX_ID_BYTES);
  const from = readString(reader, 'from', MAX_ID_BYTES);
  if (from === '') throw reader.invalid('from', 'a node ID', from);

  return {
    version,
    clusterId,
    from,
    to: readString(reader, 'to', MAX_ID_BYTES),
    session: readVarint(reader, 'session'),
    maxFrameBytes: readVarint(reader, 'maxFrameBytes', LARGEST_FRAME_BYTES),
    windowBytes: readVarint(reader, 'windowBytes'),
    idleTimeoutMs: readVarint(reader, 'idleTimeoutMs', 2 ** 31 - 1),
    token: readNullable(reader, 'token', (from, field) => readString(from, field, MAX_TOKEN_BYTES)),
  };
}

/** A frame that goes into a batch. */
export interface LanedFrame {
  readonly frame: Uint8Array;
  readonly lane: Lane;
}

/** Encodes a batch into a dedicated `ArrayBuffer`, because some pipes transfer the buffer. */
export function encodeBatch(received: number, frames: readonly LanedFrame[]): Uint8Array<ArrayBuffer> {
  let size = 1 + varintBytes(received);
  for (const { frame } of frames) size += varintBytes(frame.length * 2) + frame.length;
  const bytes = new Uint8Array(size);
  bytes[0] = BATCH;

  let at = putVarint(bytes, 1, received);
  for (const { frame, lane } of frames) {
    at = putVarint(bytes, at, frame.length * 2 + (lane === 'bulk' ? 1 : 0));
    bytes.set(frame, at);
    at += frame.length;
  }

  return bytes;
}

/** Encodes one part of a frame. */
export function encodeFragment(
  received: number,
  { frame, lane }: LanedFrame,
  part: Uint8Array,
): Uint8Array<ArrayBuffer> {
  const head = frame.length * 2 + (lane === 'bulk' ? 1 : 0);
  const bytes = new Uint8Array(1 + varintBytes(received) + varintBytes(head) + part.length);
  bytes[0] = FRAGMENT;
  bytes.set(part, putVarint(bytes, putVarint(bytes, 1, received), head));
  return bytes;
}

/**
 * Reads the next frame of a batch, as a view; `null` at the end. Throws `DecodeError`, with `decode-too-large` for a
 * frame above the maximum.
 */
export function readFrame(reader: ByteReader, maxFrameBytes: number): LanedFrame | null {
  if (reader.remaining === 0) return null;
  const head = readVarint(reader, 'length', maxFrameBytes * 2 + 1);
  const lane = head % 2 === 1 ? 'bulk' : 'control';
  return { lane, frame: readFixedBytes(reader, 'frame', (head - (head % 2)) / 2) };
}

/** Like `writeVarint`, but writes into an existing array so that a batch needs only one allocation. */
function putVarint(bytes: Uint8Array, start: number, value: number): number {
  let at = start;
  let rest = value;
  while (rest > 0x7f) {
    bytes[at++] = (rest % 0x80) | 0x80;
    rest = Math.floor(rest / 0x80);
  }
  bytes[at++] = rest;
  return at;
}

function varintBytes(value: number): number {
  let count = 1;
  for (let rest = value; rest > 0x7f; rest = Math.floor(rest / 0x80)) count++;
  return count;
}
