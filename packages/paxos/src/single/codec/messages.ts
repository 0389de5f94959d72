/**
 * Wire format of single-decree Paxos. Every message starts with the same header:
 *
 *     version 1 │ highest version that the sender reads │ instance name │ configuration hash, 4 bytes │ kind
 *
 * The header has the full name, so a frame from another instance is always rejected and the error can name that
 * instance.
 */
import { ByteReader, readU8, writerPool, writeU8, writeU32 } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { BALLOT } from '../../codec/ballot.ts';
import { MAX_NAME_BYTES, MAX_VALUE_BYTES, VERSION } from '../../codec/limits.ts';
import type { Instance } from '../../instance.ts';
import type { Vote } from '../choose.ts';
import type { PaxosMessage } from '../message.ts';

type ClusterIdentity = Pick<Instance, 'name' | 'mark'>;

export const VALUE: f.Plain<Uint8Array> = f.ownedBytes(MAX_VALUE_BYTES);
const NAME = f.string(MAX_NAME_BYTES);
const VOTE = { ballot: BALLOT, value: VALUE };

const MESSAGES = f.kinds<PaxosMessage, Pick<PaxosMessage, 'reads'>>('message', {
  prepare: { kind: 1, fields: { ballot: BALLOT } },
  promise: { kind: 2, fields: { ballot: BALLOT, vote: f.nullable(f.struct<Vote>(VOTE)) } },
  accept: { kind: 3, fields: VOTE },
  accepted: { kind: 4, fields: VOTE },
  refused: { kind: 5, fields: { ballot: BALLOT, promised: BALLOT } },
  chosen: { kind: 6, fields: { value: VALUE } },
  learn: { kind: 7, fields: {} },
});

const writerFor = /* @__PURE__ */ writerPool();

/** Encodes a message for this instance. Throws `EncodeError` if a field exceeds the format's limits. */
export function encodeMessage({ name, mark }: ClusterIdentity, message: PaxosMessage): Uint8Array {
  const writer = writerFor(0);
  f.writeFormatVersion(writer, VERSION);
  writeU8(writer, message.reads ?? VERSION);
  NAME.write(writer, name);
  writeU32(writer, mark);
  MESSAGES.write(writer, message);
  return writer.finish();
}

/**
 * Decodes a message. Throws `DecodeError` if it is malformed or belongs to another instance. The caller must not modify
 * `bytes` afterwards.
 */
export function decodeMessage(of: ClusterIdentity, bytes: Uint8Array): PaxosMessage {
  const reader = new ByteReader(bytes);
  f.readFormatVersion(reader, VERSION);
  const reads = readU8(reader, 'reads');
  if (reads < VERSION) throw reader.invalid('reads', `at least ${VERSION}, the version of this message`, reads);
  f.readExpected(reader, 'name', NAME, of.name);
  f.readExpected(reader, 'mark', f.u32, of.mark, ", the hash of this node's acceptors and quorums");
  const message = MESSAGES.read(reader);
  reader.end();
  return reads === VERSION ? message : { ...message, reads };
}
