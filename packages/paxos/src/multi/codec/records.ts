/**
 * Storage format of Multi-Paxos: `version │ kind │ fields`. Entries are encoded as in messages.
 *
 * The votes of one write are split into records of at most 256 KiB, because the log's default record limit is 4 MiB and
 * compaction frees only complete records.
 */
import { assert, type ByteReader, type ByteWriter, readVarint, writeVarint } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { IDENTITY } from '@dsys/core/format';
import { REGULAR_BALLOT as BALLOT } from '../../codec/ballot.ts';
import { maxSinceOf } from '../membership/disk-generation.ts';
import type { SlotEntry } from '../replication/entry.ts';
import type { LogRecord } from '../storage/record.ts';
import { readEntries, writeEntries } from './entries.ts';
import { MAX_SLOTS, VERSION } from './limits.ts';
import { MEMBERS } from './members.ts';
import { SNAPSHOT } from './snapshot.ts';

/** Maximum size of a record with more than one vote. */
export const RECORD_BYTES: number = 256 * 1024;

/** Maximum overhead per entry, excluding its origin. */
const OVERHEAD_BYTES = 24;

/** Upper bound on the encoded size of a vote. */
const maxEncodedBytes = ({ bytes, ballot, origin }: SlotEntry): number =>
  bytes.length + OVERHEAD_BYTES + (origin === ballot ? 0 : OVERHEAD_BYTES + 3 * origin.id.length);

type Votes = Extract<LogRecord, { type: 'votes' }>;

const SINCE = f.checked(
  f.varint,
  (since, { identity }: Extract<LogRecord, { type: 'identity' }>) => since <= maxSinceOf(identity.incarnation),
  ({ identity }) => `0..${maxSinceOf(identity.incarnation)}`,
);

const RECORDS = f.kinds<LogRecord>('record', {
  identity: {
    kind: 1,
    fields: { identity: IDENTITY, since: SINCE, mark: f.u32, founders: f.nullable(MEMBERS) },
  },
  promise: { kind: 2, fields: { ballot: BALLOT } },
  votes: { kind: 3, write: writeVotes, read: readVotes },
  snapshot: { kind: 4, fields: { snapshot: SNAPSHOT } },
  chosen: { kind: 5, fields: { index: f.varint } },
});

/** Encodes the records of one write, in order. Throws `EncodeError` if a field exceeds the format's limits. */
export function encodeRecords(records: readonly LogRecord[]): Uint8Array[] {
  const encoded: Uint8Array[] = [];
  for (const record of records) {
    if (record.type === 'votes') {
      encodeVotes(record, encoded);
    } else {
      encoded.push(f.encodeVersioned(RECORDS, VERSION, record));
    }
  }
  return encoded;
}

/** Decodes a record. Throws `DecodeError` if it is malformed. The caller must not modify `bytes` afterwards. */
export const decodeRecord = (bytes: Uint8Array): LogRecord => f.decodeVersioned(RECORDS, VERSION, bytes);

function encodeVotes(record: Votes, encoded: Uint8Array[]): void {
  const { entries } = record;
  assert(entries.length > 0, 'a record of votes has votes');
  for (let from = 0; from < entries.length;) {
    let to = from;
    let bytes = 0;
    for (; to < entries.length && to - from < MAX_SLOTS; to++) {
      bytes += maxEncodedBytes(entries[to]!);
      if (bytes > RECORD_BYTES && to > from) break;
    }
    const part = to - from === entries.length ? record : { ...record, entries: entries.slice(from, to) };
    encoded.push(f.encodeVersioned(RECORDS, VERSION, part, bytes + 64));
    from = to;
  }
}

function writeVotes(writer: ByteWriter, { chosenIndex, entries }: Votes): void {
  const { ballot, index } = entries[0]!;
  BALLOT.write(writer, ballot);
  writeVarint(writer, chosenIndex);
  writeVarint(writer, index);
  writeEntries(writer, ballot, entries);
}

function readVotes(reader: ByteReader): Votes {
  const ballot = BALLOT.read(reader, 'ballot');
  const chosenIndex = readVarint(reader, 'chosenIndex');
  const first = readVarint(reader, 'first');
  if (first <= chosenIndex) throw reader.invalid('first', `a slot after the last chosen slot (${chosenIndex})`, first);
  const entries = readEntries(reader, ballot, first);
  if (entries.length === 0) throw reader.invalid('entries', 'at least one', 'none');
  return { type: 'votes', chosenIndex, entries };
}
