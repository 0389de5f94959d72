/**
 * Encoding of consecutive entries, shared by messages and records:
 *
 *     count │ kind │ timeMs − timeMs before │ origin ballot (kinds 3, 4 and 6) │ length, bytes │ kind │ …
 *
 *     1 command   2 noop   5 members        first proposed in the same ballot as these votes
 *     3 command   4 noop   6 members        first proposed in the encoded origin ballot
 *
 * The first timestamp is relative to 0. A noop has no length or bytes.
 */
import {
  type ByteReader,
  type ByteWriter,
  keepFrom,
  type ListLimits,
  readCount,
  readU8,
  readVarint,
  readZigzag,
  writeBytes,
  writeU8,
  writeVarint,
  writeZigzag,
} from '@dsys/codec';
import { type Ballot, compareBallots } from '../../ballot.ts';
import { REGULAR_BALLOT, writeBallot } from '../../codec/ballot.ts';
import type { SlotEntry } from '../replication/entry.ts';
import { MAX_ENTRY_BYTES, MAX_SLOTS } from './limits.ts';
import { decodeChange } from './members.ts';

const LIMITS: ListLimits = { maxCount: MAX_SLOTS, minItemBytes: 2 };
const KINDS = ['command', 'noop', 'command', 'noop', 'members', 'members'] as const;
const NO_BYTES: Uint8Array = new Uint8Array(0);

/** Writes the entries from index `from` (inclusive) to `to` (exclusive). All must be votes in `ballot`. */
export function writeEntries(
  writer: ByteWriter,
  ballot: Ballot,
  entries: readonly SlotEntry[],
  from = 0,
  to: number = entries.length,
): void {
  writeVarint(writer, to - from);
  let timeMs = 0;
  for (let i = from; i < to; i++) {
    const entry = entries[i]!;
    const { origin } = entry;
    const isFirst = origin === ballot || compareBallots(origin, ballot) === 0;
    const isNoop = entry.kind === 'noop';
    writeU8(writer, entry.kind === 'members' ? (isFirst ? 5 : 6) : (isNoop ? 2 : 1) + (isFirst ? 0 : 2));
    writeZigzag(writer, entry.timeMs - timeMs);
    if (!isFirst) writeBallot(writer, origin);
    if (!isNoop) writeBytes(writer, entry.bytes, MAX_ENTRY_BYTES);
    timeMs = entry.timeMs;
  }
}

/**
 * Reads the entries for the slots from `first` on. Their bytes are copied if a view would keep a much larger frame in
 * memory.
 */
export function readEntries(reader: ByteReader, ballot: Ballot, first: number): SlotEntry[] {
  const count = readCount(reader, 'entries', LIMITS);
  if (first + count > Number.MAX_SAFE_INTEGER) {
    throw reader.invalid('entries', 'slots up to 2^53-1', `${count} from ${first} on`, 'decode-too-large');
  }
  if (count === 0) return [];

  const { buffer, shift } = keepFrom(reader.bytes, reader.offset);
  // Grow the array as entries are decoded, because the declared count is untrusted.
  const entries: SlotEntry[] = [];
  let timeMs = 0;
  for (let index = first; index < first + count; index++) {
    const kind = readU8(reader, 'entries.kind');
    if (kind === 0 || kind > 6) throw reader.invalid('entries.kind', '1..6', kind);

    timeMs += readZigzag(reader, 'entries.timeMs');
    if (!(timeMs >= 0 && timeMs <= Number.MAX_SAFE_INTEGER)) {
      throw reader.invalid('entries.timeMs', '0..2^53-1', timeMs);
    }

    const origin = kind === 3 || kind === 4 || kind === 6 ? readOrigin(reader, ballot) : ballot;
    const name = KINDS[kind - 1]!;
    let bytes = NO_BYTES;
    if (name !== 'noop') {
      const length = readVarint(reader, 'entries.bytes', MAX_ENTRY_BYTES);
      bytes = new Uint8Array(buffer, shift + reader.take(length, 'entries.bytes'), length);
    }

    if (name === 'members') decodeChange(bytes, index);
    entries.push({ index, ballot, origin, kind: name, timeMs, bytes });
  }

  return entries;
}

function readOrigin(reader: ByteReader, ballot: Ballot): Ballot {
  const origin = REGULAR_BALLOT.read(reader, 'entries.origin');
  if (compareBallots(origin, ballot) >= 0) throw reader.invalid('entries.origin', 'an earlier ballot', origin.round);
  return origin;
}
