/**
 * The messages between clients and nodes, in version 1 of their bytes. A client sends a question to one node, which
 * replies:
 *
 *     question   1 │ kind u8 │ bytes to the end               1 propose: a command │ 2 read: a query
 *     reply      1 │ kind u8 │ …
 *                      1 answered   bytes to the end: what the state machine gave
 *                      2 elsewhere  leader?, url?             nothing happened here: ask that node
 *                      3 later      reason                    nothing happened: ask again in a moment
 *                      4 unknown                              it may have happened, or may yet
 *                      5 refused    reason                    nothing happened, and never will this way
 *
 * Text is a length and UTF-8; `?` is `00`, or `01` and the value.
 */
import {
  ByteReader,
  readFixedBytes,
  readNullable,
  readString,
  readU8,
  unreachable,
  writeFixedBytes,
  writeNullable,
  writers,
  writeString,
  writeU8,
} from '@dsys/codec';

/** A client's question to one node. */
export interface WireRequest {
  /** `read` changes nothing; its bytes are a query that the node's service understands. */
  readonly type: 'propose' | 'read';
  readonly bytes: Uint8Array;
}

/** The node's reply to a question. */
export type Reply =
  | { readonly type: 'answered'; readonly bytes: Uint8Array }
  /** Another node leads: its id, and where clients reach it, as far as this node knows. */
  | { readonly type: 'elsewhere'; readonly leader: string | null; readonly url: string | null }
  | { readonly type: 'later'; readonly reason: string }
  | { readonly type: 'unknown' }
  | { readonly type: 'refused'; readonly reason: string };

const VERSION = 1;
const QUESTIONS = ['propose', 'read'] as const;
const REPLIES = ['answered', 'elsewhere', 'later', 'unknown', 'refused'] as const;
/** Longest id, URL or reason, in UTF-8. */
const MAX_TEXT_BYTES = 1000;
/** Bytes before the content of a question or a reply: its version and its kind. */
export const HEAD_BYTES = 2;

const writerFor = /* @__PURE__ */ writers();

/** A client's question as the payload of its frame. */
export function encodeRequest({ type, bytes }: WireRequest): Uint8Array {
  return encodeBytes(QUESTIONS.indexOf(type) + 1, bytes);
}

/** Throws `DecodeError` for all that `encodeRequest` doesn't give. */
export function decodeRequest(frame: Uint8Array): WireRequest {
  const reader = open(frame);
  const type = QUESTIONS[readU8(reader, 'kind') - 1];
  if (type === undefined) throw reader.invalid('kind', '1..2', frame[1]);
  return { type, bytes: rest(reader, frame) };
}

/** A node's reply as the payload of its frame. */
export function encodeReply(reply: Reply): Uint8Array {
  const kind = REPLIES.indexOf(reply.type) + 1;
  if (reply.type === 'answered') return encodeBytes(kind, reply.bytes);
  const writer = writerFor();
  writeU8(writer, VERSION);
  writeU8(writer, kind);
  switch (reply.type) {
    case 'elsewhere':
      writeNullable(writer, reply.leader, writeText);
      writeNullable(writer, reply.url, writeText);
      break;
    case 'later':
    case 'refused':
      // A reason may quote the question, so it is cut to fit. The cut may leave half a surrogate pair, which is no
      // text.
      writeText(writer, reply.reason.slice(0, MAX_TEXT_BYTES / 4).replace(/[\ud800-\udfff]/g, '?'));
      break;
    case 'unknown':
      break;
    default:
      unreachable(reply);
  }
  return writer.finish();
}

/** Throws `DecodeError` for all that `encodeReply` doesn't give. */
export function decodeReply(frame: Uint8Array): Reply {
  const reader = open(frame);
  const type = REPLIES[readU8(reader, 'kind') - 1];
  if (type === undefined) throw reader.invalid('kind', '1..5', frame[1]);
  if (type === 'answered') return { type, bytes: rest(reader, frame) };
  const reply = readFields(reader, type);
  reader.end();
  return reply;
}

function readFields(reader: ByteReader, type: Exclude<Reply['type'], 'answered'>): Reply {
  switch (type) {
    case 'elsewhere':
      return { type, leader: readNullable(reader, 'leader', readText), url: readNullable(reader, 'url', readText) };
    case 'later':
    case 'refused':
      return { type, reason: readText(reader, 'reason') };
    case 'unknown':
      return { type };
    default:
      return unreachable(type);
  }
}

function encodeBytes(kind: number, bytes: Uint8Array): Uint8Array {
  const writer = writerFor(HEAD_BYTES + bytes.length);
  writeU8(writer, VERSION);
  writeU8(writer, kind);
  writeFixedBytes(writer, bytes, bytes.length);
  return writer.finish();
}

function open(frame: Uint8Array): ByteReader {
  const reader = new ByteReader(frame);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');
  return reader;
}

const rest = (reader: ByteReader, frame: Uint8Array): Uint8Array =>
  readFixedBytes(reader, 'bytes', frame.length - HEAD_BYTES);

const writeText = (writer: Parameters<typeof writeString>[0], text: string): void =>
  writeString(writer, text, MAX_TEXT_BYTES);
const readText = (reader: ByteReader, field: string): string => readString(reader, field, MAX_TEXT_BYTES);
