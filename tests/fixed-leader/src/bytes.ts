/** Encoding of messages and records: version 1 │ kind (index in the table) │ fields in order. */
import * as c from '@dsys/codec';
import { readIdentity, writeIdentity } from '@dsys/core';
import type { LogRecord, Message } from './types.ts';

type Field = readonly [write: (writer: c.ByteWriter, value: never) => void, read: c.Read<unknown>];
type Fields = Readonly<Record<string, Field>>;

const VERSION = 1;

const number: Field = [c.writeVarint, c.readVarint];
const text: Field = [(to, value) => c.writeString(to, value, 100), (from, name) => c.readString(from, name, 100)];
const bytes: Field = [c.writeBytes, (from, name) => c.readBytesCopy(from, name, 16 << 20)];
const group = (fields: Fields): Field => [
  (to, value) => {
    for (const [name, [write]] of Object.entries(fields)) write(to, value[name]);
  },
  (from) => Object.fromEntries(Object.entries(fields).map(([name, [, read]]) => [name, read(from, name)])),
];

const entry = group({ index: number, timeMs: number, bytes });
const snapshot = group({ name: text, index: number, term: number, timeMs: number, bytes: number, checksum: text });
const entries: Field = [
  (to, items) => c.writeList(to, items, entry[0]),
  (from, name) => c.readList(from, name, { maxCount: 65_536, minItemBytes: 3 }, entry[1]),
];
const snapshotOrNull: Field = [
  (to, value) => c.writeNullable(to, value, snapshot[0]),
  (from, name) => c.readNullable(from, name, snapshot[1]),
];
const MESSAGES = {
  append: { decidedIndex: number, entries },
  chunk: { snapshot, offset: number, bytes },
  stored: { index: number, snapshotIndex: number, offset: number },
};
const RECORDS = {
  base: { identity: [writeIdentity, readIdentity], snapshot: snapshotOrNull },
  entry: { entry },
} as const;

function encode(table: Readonly<Record<string, Fields>>, value: { readonly type: string }): Uint8Array {
  const writer = new c.ByteWriter();
  c.writeU8(writer, VERSION);
  c.writeU8(writer, Object.keys(table).indexOf(value.type));
  group(table[value.type]!)[0](writer, value as never);
  return writer.finish();
}

function decode(table: Readonly<Record<string, Fields>>, encoded: Uint8Array): object {
  const reader = new c.ByteReader(encoded);
  const version = c.readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');
  const kind = c.readU8(reader, 'kind');
  const [type, fields] = Object.entries(table)[kind] ?? [];
  if (fields === undefined) throw reader.invalid('kind', `below ${Object.keys(table).length}`, kind);
  const value = { type, ...(group(fields)[1](reader, '') as object) };
  reader.end();
  return value;
}

export const encodeMessage = (message: Message): Uint8Array => encode(MESSAGES, message);
export const decodeMessage = (encoded: Uint8Array): Message => decode(MESSAGES, encoded) as Message;
export const encodeRecord = (record: LogRecord): Uint8Array => encode(RECORDS, record);
export const decodeRecord = (encoded: Uint8Array): LogRecord => decode(RECORDS, encoded) as LogRecord;
