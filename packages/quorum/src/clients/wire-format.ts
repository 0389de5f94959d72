/**
 * Requests and answers of clients, in version 1 of their bytes. They travel as commands and answers of `@dsys/core/clients`.
 *
 *     request   1 │ kind │ rule │ key │ …              rule: 0 whole values │ 1 counter │ 2 set │ 3 map
 *                  1 read    R, or 0
 *                  2 write   W, or 0 │ whether stand-ins count │ value or change? │ context?
 *     question  1 │ 3                                for the nodes of the store
 *     answer    1 │ highest version that the node reads │ outcome │ where found: how many values │ each │ context
 *               1 │ 5 nodes │ how many │ id and URL? of each
 *
 * `?` is `00`, or `01` and the bytes with their length.
 *
 * A client asks each node in version 1 until that has said that it reads a newer one, and a node answers in the version in which it was asked.
 */
import {
  ByteReader,
  type ByteWriter,
  readBool,
  readBytes,
  readList,
  readNullable,
  readString,
  readU8,
  writeBool,
  writeBytes,
  writeList,
  writeNullable,
  writers,
  writeString,
  writeU8,
} from '@dsys/codec';
import { readKey, writeKey } from '../codec/fields.js';
import { MAX_KEY_BYTES, MAX_NODES, MAX_SIBLINGS, MAX_VALUE_BYTES, VERSION } from '../codec/limits.js';
import type { CrdtType } from '../prefix-config.js';

/** A client's request to one node. `count` is R or W, and 0 leaves it to the node. */
export type StoreRequest = {
  /** The version of its bytes. Default: 1. */
  readonly version?: number;
  readonly key: string;
  /** Null for keys whose values don't merge by themselves. */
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

/** The store's nodes, and where clients reach them, as far as one of them was told. */
export type StoreNodes = readonly { readonly id: string; readonly url: string | null }[];

export type StoreAnswer =
  | { readonly outcome: 'found'; readonly values: readonly Uint8Array[]; readonly context: Uint8Array }
  | { readonly outcome: 'stored' | 'unavailable' | 'too-many-siblings' };

/** The version of an answer's bytes, and the highest one that its node reads. */
export interface AnswerHead {
  readonly version: number;
  readonly reads: number;
}

/** The requests and answers that a release reads and writes: all versions up to its highest. */
export interface ClientWords {
  readonly highest: number;
  encodeRequest(request: StoreRequest): Uint8Array;
  decodeRequest(bytes: Uint8Array): StoreRequest;
  encodeAnswer(answer: StoreAnswer, head: AnswerHead): Uint8Array;
  decodeAnswer(bytes: Uint8Array): { readonly answer: StoreAnswer; readonly reads: number };
}

const RULES = [null, 'counter', 'set', 'map'] as const;
const OUTCOMES = ['found', 'stored', 'unavailable', 'too-many-siblings'] as const;

const NODES = 3;

const writerFor = /* @__PURE__ */ writers();
const writeValue = (writer: ByteWriter, value: Uint8Array): void => writeBytes(writer, value, MAX_VALUE_BYTES);
const readValue = (reader: ByteReader, field: string): Uint8Array => readBytes(reader, field, MAX_VALUE_BYTES);

export function encodeRequest(request: StoreRequest): Uint8Array {
  const writer = writerFor(0);
  writeU8(writer, VERSION);
  writeU8(writer, request.type === 'read' ? 1 : 2);
  writeU8(writer, RULES.indexOf(request.rule));
  writeString(writer, request.key, MAX_KEY_BYTES);
  writeU8(writer, request.count);
  if (request.type === 'write') {
    writeBool(writer, request.standIns);
    writeNullable(writer, request.value, writeValue);
    writeNullable(writer, request.context, writeValue);
  }
  return writer.finish();
}

/** Throws `DecodeError` for all that `encodeRequest` doesn't give. */
export function decodeRequest(bytes: Uint8Array): StoreRequest {
  const reader = open(bytes);
  const kind = readU8(reader, 'kind');
  const place = readU8(reader, 'rule');
  const rule = RULES[place];
  if (rule === undefined) throw reader.invalid('rule', `0..${RULES.length - 1}`, place);
  const head = { rule, key: readString(reader, 'key', MAX_KEY_BYTES), count: readU8(reader, 'count') };
  if (kind !== 1 && kind !== 2) throw reader.invalid('kind', '1..2', kind);
  const request: StoreRequest =
    kind === 1
      ? { type: 'read', ...head }
      : {
          type: 'write',
          ...head,
          standIns: readBool(reader, 'standIns'),
          value: readNullable(reader, 'value', readValue),
          context: readNullable(reader, 'context', readValue),
        };
  reader.end();
  return request;
}

export function encodeAnswer(answer: StoreAnswer, { reads }: Pick<AnswerHead, 'reads'>): Uint8Array {
  const writer = writerFor(0);
  writeU8(writer, VERSION);
  writeU8(writer, reads);
  writeU8(writer, OUTCOMES.indexOf(answer.outcome) + 1);
  if (answer.outcome === 'found') {
    writeList(writer, answer.values, writeValue);
    writeValue(writer, answer.context);
  }
  return writer.finish();
}

/** Throws `DecodeError` for all that `encodeAnswer` doesn't give. */
export function decodeAnswer(bytes: Uint8Array): { readonly answer: StoreAnswer; readonly reads: number } {
  const reader = open(bytes);
  const reads = readU8(reader, 'reads');
  if (reads < VERSION) throw reader.invalid('reads', `${VERSION} or more`, reads);
  const place = readU8(reader, 'outcome');
  const outcome = OUTCOMES[place - 1];
  if (outcome === undefined) throw reader.invalid('outcome', `1..${OUTCOMES.length}`, place);
  const answer: StoreAnswer =
    outcome === 'found'
      ? {
          outcome,
          values: readList(reader, 'values', { maxCount: MAX_SIBLINGS, minItemBytes: 1 }, readValue),
          context: readValue(reader, 'context'),
        }
      : { outcome };
  reader.end();
  return { answer, reads };
}

/** The words of this release. */
export const WORDS: ClientWords = { highest: VERSION, encodeRequest, decodeRequest, encodeAnswer, decodeAnswer };

export const NODES_QUESTION: Uint8Array = Uint8Array.of(VERSION, NODES);

export const isNodesQuestion = (bytes: Uint8Array): boolean =>
  bytes.length === 2 && bytes[0] === VERSION && bytes[1] === NODES;

export function encodeNodes(nodes: StoreNodes): Uint8Array {
  const writer = writerFor(0);
  writeU8(writer, VERSION);
  writeU8(writer, OUTCOMES.length + 1);
  writeList(writer, nodes, (inner, { id, url }) => {
    writeString(inner, id, MAX_KEY_BYTES);
    writeNullable(inner, url, writeKey);
  });
  return writer.finish();
}

/** Throws `DecodeError` for all that `encodeNodes` doesn't give. */
export function decodeNodes(bytes: Uint8Array): StoreNodes {
  const reader = open(bytes);
  const outcome = readU8(reader, 'outcome');
  if (outcome !== OUTCOMES.length + 1) throw reader.invalid('outcome', `${OUTCOMES.length + 1}`, outcome);
  const nodes = readList(reader, 'nodes', { maxCount: MAX_NODES, minItemBytes: 2 }, (inner) => ({
    id: readString(inner, 'id', MAX_KEY_BYTES),
    url: readNullable(inner, 'url', readKey),
  }));
  reader.end();
  return nodes;
}

function open(bytes: Uint8Array): ByteReader {
  const reader = new ByteReader(bytes);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');
  return reader;
}
