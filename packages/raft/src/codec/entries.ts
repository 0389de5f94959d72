/**
 * Encoding of entry lists, shared by messages and records. Entries are consecutive, so indices are omitted, and terms
 * and times are delta-encoded.
 *
 *     count │ kind │ term delta │ timeMs delta │ length │ bytes │ kind │ …
 *
 * A gap, or a decreasing term or time, cannot be encoded. The first entry is relative to the term in the enclosing
 * message or record, and to time 0.
 */
import {
  assert,
  type ByteReader,
  type ByteWriter,
  DecodeError,
  keepFrom,
  type ListLimits,
  readCount,
  readU8,
  readVarint,
  writeBytes,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import type { EntryKind, LogEntry } from '../replication/entry.ts';
import { decodeConfiguration } from './configuration.ts';
import { MAX_ENTRIES, MAX_ENTRY_BYTES } from './limits.ts';
import { decodeVersion } from './version.ts';

/** The encoded kind is the position in this list plus 1. */
const KINDS: readonly EntryKind[] = ['command', 'noop', 'configuration', 'version'];
const LIMITS: ListLimits = { maxCount: MAX_ENTRIES, minItemBytes: 4 };

/** Writes entries, which must follow `previousIndex` and have terms of at least `previousTerm`. */
export function writeEntries(
  writer: ByteWriter,
  entries: readonly LogEntry[],
  previousIndex: number,
  previousTerm: number,
): void {
  assert(entries.length <= MAX_ENTRIES, 'a list of entries is at most 65,536 long');
  writeVarint(writer, entries.length);
  let index = previousIndex;
  let term = previousTerm;
  let timeMs = 0;

  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i]!;
    assert(entry.index === ++index, 'entries are consecutive');
    writeU8(writer, entry.kind === 'command' ? 1 : KINDS.indexOf(entry.kind) + 1);
    writeVarint(writer, entry.term - term);
    writeVarint(writer, entry.timeMs - timeMs);
    writeBytes(writer, entry.bytes, MAX_ENTRY_BYTES);
    term = entry.term;
    timeMs = entry.timeMs;
  }
}

/** Reads the entries, which are the last field of a message or record. Rejects terms above `maxTerm`. */
export function readEntries(
  reader: ByteReader,
  previousIndex: number,
  previousTerm: number,
  maxTerm: number,
): LogEntry[] {
  const count = readCount(reader, 'entries', LIMITS);
  if (previousIndex + count > Number.MAX_SAFE_INTEGER) {
    throw reader.invalid('entries', 'indices up to 2^53-1', `${count} after ${previousIndex}`, 'decode-too-large');
  }
  if (count === 0) return [];

  const { buffer, shift } = keepFrom(reader.bytes, reader.offset);
  // Do not preallocate: the count is untrusted input.
  const entries: LogEntry[] = [];
  let term = previousTerm;
  let timeMs = 0;

  for (let index = previousIndex + 1; index <= previousIndex + count; index++) {
    const kind = KINDS[readU8(reader, 'entries.kind') - 1];
    if (kind === undefined) throw reader.invalid('entries.kind', '1..4', reader.bytes[reader.fieldOffset]);
    term += readVarint(reader, 'entries.term', maxTerm - term);
    if (term === 0) throw reader.invalid('entries.term', 'a term of at least 1', 0);
    timeMs += readVarint(reader, 'entries.timeMs', Number.MAX_SAFE_INTEGER - timeMs);
    const length = readVarint(reader, 'entries.bytes', MAX_ENTRY_BYTES);
    const bytes = new Uint8Array(buffer, shift + reader.take(length, 'entries.bytes'), length);
    if (kind !== 'command') checkBytes(reader, kind, bytes);
    entries.push({ index, term, kind, timeMs, bytes });
  }

  return entries;
}

/** Validates the payload of an internal entry, so that the core never sees an invalid one. A no-op must be empty. */
function checkBytes(reader: ByteReader, kind: EntryKind, bytes: Uint8Array): void {
  if (kind === 'noop') {
    if (bytes.length > 0) throw reader.invalid('entries.bytes', 'an empty payload in a no-op entry', `${bytes.length}`);
    return;
  }

  try {
    if (kind === 'configuration') {
      decodeConfiguration(bytes);
    } else {
      decodeVersion(bytes);
    }
  } catch (error) {
    if (error instanceof DecodeError) throw reader.invalid('entries.bytes', `a ${kind}`, error.message);
    throw error;
  }
}
