/**
 * Wire format of the handshake messages, which precede all frames. The dialer sends `hello`. The listener replies with
 * `welcome`, which has the same fields, or with `refusal` and a reason.
 *
 *     0         8        9      10       12
 *     │ magic   │version │ kind │ length │ body of this length, at most 2048
 *     │dsystcp\n│ 1      │ 1..3 │ u16    │
 *
 * An invalid header byte closes the connection immediately. An unauthenticated client can occupy at most one body's worth of memory.
 */
import {
  ByteReader,
  ByteWriter,
  isDecodeError,
  readString,
  readU8,
  readU64Number,
  readVarint,
  writeString,
  writeU8,
  writeU64Number,
  writeVarint,
} from '@dsys/codec';
import type { Lane, NodeId } from '../transport.ts';
import { codeOf, type Reason, reasonOf } from './reason.ts';

const MAGIC = /* @__PURE__ */ Uint8Array.of(0x64, 0x73, 0x79, 0x73, 0x74, 0x63, 0x70, 0x0a); // "dsystcp\n"
const FORMAT_VERSION = 1;
const HEAD_BYTES = 12;
const MAX_BODY_BYTES = 2048;
const MAX_NAME_BYTES = 255;
const MAX_DETAIL_BYTES = 1024;

/** Minimum `idleTimeoutMs`. A smaller value would require heartbeats in a busy loop. */
export const MIN_IDLE_TIMEOUT_MS = 20;

/** The range of application protocol versions that a node supports. */
export interface ProtocolRange {
  /** Lowest supported version, inclusive. */
  readonly min: number;
  /** Highest supported version, inclusive. */
  readonly max: number;
}

/** The fields of a hello or welcome. */
export interface Hello {
  readonly protocol: ProtocolRange;
  readonly clusterId: string;
  readonly from: NodeId;
  /** The node that the sender expects at the other side. */
  readonly to: NodeId;
  readonly lane: Lane;
  readonly incarnation: number;
  readonly boot: number;
  /** Random session ID. It distinguishes two transports opened with the same boot count. */
  readonly session: number;
  /** Sequence number of the sender's hellos and welcomes, which lets the peer order them. */
  readonly serial: number;
  /** The largest frame that the sender accepts. */
  readonly maxFrameBytes: number;
  /** The sender's idle timeout in milliseconds. */
  readonly idleTimeoutMs: number;
}

/** One handshake message, decoded. */
export type HandshakeMessage =
  | { readonly kind: 'hello' | 'welcome'; readonly hello: Hello }
  | { readonly kind: 'refusal'; readonly reason: Reason; readonly detail: string };

const KINDS = ['hello', 'welcome', 'refusal'] as const;

export function encodeHandshake(message: HandshakeMessage): Uint8Array {
  const writer = new ByteWriter({ maxBytes: MAX_BODY_BYTES, chunkBytes: 128 });
  if (message.kind === 'refusal') {
    writeU8(writer, codeOf(message.reason));
    writeString(writer, shortened(message.detail), MAX_DETAIL_BYTES);
  } else {
    writeHello(writer, message.hello);
  }

  const body = writer.view();
  const bytes = new Uint8Array(HEAD_BYTES + body.length);
  bytes.set(MAGIC);
  bytes[8] = FORMAT_VERSION;
  bytes[9] = KINDS.indexOf(message.kind) + 1;
  new DataView(bytes.buffer).setUint16(10, body.length, true);
  bytes.set(body, HEAD_BYTES);
  return bytes;
}

/** Truncates a detail, which may quote untrusted input, and replaces surrogates so that encoding cannot fail. */
const shortened = (detail: string): string => detail.slice(0, MAX_DETAIL_BYTES / 4).replace(/[\ud800-\udfff]/g, '?');

export function writeHello(writer: ByteWriter, hello: Hello): void {
  writeVarint(writer, hello.protocol.min);
  writeVarint(writer, hello.protocol.max);
  writeString(writer, hello.clusterId, MAX_NAME_BYTES);
  writeString(writer, hello.from, MAX_NAME_BYTES);
  writeString(writer, hello.to, MAX_NAME_BYTES);
  writeU8(writer, hello.lane === 'control' ? 0 : 1);
  writeU64Number(writer, hello.incarnation);
  writeU64Number(writer, hello.boot);
  writeU64Number(writer, hello.session);
  writeVarint(writer, hello.serial);
  writeVarint(writer, hello.maxFrameBytes);
  writeVarint(writer, hello.idleTimeoutMs);
}

/** Reads a hello, which must fill the reader. Throws `DecodeError`. */
export function readHello(reader: ByteReader): Hello {
  const min = readVarint(reader, 'protocol.min');
  const max = readVarint(reader, 'protocol.max');
  if (max < min) throw reader.invalid('protocol.max', `at least protocol.min (${min})`, max);

  const clusterId = readString(reader, 'clusterId', MAX_NAME_BYTES);
  const from = readString(reader, 'from', MAX_NAME_BYTES);
  if (from === '') throw reader.invalid('from', 'a node ID', from);

  const to = readString(reader, 'to', MAX_NAME_BYTES);
  const lane = readU8(reader, 'lane');
  if (lane > 1) throw reader.invalid('lane', '0 or 1', lane);

  const hello: Hello = {
    protocol: { min, max },
    clusterId,
    from,
    to,
    lane: lane === 0 ? 'control' : 'bulk',
    incarnation: readU64Number(reader, 'incarnation'),
    boot: readU64Number(reader, 'boot'),
    session: readU64Number(reader, 'session'),
    serial: readVarint(reader, 'serial'),
    maxFrameBytes: readVarint(reader, 'maxFrameBytes'),
    idleTimeoutMs: readVarint(reader, 'idleTimeoutMs', 2 ** 31 - 1),
  };
  if (hello.idleTimeoutMs < MIN_IDLE_TIMEOUT_MS) {
    throw reader.invalid('idleTimeoutMs', `${MIN_IDLE_TIMEOUT_MS} or more`, hello.idleTimeoutMs);
  }

  reader.end();
  return hello;
}

/** Result of reading one chunk: more input is needed, the message is complete, or it is invalid. */
export type HandshakeStep =
  | 'more'
  | { readonly message: HandshakeMessage; readonly rest: Uint8Array | null }
  | { readonly fault: 'not-dsys' | 'other-carrier-version' | 'malformed-hello'; readonly detail: string };

/** Reads one handshake message from chunks of any size. */
export class HandshakeReader {
  private readonly bytes = new Uint8Array(HEAD_BYTES + MAX_BODY_BYTES);
  private have = 0;

  /** Takes the next chunk. Do not call it again after a result other than `more`. */
  push(chunk: Uint8Array): HandshakeStep {
    const before = this.have;
    const taken = Math.min(chunk.length, this.bytes.length - before);
    this.bytes.set(taken === chunk.length ? chunk : chunk.subarray(0, taken), before);
    this.have += taken;

    const fault = this.faultOfHead();
    if (fault !== null) return fault;
    if (this.have < HEAD_BYTES) return 'more';

    const end = HEAD_BYTES + this.bytes[10]! + this.bytes[11]! * 256;
    if (this.have < end) return 'more';

    try {
      const message = this.decode(this.bytes.subarray(HEAD_BYTES, end));
      const used = end - before;
      return { message, rest: used < chunk.length ? chunk.subarray(used) : null };
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      return { fault: 'malformed-hello', detail: error.message };
    }
  }

  private faultOfHead(): HandshakeStep | null {
    const { bytes, have } = this;
    for (let i = 0; i < Math.min(have, MAGIC.length); i++) {
      if (bytes[i] !== MAGIC[i]) {
        return { fault: 'not-dsys', detail: `byte ${i} is ${hex(bytes[i]!)}, not ${hex(MAGIC[i]!)}` };
      }
    }

    if (have > 8 && bytes[8] !== FORMAT_VERSION) {
      return {
        fault: 'other-carrier-version',
        detail: `the handshake has format version ${bytes[8]}, but this node supports version ${FORMAT_VERSION}`,
      };
    }
    if (have > 9 && (bytes[9]! < 1 || bytes[9]! > KINDS.length)) {
      return { fault: 'malformed-hello', detail: `the handshake message has the unknown kind ${bytes[9]}` };
    }
    if (have < HEAD_BYTES) return null;

    const length = bytes[10]! + bytes[11]! * 256;
    return length > MAX_BODY_BYTES
      ? {
          fault: 'malformed-hello',
          detail: `the handshake message announces ${length} bytes, more than ${MAX_BODY_BYTES}`,
        }
      : null;
  }

  private decode(body: Uint8Array): HandshakeMessage {
    const kind = KINDS[this.bytes[9]! - 1]!;
    const reader = new ByteReader(body);
    if (kind !== 'refusal') return { kind, hello: readHello(reader) };
    const reason = reasonOf(readU8(reader, 'reason'));
    const detail = readString(reader, 'detail', MAX_DETAIL_BYTES);
    reader.end();
    return { kind, reason, detail };
  }
}

const hex = (byte: number): string => `0x${byte.toString(16).padStart(2, '0')}`;
