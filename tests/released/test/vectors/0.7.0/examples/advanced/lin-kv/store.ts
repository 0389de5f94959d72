/**
 * The key-value state machine, which maps strings to bytes. Requests from TCP clients are deduplicated by sessions.
 * Maelstrom clients have no sessions, so their requests carry a name, and a duplicate receives the original result.
 *
 *     1 │ name │ key │ value              put      name: empty where a session answers for it
 *     2 │ name │ key │ from? │ to │ create   cas
 */
import {
  ByteReader,
  ByteWriter,
  readBool,
  readBytes,
  readNullable,
  readString,
  readU8,
  readVarint,
  writeBool,
  writeBytes,
  writeNullable,
  writeString,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import type { Entry, StateMachine } from '@dsys/core';

/** Size limits in bytes. Keys are measured as UTF-8. */
export const MAX_KEY_BYTES = 1024;
export const MAX_VALUE_BYTES = 256 * 1024;

/** A write operation. */
export type Operation =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | {
      readonly type: 'cas';
      readonly key: string;
      /** The expected value, or `null` if the key must not exist. */
      readonly from: Uint8Array | null;
      readonly to: Uint8Array;
      /** Whether a missing key also matches. */
      readonly create?: boolean;
    };

/** The result of an operation. `missing` (no such key) and `other` (different value) occur only for `cas`. */
export type Result = 'done' | 'missing' | 'other';

const RESULTS: readonly Result[] = ['done', 'missing', 'other'];
const RESULT_BYTES = RESULTS.map((_, i) => Uint8Array.of(i));

/** Number of request names retained for deduplication. An older duplicate is treated as a new request. */
const REMEMBERED = 100_000;

export class Store implements StateMachine {
  /**
   * Values as Latin-1 strings. A view would retain the buffer shared with other entries, and copying to a `Uint8Array`
   * takes about 1 µs, compared with 0.1 µs for a string.
   */
  private values = new Map<string, string>();
  private answers = new Map<string, Result>();

  get(key: string): Uint8Array | null {
    const value = this.values.get(key);
    return value === undefined ? null : Buffer.from(value, 'latin1');
  }

  apply(entries: readonly Entry[]): Uint8Array[] {
    return entries.map(({ bytes }) => {
      const { name, operation } = decodeOperation(bytes);
      return encodeResult(name === '' ? this.perform(operation) : this.once(name, operation));
    });
  }

  async *snapshot(): AsyncGenerator<Uint8Array> {
    const values = new Part(this.values, (writer, value) => writeBytes(writer, Buffer.from(value, 'latin1')));
    const answers = new Part(this.answers, (writer, result) => writeU8(writer, RESULTS.indexOf(result)));
    const writer = new ByteWriter({ chunkBytes: 2 * CHUNK_BYTES });
    for (const part of [values, answers]) {
      writeVarint(writer, part.size);
      while (part.writeSome(writer)) yield writer.finish();
    }
    yield writer.finish();
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    // The chunks are not those that `snapshot` yielded, and can end inside a record.
    const pieces: Uint8Array[] = [];
    for await (const chunk of chunks) pieces.push(chunk);
    const reader = new ByteReader(Buffer.concat(pieces));
    const values = new Map<string, string>();
    for (let left = readVarint(reader, 'values'); left > 0; left--)
      values.set(readString(reader, 'key', MAX_KEY_BYTES), latin1(readValue(reader, 'value')));
    const answers = new Map<string, Result>();
    for (let left = readVarint(reader, 'answers'); left > 0; left--)
      answers.set(readString(reader, 'name', MAX_NAME_BYTES), RESULTS[readU8(reader, 'result')]!);
    reader.end();
    this.values = values;
    this.answers = answers;
  }

  private once(name: string, operation: Operation): Result {
    const before = this.answers.get(name);
    if (before !== undefined) return before;
    const result = this.perform(operation);
    this.answers.set(name, result);
    // Maps preserve insertion order, so all nodes evict the same name.
    if (this.answers.size > REMEMBERED) this.answers.delete(this.answers.keys().next().value!);
    return result;
  }

  private perform(operation: Operation): Result {
    const { key } = operation;
    // Skip the lookup for a put: in a large map it costs as much as the rest of the operation.
    const result = operation.type === 'put' ? 'done' : resultOf(operation, this.values.get(key));
    if (result === 'done') this.values.set(key, latin1(newValueOf(operation)));
    return result;
  }
}

/** A point-in-time copy of a map that is being written to a snapshot. */
class Part<V> {
  readonly size: number;
  private readonly keys: readonly string[];
  private readonly values: readonly V[];
  private readonly write: (writer: ByteWriter, value: V) => void;
  private next = 0;

  constructor(map: ReadonlyMap<string, V>, write: (writer: ByteWriter, value: V) => void) {
    this.size = map.size;
    this.keys = [...map.keys()];
    this.values = [...map.values()];
    this.write = write;
  }

  /** Writes until a chunk is full. Returns whether it is. */
  writeSome(writer: ByteWriter): boolean {
    for (; this.next < this.size && writer.length < CHUNK_BYTES; this.next++) {
      writeString(writer, this.keys[this.next]!);
      this.write(writer, this.values[this.next]!);
    }
    return writer.length >= CHUNK_BYTES;
  }
}

/**
 * Returns the result of an operation on a key with the given Latin-1 value. After `done`, the key holds
 * `newValueOf(operation)`.
 */
export function resultOf(operation: Operation, held: string | undefined): Result {
  if (operation.type === 'put') return 'done';
  const { from, create } = operation;
  if (held === undefined) return from === null || create ? 'done' : 'missing';
  return from !== null && latin1(from) === held ? 'done' : 'other';
}

export const newValueOf = (operation: Operation): Uint8Array =>
  operation.type === 'put' ? operation.value : operation.to;

export const latin1 = ({ buffer, byteOffset, length }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, length).toString('latin1');

const CHUNK_BYTES = 64 * 1024;
const MAX_NAME_BYTES = 255;

const shared = new ByteWriter();

/** The bytes to propose. Throws `EncodeError` for a key or value that is too large. */
export function encodeOperation(operation: Operation, name = ''): Uint8Array {
  const writer = shared;
  writer.reset();
  writeU8(writer, operation.type === 'put' ? 1 : 2);
  writeString(writer, name, MAX_NAME_BYTES);
  writeString(writer, operation.key, MAX_KEY_BYTES);
  if (operation.type === 'put') writeBytes(writer, operation.value, MAX_VALUE_BYTES);
  else {
    writeNullable(writer, operation.from, writeValue);
    writeValue(writer, operation.to);
    writeBool(writer, operation.create ?? false);
  }
  return writer.finish();
}

/** Throws `DecodeError` for malformed bytes. */
export function decodeOperation(bytes: Uint8Array): { readonly name: string; readonly operation: Operation } {
  const reader = new ByteReader(bytes);
  const kind = readU8(reader, 'kind');
  if (kind !== 1 && kind !== 2) throw reader.invalid('kind', '1 or 2', kind);
  const name = readString(reader, 'name', MAX_NAME_BYTES);
  const key = readString(reader, 'key', MAX_KEY_BYTES);
  const operation: Operation =
    kind === 1
      ? { type: 'put', key, value: readValue(reader, 'value') }
      : {
          type: 'cas',
          key,
          from: readNullable(reader, 'from', readValue),
          to: readValue(reader, 'to'),
          create: readBool(reader, 'create'),
        };
  reader.end();
  return { name, operation };
}

/** Encodes the result of an operation. */
export const encodeResult = (result: Result): Uint8Array => RESULT_BYTES[RESULTS.indexOf(result)]!;
export const decodeResult = (bytes: Uint8Array): Result => RESULTS[bytes[0]!]!;

const writeValue = (writer: ByteWriter, value: Uint8Array): void => writeBytes(writer, value, MAX_VALUE_BYTES);
const readValue = (reader: ByteReader, field: string): Uint8Array => readBytes(reader, field, MAX_VALUE_BYTES);
