/**
 * The storage format: `version │ kind │ fields`. Entries are encoded as in messages.
 *
 * The entries of one write are split into records of about 256 KiB, because the write-ahead log limits records to 4 MiB
 * by default and compaction frees only whole records.
 */
import { assert, type ByteReader, type ByteWriter, readVarint, writeVarint } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { IDENTITY } from '@dsys/core/format';
import type { RaftRecord } from '../storage/record.ts';
import { ID } from './configuration.ts';
import { readEntries, writeEntries } from './entries.ts';
import { MAX_ENTRIES, VERSION } from './limits.ts';
import { SNAPSHOT_POINT } from './snapshot-point.ts';

/** A record of entries ends with the entry that reaches this size. */
const RECORD_BYTES = 256 * 1024;

type Entries = Extract<RaftRecord, { type: 'entries' }>;

const RECORDS = f.kinds<RaftRecord>('record', {
  identity: { kind: 1, fields: { identity: IDENTITY } },
  hardState: { kind: 2, fields: { term: f.varint, votedFor: f.nullable(ID) } },
  truncate: { kind: 3, fields: { fromIndex: f.positive } },
  entries: { kind: 4, write: writeEntriesRecord, read: readEntriesRecord },
  snapshot: { kind: 5, fields: { snapshot: SNAPSHOT_POINT } },
  doubt: { kind: 6, fields: { keptIndex: f.nullable(f.varint) } },
});

/**
 * Encodes records for the write-ahead log, in order. A large `entries` record is split into several.
 *
 * @throws EncodeError if a record exceeds the limits of the format.
 * @example
 * ```ts
 * import { encodeRecords } from '@dsys/raft';
 *
 * console.log(encodeRecords([{ type: 'hardState', term: 2, votedFor: 'n1' }]).length); // → 1
 * ```
 */
export function encodeRecords(records: readonly RaftRecord[]): Uint8Array[] {
  const encoded: Uint8Array[] = [];
  for (const record of records) {
    if (record.type === 'entries') {
      encodeEntries(record, encoded);
    } else {
      encoded.push(f.encodeVersioned(RECORDS, VERSION, record));
    }
  }
  return encoded;
}

/**
 * Decodes one record. The result may share memory with `bytes`, so do not modify them afterwards.
 *
 * @throws DecodeError if the bytes are not a valid record.
 * @example
 * ```ts
 * import { decodeRecord, encodeRecords } from '@dsys/raft';
 *
 * const [bytes] = encodeRecords([{ type: 'truncate', fromIndex: 7 }]);
 * console.log(decodeRecord(bytes!).type); // → truncate
 * ```
 */
export function decodeRecord(bytes: Uint8Array): RaftRecord {
  return f.decodeVersioned(RECORDS, VERSION, bytes);
}

function encodeEntries(record: Entries, encoded: Uint8Array[]): void {
  const { entries } = record;
  assert(entries.length > 0, 'a record of entries has entries');
  for (let from = 0; from < entries.length;) {
    let to = from;
    let bytes = 0;
    for (; to < entries.length && to - from < MAX_ENTRIES && bytes < RECORD_BYTES; to++) {
      bytes += entries[to]!.bytes.length + 24;
    }
    const part = to - from === entries.length ? record : { ...record, entries: entries.slice(from, to) };
    encoded.push(f.encodeVersioned(RECORDS, VERSION, part, bytes + 64));
    from = to;
  }
}

/** `first index − 1 │ entries`, with the first term relative to 0. */
function writeEntriesRecord(writer: ByteWriter, { entries }: Entries): void {
  const previousIndex = entries[0]!.index - 1;
  writeVarint(writer, previousIndex);
  writeEntries(writer, entries, previousIndex, 0);
}

function readEntriesRecord(reader: ByteReader): Entries {
  const entries = readEntries(reader, readVarint(reader, 'previousIndex'), 0, Number.MAX_SAFE_INTEGER);
  if (entries.length === 0) throw reader.invalid('entries', 'at least one', 'none');
  return { type: 'entries', entries };
}
