/** Storage format of log records: `version │ kind │ fields`. */

import { ByteReader, writerPool } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { IDENTITY } from '@dsys/core/format';
import type { InEpoch } from '../message.ts';
import type { PbftRecord } from '../storage/record.ts';
import { readWithEpoch, versionOfContents, writeWithEpoch } from './epoch-prefix.ts';
import { BATCH, CERTIFICATE, CHECKSUM, NEW_VIEW, STABLE, VIEW, VOTE } from './fields.ts';
import { RECORD_VERSION, RECORDED_VERSION } from './limits.ts';
import { CHECKPOINT_ID, TRANSITION } from './reconfiguration.ts';

const MARK_BYTES = 32;
const SNAPSHOT_NAME = f.string(256);

const KINDS: Parameters<typeof f.kinds<PbftRecord, InEpoch>>[1] = {
  identity: { kind: 1, fields: { identity: IDENTITY, mark: f.fixedBytes(MARK_BYTES) } },
  forgot: { kind: 2, fields: {} },
  view: { kind: 3, fields: { view: VIEW } },
  newView: { kind: 4, fields: { newView: NEW_VIEW } },
  proposal: { kind: 5, fields: { vote: VOTE, batch: f.nullable(BATCH) } },
  prepared: { kind: 6, fields: { certificate: CERTIFICATE } },
  decided: { kind: 7, fields: { certificate: CERTIFICATE, batch: f.nullable(BATCH) } },
  stable: { kind: 8, fields: { stable: STABLE, checksum: CHECKSUM, name: SNAPSHOT_NAME } },
  checkpoint: { kind: 9, fields: { stable: STABLE } },
  finalSnapshot: { kind: 10, since: 2, fields: { checkpoint: CHECKPOINT_ID, checksum: CHECKSUM, name: SNAPSHOT_NAME } },
  transition: { kind: 11, since: 2, fields: { transition: TRANSITION } },
  serviceVersion: { kind: 12, fields: { version: f.upTo(RECORD_VERSION) } },
};

const RECORDS = f.kinds<PbftRecord, InEpoch>('record', KINDS);

/** A log stays in version 1 until its first reconfiguration or bundle is proposed. */
function versionOf(record: PbftRecord): number {
  if (record.type === 'serviceVersion') return Math.max(RECORDED_VERSION, record.version);
  return Math.max(versionOfContents(record), KINDS[record.type].since ?? 1);
}

/** Whether an encoded record is of a version 1 kind, but has a later version. This release never writes one. */
export const isNewerRecord = (bytes: Uint8Array): boolean => bytes[0]! > 1 && bytes[1]! <= KINDS.checkpoint.kind;

const writerFor = /* @__PURE__ */ writerPool();

/** Encodes the records of one write, in order. */
export const encodeRecords = (records: readonly PbftRecord[]): Uint8Array[] =>
  records.map((record) => {
    const writer = writerFor(0);
    f.writeFormatVersion(writer, versionOf(record));
    writeWithEpoch(writer, RECORDS, record);
    return writer.finish();
  });

/** Decodes a record. Throws `DecodeError` for malformed bytes. The bytes must not be modified afterwards. */
export function decodeRecord(bytes: Uint8Array): PbftRecord {
  const reader = new ByteReader(bytes);
  f.readFormatVersion(reader, RECORD_VERSION);
  const record = readWithEpoch(reader, RECORDS, versionOf);
  reader.end();
  return record;
}
