/**
 * Wire format of CASPaxos:
 *
 *     version 1 │ highest version that the sender reads │ cluster name │ configuration hash, 4 bytes │ era │ count │ parts
 *
 * Each part is `kind │ key`, then
 *
 *     1 prepare    ballot
 *     2 promise    ballot │ 0, or 1 and vote │ 0, or 1 and floor
 *     3 accept     vote
 *     4 accepted   ballot
 *     5 refused    ballot │ promised
 *     6 forget     ballot
 *     7 carried
 *     8 greeting
 *     9 members    members
 *    10 adopted    incarnation │ hasCarried, 1 byte │ 0, or 1 and floor
 */
import {
  ByteReader,
  type ByteWriter,
  readBool,
  readList,
  readNested,
  readNullable,
  readString,
  readU8,
  readU32,
  readVarint,
  unreachable,
  writeBool,
  writeList,
  writeNullable,
  writers,
  writeString,
  writeU8,
  writeU32,
  writeVarint,
} from '@dsys/codec';
import { writeBallot } from '../../codec/ballot.js';
import type { CheckedGroup } from '../group.js';
import { bytesOf, type CasMessage, type CasPart } from '../message.js';
import { MAX_CLUSTER_BYTES, MAX_KEY_BYTES, MAX_PARTS, VERSION } from './limits.js';
import { readMembers, writeMembers } from './members.js';
import { readProposersBallot, readVote, writeVote } from './votes.js';

type ClusterIdentity = Pick<CheckedGroup, 'cluster' | 'mark'>;

const KINDS = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'refused',
  'forget',
  'carried',
  'greeting',
  'members',
  'adopted',
] as const;

const writerFor = /* @__PURE__ */ writers();

/** Encodes a message for this cluster. Throws `EncodeError` if a field exceeds the format's limits. */
export function encodeMessage(of: ClusterIdentity, message: CasMessage): Uint8Array {
  const { reads = VERSION, mark = of.mark, era = 1, parts } = message;
  let bytes = 100;
  for (const part of parts) bytes += bytesOf(part);
  const writer = writerFor(bytes);
  writeU8(writer, VERSION);
  writeU8(writer, reads);
  writeString(writer, of.cluster, MAX_CLUSTER_BYTES);
  writeU32(writer, mark);
  writeVarint(writer, era);
  writeList(writer, parts, writePart);
  return writer.finish();
}

/**
 * Decodes a message. Throws `DecodeError` if it is malformed or belongs to another cluster. The caller must not modify
 * `bytes` afterwards.
 */
export function decodeMessage(of: ClusterIdentity, bytes: Uint8Array): CasMessage {
  const reader = new ByteReader(bytes);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');
  // A later release may advertise a higher version. This release always sends version 1.
  const reads = readU8(reader, 'reads');
  if (reads < VERSION) throw reader.invalid('reads', `at least ${VERSION}, the version of this message`, reads);
  const cluster = readString(reader, 'cluster', MAX_CLUSTER_BYTES);
  if (cluster !== of.cluster) throw reader.invalid('cluster', of.cluster, cluster);
  const mark = readU32(reader, 'mark');
  if (mark !== of.mark && mark !== 0 && of.mark !== 0)
    throw reader.invalid('mark', `${of.mark}, the hash of the initial members`, mark);
  const era = readVarint(reader, 'era');
  const parts = readList(reader, 'parts', { maxCount: MAX_PARTS, minItemBytes: 2 }, readPart);
  reader.end();
  return {
    ...(reads !== VERSION && { reads }),
    ...(mark !== of.mark && { mark }),
    ...(era !== 1 && { era }),
    parts,
  };
}

function writePart(writer: ByteWriter, part: CasPart): void {
  writeU8(writer, KINDS.indexOf(part.type) + 1);
  writeString(writer, part.key, MAX_KEY_BYTES);
  switch (part.type) {
    case 'prepare':
    case 'accepted':
    case 'forget':
      return writeBallot(writer, part.ballot);
    case 'promise':
      writeBallot(writer, part.ballot);
      writeNullable(writer, part.vote, writeVote);
      return writeNullable(writer, part.floor, writeBallot);
    case 'accept':
      return writeVote(writer, part.vote);
    case 'refused':
      writeBallot(writer, part.ballot);
      return writeBallot(writer, part.promised);
    case 'carried':
    case 'greeting':
      return;
    case 'members':
      return writeMembers(writer, part.members);
    case 'adopted':
      writeVarint(writer, part.incarnation);
      writeBool(writer, part.hasCarried);
      return writeNullable(writer, part.floor, writeBallot);
    default:
      return unreachable(part);
  }
}

function readPart(reader: ByteReader): CasPart {
  const kind = readU8(reader, 'kind');
  const type = KINDS[kind - 1];
  if (type === undefined) throw reader.invalid('kind', `a part kind in 1..${KINDS.length}`, kind);
  const key = readString(reader, 'key', MAX_KEY_BYTES);
  if (type === 'accept') return { type, key, vote: readNested(reader, 'vote', readVote) };
  if (type === 'carried' || type === 'greeting') return { type, key };
  if (type === 'members') return { type, key, members: readNested(reader, 'members', readMembers) };
  if (type === 'adopted')
    return {
      type,
      key,
      incarnation: readVarint(reader, 'incarnation'),
      hasCarried: readBool(reader, 'hasCarried'),
      floor: readNullable(reader, 'floor', readProposersBallot),
    };
  const ballot = readNested(reader, 'ballot', readProposersBallot);
  switch (type) {
    case 'promise':
      return {
        type,
        key,
        ballot,
        vote: readNullable(reader, 'vote', readVote),
        floor: readNullable(reader, 'floor', readProposersBallot),
      };
    case 'refused':
      return { type, key, ballot, promised: readNested(reader, 'promised', readProposersBallot) };
    default:
      return { type, key, ballot };
  }
}
