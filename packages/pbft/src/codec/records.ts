/**
 * Storage format of log records: `version 1 │ kind`, followed by
 *
 *     1 identity   identity (`writeIdentity` from @dsys/core) │ configuration hash, 32 bytes
 *     2 forgot
 *     3 view       view
 *     4 newView    new view
 *     5 proposal   vote │ 0, or 1 and batch
 *     6 prepared   certificate
 *     7 decided    certificate │ 0, or 1 and batch
 *     8 stable     stable checkpoint │ checksum │ name
 *     9 checkpoint stable checkpoint
 */
import {
  type ByteReader,
  type ByteWriter,
  decodeOfKind,
  readFixedBytes,
  readNested,
  readNullable,
  readString,
  unreachable,
  writeFixedBytes,
  writeNullable,
  writerPool,
  writeString,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import { readIdentity, writeIdentity } from '@dsys/core';
import type { PbftRecord } from '../record.js';
import * as f from './fields.js';
import { VERSION } from './limits.js';

const KINDS = [
  'identity',
  'forgot',
  'view',
  'newView',
  'proposal',
  'prepared',
  'decided',
  'stable',
  'checkpoint',
] as const;
const MARK_BYTES = 32;
const MAX_NAME_BYTES = 256;

const writerFor = /* @__PURE__ */ writerPool();

/** Encodes the records of one write, in order. */
export const encodeRecords = (records: readonly PbftRecord[]): Uint8Array[] =>
  records.map((record) => {
    const writer = writerFor(0);
    writeU8(writer, VERSION);
    writeU8(writer, KINDS.indexOf(record.type) + 1);
    writeFields(writer, record);
    return writer.finish();
  });

/** Decodes a record. Throws `DecodeError` for malformed bytes. The bytes must not be modified afterwards. */
export const decodeRecord = (bytes: Uint8Array): PbftRecord => decodeOfKind(bytes, VERSION, readFields);

function writeFields(writer: ByteWriter, record: PbftRecord): void {
  switch (record.type) {
    case 'identity':
      writeIdentity(writer, record.identity);
      return writeFixedBytes(writer, record.mark, MARK_BYTES);
    case 'forgot':
      return;
    case 'view':
      return writeVarint(writer, record.view);
    case 'newView':
      return f.writeNewView(writer, record.newView);
    case 'proposal':
      f.writeVote(writer, record.vote);
      return writeNullable(writer, record.batch, f.writeBatch);
    case 'prepared':
      return f.writeCertificate(writer, record.certificate);
    case 'decided':
      f.writeCertificate(writer, record.certificate);
      return writeNullable(writer, record.batch, f.writeBatch);
    case 'checkpoint':
      return f.writeStable(writer, record.stable);
    case 'stable':
      f.writeStable(writer, record.stable);
      writeString(writer, record.checksum, 64);
      return writeString(writer, record.name, MAX_NAME_BYTES);
    default:
      return unreachable(record);
  }
}

function readFields(reader: ByteReader, kind: number): PbftRecord {
  const type = KINDS[kind - 1];
  switch (type) {
    case 'identity': {
      const identity = readNested(reader, 'identity', readIdentity);
      return { type, identity, mark: readFixedBytes(reader, 'mark', MARK_BYTES) };
    }
    case 'forgot':
      return { type };
    case 'view':
      return { type, view: f.readView(reader) };
    case 'newView':
      return { type, newView: readNested(reader, 'newView', f.readNewView) };
    case 'proposal':
      return { type, vote: readNested(reader, 'vote', f.readVote), batch: readNullable(reader, 'batch', f.readBatch) };
    case 'prepared':
      return { type, certificate: readNested(reader, 'certificate', f.readCertificate) };
    case 'decided': {
      const certificate = readNested(reader, 'certificate', f.readCertificate);
      return { type, certificate, batch: readNullable(reader, 'batch', f.readBatch) };
    }
    case 'checkpoint':
      return { type, stable: readNested(reader, 'stable', f.readStable) };
    case 'stable': {
      const stable = readNested(reader, 'stable', f.readStable);
      const checksum = readString(reader, 'checksum', 64);
      return { type, stable, checksum, name: readString(reader, 'name', MAX_NAME_BYTES) };
    }
    default:
      throw reader.invalid('kind', `a kind of record 1..${KINDS.length}`, kind);
  }
}
