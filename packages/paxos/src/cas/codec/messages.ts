/**
 * Wire format of CASPaxos:
 *
 *     version 1 │ highest version that the sender reads │ cluster name │ configuration hash, 4 bytes │ era │ count │ parts
 *
 * Each part is `kind │ fields`.
 */
import {
  ByteReader,
  readList,
  readU8,
  readU32,
  readVarint,
  writeList,
  writerPool,
  writeU8,
  writeU32,
  writeVarint,
} from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { REGULAR_BALLOT as BALLOT } from '../../codec/ballot.ts';
import type { CheckedGroup } from '../group.ts';
import { bytesOf, type CasMessage, type CasPart } from '../message.ts';
import { MAX_CLUSTER_BYTES, MAX_KEY_BYTES, MAX_PARTS, VERSION } from './limits.ts';
import { MEMBERS } from './members.ts';
import { VOTE } from './votes.ts';

type ClusterIdentity = Pick<CheckedGroup, 'cluster' | 'mark'>;

const CLUSTER = f.string(MAX_CLUSTER_BYTES);
const KEY = f.string(MAX_KEY_BYTES);
const FLOOR = f.nullable(BALLOT);

const PARTS = f.kinds<CasPart>('part', {
  prepare: { kind: 1, fields: { key: KEY, ballot: BALLOT } },
  promise: { kind: 2, fields: { key: KEY, ballot: BALLOT, vote: f.nullable(VOTE), floor: FLOOR } },
  accept: { kind: 3, fields: { key: KEY, vote: VOTE } },
  accepted: { kind: 4, fields: { key: KEY, ballot: BALLOT } },
  refused: { kind: 5, fields: { key: KEY, ballot: BALLOT, promised: BALLOT } },
  forget: { kind: 6, fields: { key: KEY, ballot: BALLOT } },
  carried: { kind: 7, fields: { key: KEY } },
  greeting: { kind: 8, fields: { key: KEY } },
  members: { kind: 9, fields: { key: KEY, members: MEMBERS } },
  adopted: { kind: 10, fields: { key: KEY, incarnation: f.varint, hasCarried: f.bool, floor: FLOOR } },
});

const writerFor = /* @__PURE__ */ writerPool();

/** Encodes a message for this cluster. Throws `EncodeError` if a field exceeds the format's limits. */
export function encodeMessage(of: ClusterIdentity, message: CasMessage): Uint8Array {
  const { reads = VERSION, mark = of.mark, era = 1, parts } = message;
  let bytes = 100;
  for (const part of parts) bytes += bytesOf(part);

  const writer = writerFor(bytes);
  f.writeFormatVersion(writer, VERSION);
  writeU8(writer, reads);
  CLUSTER.write(writer, of.cluster);
  writeU32(writer, mark);
  writeVarint(writer, era);
  writeList(writer, parts, PARTS.write);
  return writer.finish();
}

/**
 * Decodes a message. Throws `DecodeError` if it is malformed or belongs to another cluster. The caller must not modify
 * `bytes` afterwards.
 */
export function decodeMessage(of: ClusterIdentity, bytes: Uint8Array): CasMessage {
  const reader = new ByteReader(bytes);
  f.readFormatVersion(reader, VERSION);

  // A later release may advertise a higher version. This release always sends version 1.
  const reads = readU8(reader, 'reads');
  if (reads < VERSION) throw reader.invalid('reads', `at least ${VERSION}, the version of this message`, reads);

  f.readExpected(reader, 'cluster', CLUSTER, of.cluster);
  const mark = readU32(reader, 'mark');
  if (mark !== of.mark && mark !== 0 && of.mark !== 0) {
    throw reader.invalid('mark', `${of.mark}, the hash of the initial members`, mark);
  }

  const epoch = readVarint(reader, 'era');
  const parts = readList(reader, 'parts', { maxCount: MAX_PARTS, minItemBytes: 2 }, (each) => PARTS.read(each));
  reader.end();

  return {
    ...(reads !== VERSION && { reads }),
    ...(mark !== of.mark && { mark }),
    ...(epoch !== 1 && { era: epoch }),
    parts,
  };
}
