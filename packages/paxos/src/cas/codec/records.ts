/**
 * Storage format of CASPaxos. The records of one write are stored as a single log record, because the cost of a disk
 * write barely depends on its size. A write is therefore atomic. The layout is `version │ kind │ fields` for one
 * record, and `version │ 7 │ count │ records` for more.
 */
import { decodeOfKind, readList, writeList, writerPool, writeU8 } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { IDENTITY } from '@dsys/core/format';
import { REGULAR_BALLOT as BALLOT } from '../../codec/ballot.ts';
import type { CasRecord } from '../record.ts';
import { MAX_KEY_BYTES, MAX_RECORDS, VERSION } from './limits.ts';
import { MEMBERS } from './members.ts';
import { VOTE } from './votes.ts';

const KEY = f.string(MAX_KEY_BYTES);

const RECORDS = f.kinds<CasRecord>('record', {
  identity: { kind: 1, fields: { identity: IDENTITY, mark: f.u32, members: MEMBERS } },
  promise: { kind: 2, fields: { key: KEY, ballot: BALLOT } },
  vote: { kind: 3, fields: { key: KEY, vote: VOTE } },
  dropped: { kind: 4, fields: { key: KEY, ballot: BALLOT } },
  floor: { kind: 5, fields: { ballot: BALLOT } },
  forgot: { kind: 6, fields: {} },
});
const SEVERAL = 7;

const writerFor = /* @__PURE__ */ writerPool();

/** Encodes the records of one write as a single log record, or as none if the list is empty. */
export function encodeRecords(records: readonly CasRecord[]): Uint8Array[] {
  const [first] = records;
  if (first === undefined) return [];

  let bytes = 200;
  for (const record of records) if (record.type === 'vote') bytes += 100 + (record.vote.value?.length ?? 0);
  const writer = writerFor(bytes);
  f.writeFormatVersion(writer, VERSION);

  if (records.length === 1) {
    RECORDS.write(writer, first);
  } else {
    writeU8(writer, SEVERAL);
    writeList(writer, records, RECORDS.write);
  }

  return [writer.finish()];
}

/** Decodes a log record. Throws `DecodeError` if it is malformed. The caller must not modify `bytes` afterwards. */
export const decodeRecords = (bytes: Uint8Array): readonly CasRecord[] =>
  decodeOfKind(bytes, VERSION, (reader, kind) => {
    if (kind !== SEVERAL) return [RECORDS.readFields(reader, kind)];
    const records = readList(reader, 'records', { maxCount: MAX_RECORDS, minItemBytes: 1 }, (each) =>
      RECORDS.read(each),
    );
    if (records.length < 2) throw reader.invalid('records', 'at least 2', records.length, 'decode-not-canonical');
    return records;
  });
