/**
 * Storage format of log records: `version 1 │ kind`, followed by
 *
 *     1 identity   identity (`writeIdentity` from core) │ hash of n and prefixes, 8 bytes │ life │ losses │ data loss flag
 *     2 keep       0, or 1 and home │ key │ record
 *     3 drop       home │ key
 *     4 forget     key
 *     5 collected  floor │ stampFloor │ fences: length │ for each: id │ ticket
 *     6 rings      ring of `now` │ 0, or 1 and ring of `next` │ step, 0..5 │ choice │ lost: length │ IDs │
 *                  standing: 1 new, 2 member, 3 left
 */
import {
  type ByteReader,
  type ByteWriter,
  decodeOfKind,
  type Read,
  readBool,
  readNested,
  readNullable,
  readU8,
  readU64,
  readVarint,
  unreachable,
  type Write,
  writeBool,
  writeNullable,
  writerPool,
  writeU8,
  writeU64,
  writeVarint,
} from '@dsys/codec';
import { readIdentity, writeIdentity } from '@dsys/core';
import type { RingPlan } from '../cluster.js';
import type { QuorumRecord, ReplicaHistory } from '../disk-record.js';
import { REST, type Rings, STEPS } from '../ring-transition.js';
import {
  readCount,
  readFences,
  readId,
  readIds,
  readKey,
  readRecord,
  readRing,
  writeFences,
  writeId,
  writeIds,
  writeKey,
  writeRecord,
  writeRing,
} from './fields.js';
import { VERSION } from './limits.js';

const KINDS = ['identity', 'keep', 'drop', 'forget', 'collected', 'rings'] as const;
const STANDINGS = ['new', 'member', 'left'] as const;

const writerFor = /* @__PURE__ */ writerPool();

/** Encodes the records of one `persist` output, in order. */
export const encodeRecords = (records: readonly QuorumRecord[]): Uint8Array[] =>
  records.map((record) => {
    const writer = writerFor(0);
    writeU8(writer, VERSION);
    writeU8(writer, KINDS.indexOf(record.type) + 1);
    writeFields(writer, record);
    return writer.finish();
  });

/** Decodes a log record. Throws `DecodeError` for invalid bytes. The bytes must not be modified afterwards. */
export const decodeRecord = (bytes: Uint8Array): QuorumRecord => decodeOfKind(bytes, VERSION, readFields);

function writeFields(writer: ByteWriter, record: QuorumRecord): void {
  switch (record.type) {
    case 'identity':
      writeIdentity(writer, record.identity);
      writeU64(writer, record.mark);
      return writeMemory(writer, record.memory);
    case 'keep':
      writeNullable(writer, record.home, writeId);
      writeKey(writer, record.key);
      return writeRecord(writer, record.record);
    case 'drop':
      writeId(writer, record.home);
      return writeKey(writer, record.key);
    case 'forget':
      return writeKey(writer, record.key);
    case 'collected':
      writeVarint(writer, record.collected.floor);
      writeVarint(writer, record.collected.stampFloor);
      return writeFences(writer, record.collected.fences);
    case 'rings':
      return writeRings(writer, record.rings);
    default:
      return unreachable(record);
  }
}

function readFields(reader: ByteReader, kind: number): QuorumRecord {
  const type = KINDS[kind - 1];
  switch (type) {
    case 'identity':
      return {
        type,
        identity: readNested(reader, 'identity', readIdentity),
        mark: readU64(reader, 'mark'),
        memory: readNested(reader, 'memory', readMemory),
      };
    case 'keep':
      return {
        type,
        home: readNullable(reader, 'home', readId),
        key: readKey(reader, 'key'),
        record: readNested(reader, 'record', readRecord),
      };
    case 'drop':
      return { type, home: readId(reader, 'home'), key: readKey(reader, 'key') };
    case 'forget':
      return { type, key: readKey(reader, 'key') };
    case 'collected':
      return {
        type,
        collected: {
          floor: readVarint(reader, 'floor'),
          stampFloor: readCount(reader, 'stampFloor'),
          fences: readFences(reader, 'fences'),
        },
      };
    case 'rings':
      return { type, rings: readNested(reader, 'rings', readRings) };
    default:
      throw reader.invalid('kind', `a record kind 1..${KINDS.length}`, kind);
  }
}

const writeMemory: Write<ReplicaHistory> = (writer, { life, losses, hasForgotten }) => {
  writeVarint(writer, life);
  writeVarint(writer, losses);
  writeBool(writer, hasForgotten);
};

const readMemory: Read<ReplicaHistory> = (reader) => ({
  life: readVarint(reader, 'life'),
  losses: readVarint(reader, 'losses'),
  hasForgotten: readBool(reader, 'hasForgotten'),
});

const writeRings: Write<Rings<RingPlan>> = (writer, { now, next, step, choice, lost, standing }) => {
  writeRing(writer, now);
  writeNullable(writer, next, writeRing);
  writeU8(writer, step);
  writeVarint(writer, choice);
  writeIds(writer, lost);
  writeU8(writer, STANDINGS.indexOf(standing) + 1);
};

const readRings: Read<Rings<RingPlan>> = (reader) => {
  const now = readNested(reader, 'now', readRing);
  const next = readNullable(reader, 'next', readRing);
  const step = readU8(reader, 'step');
  if (STEPS[step] === undefined || (step === REST) !== (next === null))
    throw reader.invalid('step', next === null ? '0' : `1..${STEPS.length - 1}`, step);
  const choice = readVarint(reader, 'choice');
  const lost = readIds(reader, 'lost');
  const place = readU8(reader, 'standing');
  const standing = STANDINGS[place - 1];
  if (standing === undefined) throw reader.invalid('standing', `1..${STANDINGS.length}`, place);
  return { now, next, step, choice, lost, standing };
};
