/**
 * Storage format of CASPaxos. The records of one write are stored as a single log record, because the cost of a disk
 * write barely depends on its size. A write is therefore atomic. The layout is `version 1 │ kind`, then
 *
 *     1 identity   identity (`writeIdentity` from core) │ configuration hash, 4 bytes │ members
 *     2 promise    key │ ballot
 *     3 vote       key │ vote
 *     4 dropped    key │ ballot
 *     5 floor      ballot
 *     6 forgot
 *     7 several    count, from 2 │ records: kind │ fields
 */
import {
  type ByteReader,
  type ByteWriter,
  decodeOfKind,
  readList,
  readNested,
  readString,
  readU8,
  readU32,
  unreachable,
  writeList,
  writers,
  writeString,
  writeU8,
  writeU32,
} from '@dsys/codec';
import { readIdentity, writeIdentity } from '@dsys/core';
import { writeBallot } from '../../codec/ballot.js';
import type { CasRecord } from '../record.js';
import { MAX_KEY_BYTES, MAX_RECORDS, VERSION } from './limits.js';
import { readMembers, writeMembers } from './members.js';
import { readProposersBallot, readVote, writeVote } from './votes.js';

const KINDS = ['identity', 'promise', 'vote', 'dropped', 'floor', 'forgot'] as const;
const SEVERAL = 7;

const writerFor = /* @__PURE__ */ writers();

/** Encodes the records of one write as a single log record, or as none if the list is empty. */
export function encodeRecords(records: readonly CasRecord[]): Uint8Array[] {
  const [first] = records;
  if (first === undefined) return [];
  let bytes = 200;
  for (const record of records) if (record.type === 'vote') bytes += 100 + (record.vote.value?.length ?? 0);
  const writer = writerFor(bytes);
  writeU8(writer, VERSION);
  if (records.length === 1) writeRecord(writer, first);
  else {
    writeU8(writer, SEVERAL);
    writeList(writer, records, writeRecord);
  }
  return [writer.finish()];
}

/** Decodes a log record. Throws `DecodeError` if it is malformed. The caller must not modify `bytes` afterwards. */
export const decodeRecords = (bytes: Uint8Array): readonly CasRecord[] =>
  decodeOfKind(bytes, VERSION, (reader, kind) => {
    if (kind !== SEVERAL) return [readFields(reader, kind)];
    const records = readList(reader, 'records', { maxCount: MAX_RECORDS, minItemBytes: 1 }, readRecord);
    if (records.length < 2) throw reader.invalid('records', 'at least 2', records.length, 'decode-not-canonical');
    return records;
  });

function writeRecord(writer: ByteWriter, record: CasRecord): void {
  writeU8(writer, KINDS.indexOf(record.type) + 1);
  writeFields(writer, record);
}

const readRecord = (reader: ByteReader): CasRecord => readFields(reader, readU8(reader, 'kind'));

function writeFields(writer: ByteWriter, record: CasRecord): void {
  switch (record.type) {
    case 'identity':
      writeIdentity(writer, record.identity);
      writeU32(writer, record.mark);
      return writeMembers(writer, record.members);
    case 'promise':
    case 'dropped':
      writeString(writer, record.key, MAX_KEY_BYTES);
      return writeBallot(writer, record.ballot);
    case 'vote':
      writeString(writer, record.key, MAX_KEY_BYTES);
      return writeVote(writer, record.vote);
    case 'floor':
      return writeBallot(writer, record.ballot);
    case 'forgot':
      return;
    default:
      return unreachable(record);
  }
}

function readFields(reader: ByteReader, kind: number): CasRecord {
  const type = KINDS[kind - 1];
  switch (type) {
    case 'identity':
      return {
        type,
        identity: readNested(reader, 'identity', readIdentity),
        mark: readU32(reader, 'mark'),
        members: readNested(reader, 'members', readMembers),
      };
    case 'promise':
    case 'dropped':
      return {
        type,
        key: readString(reader, 'key', MAX_KEY_BYTES),
        ballot: readNested(reader, 'ballot', readProposersBallot),
      };
    case 'vote':
      return { type, key: readString(reader, 'key', MAX_KEY_BYTES), vote: readNested(reader, 'vote', readVote) };
    case 'floor':
      return { type, ballot: readNested(reader, 'ballot', readProposersBallot) };
    case 'forgot':
      return { type };
    default:
      throw reader.invalid('kind', `a record kind in 1..${SEVERAL}`, kind);
  }
}
