/** The encoding of a request inside a command. An absent field is written as its default. */
import {
  type ByteReader,
  type ByteWriter,
  readF64,
  readList,
  readU8,
  readU64,
  writeF64,
  writeList,
  writeU8,
  writeU64,
} from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { NO_BYTES } from '../keys.ts';
import type { Comparison, KvRequest, PutRequest, RangeRequest, SortField } from '../model.ts';
import { MAX_LARGE_TXN_OPERATIONS, MAX_TXN_OPERATIONS } from './validation.ts';

/** The highest value of `maxRequestBytes`, and so the bound on a key and its value. A log record holds 4 MiB. */
export const MAX_REQUEST_BYTES: number = 3 * 2 ** 20;

/** A signed 64-bit integer. */
export const LEASE_ID: f.Plain<bigint> = {
  write: (writer, id) => writeU64(writer, BigInt.asUintN(64, id)),
  read: (reader, field) => BigInt.asIntN(64, readU64(reader, field)),
};

export const SORT_FIELDS: readonly SortField[] = ['key', 'version', 'createRevision', 'modRevision', 'value'];
export const COMPARED_FIELDS: readonly Comparison['field'][] = [
  'version',
  'createRevision',
  'modRevision',
  'value',
  'lease',
];
export const OPERATORS: readonly Comparison['operator'][] = ['=', '!=', '<', '>'];

const withDefault = <T>({ write, read }: f.Plain<T>, fallback: T): f.Plain<T | undefined> => ({
  write: (writer, value = fallback) => write(writer, value),
  read,
});

const BYTES = f.bytes(MAX_REQUEST_BYTES);
const END = withDefault(BYTES, NO_BYTES);
const FLAG = withDefault(f.bool, false);
const COUNT = withDefault(f.varint, 0);
/** Filters and comparisons may be negative. */
const NUMBER: f.Plain<number> = { write: writeF64, read: readF64 };
const BOUND = withDefault(NUMBER, 0);
const OPERANDS = { version: NUMBER, createRevision: NUMBER, modRevision: NUMBER, value: BYTES, lease: LEASE_ID };

const COMPARISON = f.struct<Omit<Comparison, 'operand'> & { readonly operand: unknown }>({
  key: BYTES,
  end: END,
  operator: f.oneOf(OPERATORS),
  field: f.oneOf(COMPARED_FIELDS),
  operand: { write: () => undefined, read: (reader, field, before) => OPERANDS[before.field].read(reader, field) },
});

function writeComparison(writer: ByteWriter, comparison: Comparison): void {
  COMPARISON.write(writer, comparison);
  OPERANDS[comparison.field].write(writer, comparison.operand as never);
}

const RANGE = f.struct<Omit<RangeRequest, 'type'>>({
  key: BYTES,
  end: END,
  revision: COUNT,
  limit: COUNT,
  sortBy: withDefault(f.oneOf(SORT_FIELDS), 'key'),
  descending: FLAG,
  keysOnly: FLAG,
  countOnly: FLAG,
  minModRevision: BOUND,
  maxModRevision: BOUND,
  minCreateRevision: BOUND,
  maxCreateRevision: BOUND,
});

const KIND = { range: 1, put: 2, delete: 3, txn: 4 } as const;
const PUT_FLAG = { hasLease: 1, previous: 2, keepValue: 4, keepLease: 8 } as const;

function writePut(writer: ByteWriter, { key, value, lease, previous, keepValue, keepLease }: PutRequest): void {
  const keepFlags = (keepValue ? PUT_FLAG.keepValue : 0) | (keepLease ? PUT_FLAG.keepLease : 0);
  writeU8(writer, (lease ? PUT_FLAG.hasLease : 0) | (previous ? PUT_FLAG.previous : 0) | keepFlags);
  BYTES.write(writer, key);
  BYTES.write(writer, value);
  if (lease) LEASE_ID.write(writer, lease);
}

function readPut(reader: ByteReader): PutRequest {
  const flags = readU8(reader, 'flags');
  return {
    type: 'put',
    key: BYTES.read(reader, 'key'),
    value: BYTES.read(reader, 'value'),
    lease: flags & PUT_FLAG.hasLease ? LEASE_ID.read(reader, 'lease') : 0n,
    previous: (flags & PUT_FLAG.previous) !== 0,
    keepValue: (flags & PUT_FLAG.keepValue) !== 0,
    keepLease: (flags & PUT_FLAG.keepLease) !== 0,
  };
}

function writeRequest(writer: ByteWriter, request: KvRequest): void {
  writeU8(writer, KIND[request.type]);
  switch (request.type) {
    case 'put':
      return writePut(writer, request);
    case 'range':
      return RANGE.write(writer, request);
    case 'delete':
      BYTES.write(writer, request.key);
      END.write(writer, request.end);
      return FLAG.write(writer, request.previous);
    case 'txn':
      writeList(writer, request.compare, writeComparison);
      writeList(writer, request.success, writeRequest);
      return writeList(writer, request.failure, writeRequest);
  }
}

function readRequest(reader: ByteReader, depth: number, maxCount: number): KvRequest {
  const kind = readU8(reader, 'kind');
  if (kind === KIND.put) return readPut(reader);
  if (kind === KIND.range) return { type: 'range', ...RANGE.read(reader, 'range') };

  if (kind === KIND.delete) {
    const [key, end] = [BYTES.read(reader, 'key'), END.read(reader, 'end')];
    return { type: 'delete', key, end, previous: FLAG.read(reader, 'previous') };
  }

  if (kind !== KIND.txn) throw reader.invalid('kind', 'a request kind in 1..4', kind);
  if (depth > MAX_TXN_OPERATIONS) throw reader.invalid('txn', `a depth of at most ${MAX_TXN_OPERATIONS}`, depth);

  const limits = { maxCount, minItemBytes: 3 };
  const branch = (field: string): KvRequest[] =>
    readList(reader, field, limits, () => readRequest(reader, depth + 1, maxCount));
  const compare = readList(reader, 'compare', limits, COMPARISON.read) as Comparison[];
  return { type: 'txn', compare, success: branch('success'), failure: branch('failure') };
}

export const REQUEST: f.Plain<KvRequest> = {
  write: writeRequest,
  read: (reader) => readRequest(reader, 0, MAX_TXN_OPERATIONS),
};

export const LARGE_TXN: f.Plain<KvRequest> = {
  write: writeRequest,
  read: (reader) => readRequest(reader, 0, MAX_LARGE_TXN_OPERATIONS),
};
