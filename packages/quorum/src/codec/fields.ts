/**
 * The parts of messages and records as bytes. Numbers are varints; texts and values have their length before them.
 *
 *     ticket     incarnation │ boot │ number
 *     dots       how many │ for each: name │ count, in their order
 *     fences     how many │ for each: id │ ticket, by ids that rise
 *     record     1 │ dots that are seen │ how many siblings │ for each: name │ count │ value
 *                2 │ count │ id │ ticket │ value
 *     value      0, or 1 and the bytes
 *     ring       version │ mark of the ring before, 8 bytes │ how many nodes │ for each, by ids that rise:
 *                id │ 0, or 1 and zone │ weight, 8 bytes │ 0, or 1 and address │ 0, or 1 and URL
 *                mark of this ring, 8 bytes
 */
import {
  type ByteReader,
  type ByteWriter,
  type Read,
  readBytes,
  readF64,
  readList,
  readNested,
  readNullable,
  readString,
  readU8,
  readU64,
  readVarint,
  type Write,
  writeBytes,
  writeF64,
  writeList,
  writeNullable,
  writeString,
  writeU8,
  writeU64,
  writeVarint,
} from '@dsys/codec';
import { MAX_ID_BYTES } from '@dsys/transport';
import { MAX_WEIGHT, markOf, type QuorumMember, type RingPlan } from '../cluster.js';
import type { Fence } from '../message.js';
import type { KeyRecord, RequestId } from '../record.js';
import { compareDots, type Dot, isSeen, type Sibling } from '../version-vector.js';
import {
  MAX_COUNT,
  MAX_KEY_BYTES,
  MAX_NAME_BYTES,
  MAX_NAMES,
  MAX_NODES,
  MAX_SIBLINGS,
  MAX_VALUE_BYTES,
  MAX_VERSION,
} from './limits.js';

export const writeTicket: Write<RequestId> = (writer, { incarnation, boot, number }) => {
  writeVarint(writer, incarnation);
  writeVarint(writer, boot);
  writeVarint(writer, number);
};

export const readTicket: Read<RequestId> = (reader) => ({
  incarnation: readVarint(reader, 'incarnation'),
  boot: readVarint(reader, 'boot'),
  number: readVarint(reader, 'number'),
});

export const writeFences: Write<readonly Fence[]> = (writer, fences) =>
  writeList(writer, fences, (inner, { id, upTo }) => {
    writeId(inner, id);
    writeTicket(inner, upTo);
  });

export function readFences(reader: ByteReader, field: string): readonly Fence[] {
  const fences = readList(reader, field, { maxCount: MAX_NODES, minItemBytes: 5 }, (inner) => ({
    id: readId(inner, 'id'),
    upTo: readNested(inner, 'upTo', readTicket),
  }));
  for (const [i, { id }] of fences.entries())
    if (i > 0 && fences[i - 1]!.id >= id) throw reader.invalid(field, 'ids that rise', id);
  return fences;
}

/** The count of a stamp. */
export function readCount(reader: ByteReader, field: string): number {
  const count = readVarint(reader, field);
  if (count > MAX_COUNT) throw reader.invalid(field, `0..${MAX_COUNT}`, count);
  return count;
}

export const writeKey: Write<string> = (writer, key) => writeString(writer, key, MAX_KEY_BYTES);

export function readKey(reader: ByteReader, field: string): string {
  const key = readString(reader, field, MAX_KEY_BYTES);
  if (key === '') throw reader.invalid(field, 'a key', 'nothing');
  return key;
}

export const writeId: Write<string> = (writer, id) => writeString(writer, id, MAX_ID_BYTES);

export function readId(reader: ByteReader, field: string): string {
  const id = readString(reader, field, MAX_ID_BYTES);
  if (id === '') throw reader.invalid(field, 'the id of a node', 'nothing');
  return id;
}

export const writeValue: Write<Uint8Array | null> = (writer, value) =>
  writeNullable(writer, value, (inner, bytes) => writeBytes(inner, bytes, MAX_VALUE_BYTES));

/** The value is a view of the reader's bytes, which must stay as they are. */
export const readValue = (reader: ByteReader, field: string): Uint8Array | null =>
  readNullable(reader, field, (inner, name) => readBytes(inner, name, MAX_VALUE_BYTES));

export const writeDots: Write<readonly Dot[]> = (writer, dots) => writeList(writer, dots, writeDot);

export function readDots(reader: ByteReader, field: string): readonly Dot[] {
  const dots = readList(reader, field, { maxCount: MAX_NAMES, minItemBytes: 3 }, readDot);
  for (const [i, dot] of dots.entries())
    if (i > 0 && dots[i - 1]!.by >= dot.by) throw reader.invalid(field, 'names that rise', dot.by);
  return dots;
}

export function writeRecord(writer: ByteWriter, record: KeyRecord): void {
  if (record.type === 'versions') {
    writeU8(writer, 1);
    writeDots(writer, record.seen);
    return writeList(writer, record.siblings, (inner, sibling) => {
      writeDot(inner, sibling);
      writeValue(inner, sibling.value);
    });
  }
  const { stamp, value } = record;
  writeU8(writer, 2);
  writeVarint(writer, stamp.count);
  writeId(writer, stamp.id);
  writeTicket(writer, stamp);
  writeValue(writer, value);
}

export function readRecord(reader: ByteReader, field: string): KeyRecord {
  const kind = readU8(reader, field);
  if (kind === 1) {
    const seen = readDots(reader, 'seen');
    const siblings = readList(reader, 'siblings', { maxCount: MAX_SIBLINGS, minItemBytes: 4 }, readSibling);
    if (seen.length === 0) throw reader.invalid('seen', 'at least one', 0);
    for (const [i, sibling] of siblings.entries()) {
      if (i > 0 && compareDots(siblings[i - 1]!, sibling) >= 0)
        throw reader.invalid('siblings', 'dots that rise', sibling.count);
      if (!isSeen(seen, sibling)) throw reader.invalid('siblings', 'a dot that is seen', sibling.count);
    }
    return { type: 'versions', seen, siblings };
  }
  if (kind !== 2) throw reader.invalid(field, 'a kind of record 1..2', kind);
  const count = readCount(reader, 'count');
  const id = readId(reader, 'id');
  const { incarnation, boot, number } = readNested(reader, 'stamp', readTicket);
  const stamp = { count, id, incarnation, boot, number };
  return { type: 'register', stamp, value: readValue(reader, 'value') };
}

export function writeRing(writer: ByteWriter, ring: RingPlan): void {
  const { version, follows, members } = ring;
  writeVarint(writer, version);
  writeU64(writer, follows);
  writeList(writer, members, (inner, { id, zone, weight = 1, address, url }) => {
    writeId(inner, id);
    writeNullable(inner, zone ?? null, writeKey);
    writeF64(inner, weight);
    writeNullable(inner, address ?? null, writeKey);
    writeNullable(inner, url ?? null, writeKey);
  });
  writeU64(writer, markOf(ring));
}

export function readRing(reader: ByteReader): RingPlan {
  const version = readVarint(reader, 'version');
  if (version === 0 || version > MAX_VERSION) throw reader.invalid('version', `1..${MAX_VERSION}`, version);
  const follows = readU64(reader, 'follows');
  const members = readList(reader, 'members', { maxCount: MAX_NODES, minItemBytes: 13 }, readMember);
  if (members.length === 0) throw reader.invalid('members', 'a node or more', 0);
  for (const [i, { id, zone }] of members.entries()) {
    if (i > 0 && members[i - 1]!.id >= id) throw reader.invalid('members', 'ids that rise', id);
    if ((zone === undefined) !== (members[0]!.zone === undefined))
      throw reader.invalid('members', 'all with a zone, or none', id);
  }
  // A ring that was read wrongly would be another one, and stop the change.
  const ring = { version, follows, members };
  const mark = readU64(reader, 'mark');
  if (mark !== markOf(ring)) throw reader.invalid('mark', `${markOf(ring)}, as the ring says`, `${mark}`);
  return ring;
}

function readMember(reader: ByteReader): QuorumMember {
  const id = readId(reader, 'id');
  const zone = readNullable(reader, 'zone', readKey);
  const weight = readF64(reader, 'weight');
  if (!(weight > 0 && weight <= MAX_WEIGHT)) throw reader.invalid('weight', `above 0, at most ${MAX_WEIGHT}`, weight);
  const address = readNullable(reader, 'address', readKey);
  const url = readNullable(reader, 'url', readKey);
  return {
    id,
    ...(zone !== null && { zone }),
    ...(weight !== 1 && { weight }),
    ...(address !== null && { address }),
    ...(url !== null && { url }),
  };
}

export const writeIds: Write<readonly string[]> = (writer, ids) => writeList(writer, ids, writeId);

export const readIds = (reader: ByteReader, field: string): readonly string[] =>
  readList(reader, field, { maxCount: 2 * MAX_NODES, minItemBytes: 2 }, readId);

const writeDot: Write<Dot> = (writer, { by, count }) => {
  writeString(writer, by, MAX_NAME_BYTES);
  writeVarint(writer, count);
};

const readDot: Read<Dot> = (reader) => {
  const by = readString(reader, 'by', MAX_NAME_BYTES);
  if (!isName(by)) throw reader.invalid('by', 'a name in versions', by);
  const count = readVarint(reader, 'count');
  if (count === 0) throw reader.invalid('count', '1..2^53-1', 0);
  return { by, count };
};

/** As `versionName` makes it: three numbers with points between them, `@` and an id. Each record has many, so no expression looks at it. */
function isName(text: string): boolean {
  let i = 0;
  for (const end of ['.', '.', '@']) {
    const start = i;
    while (isDigit(text.charCodeAt(i))) i++;
    if (i === start || text[i++] !== end) return false;
  }
  return i < text.length;
}

const isDigit = (code: number): boolean => code >= 48 && code <= 57;

const readSibling: Read<Sibling> = (reader, field) => ({
  ...readDot(reader, field),
  value: readValue(reader, 'value'),
});
