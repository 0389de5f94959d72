/**
 * The frames of the peer exchange. They share a transport with the protocol's messages, none of which starts with 0xff.
 *
 *     request    0xff │ version 1 │ 0 │ index │ term
 *     response   0xff │ version 1 │ 1 │ count │ id │ address │ index │ id │ address │ index …
 *
 * Numbers after the third byte are varints, and strings are UTF-8 with a varint length.
 */
import {
  ByteReader,
  ByteWriter,
  readList,
  readString,
  readU8,
  readVarint,
  writeList,
  writeString,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import { MAX_ID_BYTES } from '@dsys/transport';
import type { LoggedMember, LogPosition } from '../protocol/core.ts';

/** A request has the sender's last committed entry. The response has the members of later configurations. */
export type ExchangeMessage =
  | { readonly type: 'request'; readonly committed: LogPosition }
  | { readonly type: 'response'; readonly members: readonly LoggedMember[] };

const MARKER = 0xff;
const VERSION = 1;
const REQUEST = 0;
const RESPONSE = 1;

/** Maximum number of members in a response, and of peers that a node admits at once. */
export const MAX_MEMBERS = 100;
/** The longest address that a configuration of Raft or Multi-Paxos can hold. */
const MAX_ADDRESS_BYTES = 256;

/** @internal */
export const isExchangeFrame = (frame: Uint8Array): boolean => frame[0] === MARKER;

export function encodeExchangeFrame(message: ExchangeMessage): Uint8Array {
  const writer = new ByteWriter();
  writeU8(writer, MARKER);
  writeU8(writer, VERSION);
  if (message.type === 'request') {
    writeU8(writer, REQUEST);
    writeVarint(writer, message.committed.index);
    writeVarint(writer, message.committed.term);
  } else {
    writeU8(writer, RESPONSE);
    writeList(writer, message.members, writeMember);
  }
  // A transport may queue the frame, which must not keep the writer's whole buffer alive.
  return writer.view().slice();
}

/** @throws DecodeError if the frame is malformed, or has a later version. */
export function decodeExchangeFrame(frame: Uint8Array): ExchangeMessage {
  const reader = new ByteReader(frame);
  const marker = readU8(reader, 'marker');
  if (marker !== MARKER) throw reader.invalid('marker', `${MARKER}`, marker);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');

  const message = readBody(reader);
  reader.end();
  return message;
}

function readBody(reader: ByteReader): ExchangeMessage {
  const type = readU8(reader, 'type');
  if (type === REQUEST) {
    return { type: 'request', committed: { index: readVarint(reader, 'index'), term: readVarint(reader, 'term') } };
  }
  if (type !== RESPONSE) throw reader.invalid('type', `${REQUEST} or ${RESPONSE}`, type);
  const limits = { maxCount: MAX_MEMBERS, minItemBytes: 3 };
  return { type: 'response', members: readList(reader, 'members', limits, readMember) };
}

function writeMember(writer: ByteWriter, { id, address, index }: LoggedMember): void {
  writeString(writer, id);
  writeString(writer, address);
  writeVarint(writer, index);
}

const readMember = (reader: ByteReader): LoggedMember => ({
  id: readString(reader, 'id', MAX_ID_BYTES),
  address: readString(reader, 'address', MAX_ADDRESS_BYTES),
  index: readVarint(reader, 'index'),
});
