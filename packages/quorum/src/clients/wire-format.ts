/**
 * Wire format of client requests and responses. They are carried as commands and results of `@dsys/core/clients`.
 *
 *     request   2 │ kind │ …
 *                  1 read    rule │ key │ R, or 0           rule: 0 not a CRDT │ 1 counter │ 2 set │ 3 map
 *                  2 write   rule │ key │ W, or 0 │ sloppy quorum flag │ value or CRDT update? │ context?
 *                  4 list    prefix │ after? │ limit
 *     members   1 │ 3                                       requests the member list
 *     response  2 │ highest version that the node reads │ outcome │ …
 *                  1 found   count │ values │ context
 *                  2 stored, 3 unavailable, 4 too many siblings, 5 unknown: reason?
 *                  6 listed  count │ keys │ next?
 *               1 │ 5 (member list) │ count │ for each: ID │ URL?
 *
 * `?` marks an optional field: `00`, or `01` followed by the value.
 *
 * The first byte is the format version. A node refuses a version that it cannot read, without any effect.
 */
import { ByteReader, type ByteWriter, readU8, writerPool, writeU8 } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { KEY } from '../codec/fields.ts';
import { MAX_KEY_BYTES, MAX_NODES, MAX_PAGE_KEYS, MAX_SIBLINGS, MAX_VALUE_BYTES, VERSION } from '../codec/limits.ts';
import type { CrdtType } from '../configuration/prefix-config.ts';
import type { FailureReason, LimitReason } from '../types.ts';

/** The version of requests and their responses. The member list is still in its first version. */
const CALL_VERSION = 2;

/** A client's request to one node. */
export type StoreRequest = KeyRequest | ListRequest;

/** A request for one page of keys. */
export interface ListRequest {
  readonly type: 'list';
  readonly prefix: string;
  readonly after: string | null;
  readonly limit: number;
}

/** A read or write. `count` is R or W, or 0 for the node's default. */
export type KeyRequest = {
  readonly key: string;
  /** The CRDT type, or null for other keys. */
  readonly rule: CrdtType | null;
  readonly count: number;
} & (
  | { readonly type: 'read' }
  | {
      readonly type: 'write';
      readonly standIns: boolean;
      readonly value: Uint8Array | null;
      readonly context: Uint8Array | null;
    }
);

/** The members, with their client URLs if known. */
export type StoreNodes = readonly { readonly id: string; readonly url: string | null }[];

/** A node's response to a client. */
export type StoreAnswer =
  | { readonly outcome: 'found'; readonly values: readonly Uint8Array[]; readonly context: Uint8Array }
  | { readonly outcome: 'listed'; readonly keys: readonly string[]; readonly next: string | null }
  | { readonly outcome: 'stored' | 'unavailable' | 'too-many-siblings' | 'unknown'; readonly reason?: Reason };

/** A node's explanation of an outcome. */
export type Reason = FailureReason | LimitReason | 'no-context';

const RULES = [null, 'counter', 'set', 'map'] as const;
/** The reasons in the order of their codes, which start at 1. Adding one needs a new version. */
const REASONS: Readonly<Record<Reason, true>> = {
  'no-context': true,
  'sibling-limit': true,
  'size-limit': true,
  'entry-limit': true,
  'counter-limit': true,
  'quota-exceeded': true,
  'node-full': true,
  'prefix-reserved': true,
  'upgrade-required': true,
};

const NODES = 3;
const NODES_ANSWER = 5;

const TEXT = f.string(MAX_KEY_BYTES);
const VALUE = f.ownedBytes(MAX_VALUE_BYTES);
const VALUES = f.list(VALUE, { maxCount: MAX_SIBLINGS, minItemBytes: 1 });
const OUTCOME = f.oneOf<StoreAnswer['outcome']>([
  'found',
  'stored',
  'unavailable',
  'too-many-siblings',
  'unknown',
  'listed',
]);
const REASON = f.nullable(f.oneOf(Object.keys(REASONS) as Reason[]));
const CURSOR = f.nullable(KEY);
const KEYS = f.list(KEY, { maxCount: MAX_PAGE_KEYS, minItemBytes: 2 });
const MEMBER = f.struct<StoreNodes[number]>({ id: TEXT, url: f.nullable(KEY) });
const MEMBERS = f.list(MEMBER, { maxCount: MAX_NODES, minItemBytes: 2 });
const PLACE = f.checked(f.u8, (place) => place < RULES.length, `0..${RULES.length - 1}`);

const HEAD: f.Fields<Pick<KeyRequest, 'rule' | 'key' | 'count'>, unknown> = {
  rule: {
    write: (writer, rule) => PLACE.write(writer, RULES.indexOf(rule)),
    read: (reader, field) => RULES[PLACE.read(reader, field)] ?? null,
  },
  key: TEXT,
  count: f.u8,
};

const REQUESTS = f.kinds<StoreRequest>('request', {
  read: { kind: 1, fields: HEAD },
  write: { kind: 2, fields: { ...HEAD, standIns: f.bool, value: f.nullable(VALUE), context: f.nullable(VALUE) } },
  list: { kind: 4, fields: { prefix: TEXT, after: CURSOR, limit: f.upTo(MAX_PAGE_KEYS) } },
});

const writerFor = /* @__PURE__ */ writerPool();

/** Encodes a request. */
export function encodeRequest(request: StoreRequest): Uint8Array {
  const writer = begin(CALL_VERSION);
  writeU8(writer, REQUESTS.kindOf(writer, request));
  REQUESTS.writeFields(writer, request);
  return writer.finish();
}

/** Decodes a request. Throws `DecodeError` for invalid bytes. */
export const decodeRequest = (bytes: Uint8Array): StoreRequest =>
  decode(bytes, CALL_VERSION, (reader) => REQUESTS.readFields(reader, readU8(reader, 'kind')));

/** Encodes a response. */
export function encodeAnswer(answer: StoreAnswer): Uint8Array {
  const writer = begin(CALL_VERSION);
  writeU8(writer, CALL_VERSION);
  OUTCOME.write(writer, answer.outcome);

  if (answer.outcome === 'found') {
    VALUES.write(writer, answer.values);
    VALUE.write(writer, answer.context);
  } else if (answer.outcome === 'listed') {
    KEYS.write(writer, answer.keys);
    CURSOR.write(writer, answer.next);
  } else {
    REASON.write(writer, answer.reason ?? null);
  }

  return writer.finish();
}

/** Decodes a response. Throws `DecodeError` for invalid bytes. */
export const decodeAnswer = (bytes: Uint8Array): StoreAnswer => decode(bytes, CALL_VERSION, readAnswer);

function readAnswer(reader: ByteReader): StoreAnswer {
  const reads = readU8(reader, 'reads');
  if (reads < CALL_VERSION) throw reader.invalid('reads', `${CALL_VERSION} or more`, reads);

  const outcome = OUTCOME.read(reader, 'outcome');
  if (outcome === 'found') {
    return { outcome, values: VALUES.read(reader, 'values'), context: VALUE.read(reader, 'context') };
  }
  if (outcome === 'listed') return { outcome, keys: KEYS.read(reader, 'keys'), next: CURSOR.read(reader, 'next') };
  const reason = REASON.read(reader, 'reason');
  return reason === null ? { outcome } : { outcome, reason };
}

/** The request for the member list. */
export const MEMBERS_REQUEST: Uint8Array = Uint8Array.of(VERSION, NODES);

/** Whether the bytes are the request for the member list. */
export const isMembersRequest = (bytes: Uint8Array): boolean =>
  bytes.length === 2 && bytes[0] === VERSION && bytes[1] === NODES;

/** Encodes the member list. */
export function encodeNodes(nodes: StoreNodes): Uint8Array {
  const writer = begin(VERSION);
  writeU8(writer, NODES_ANSWER);
  MEMBERS.write(writer, nodes);
  return writer.finish();
}

/** Decodes the member list. Throws `DecodeError` for invalid bytes. */
export const decodeNodes = (bytes: Uint8Array): StoreNodes =>
  decode(bytes, VERSION, (reader) => {
    f.readExpected(reader, 'outcome', f.u8, NODES_ANSWER);
    return MEMBERS.read(reader, 'nodes');
  });

function begin(version: number): ByteWriter {
  const writer = writerFor(0);
  f.writeFormatVersion(writer, version);
  return writer;
}

function decode<T>(bytes: Uint8Array, version: number, read: (reader: ByteReader) => T): T {
  const reader = new ByteReader(bytes);
  f.readExpected(reader, 'version', f.u8, version);
  const value = read(reader);
  reader.end();
  return value;
}
