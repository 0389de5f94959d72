/**
 * The JSON form of the messages (https://protobuf.dev/programming-guides/json/), as etcd's gateway uses it: original
 * field names, 64-bit integers as strings, bytes in base64, enums by name, and no fields with default values.
 */
import { Buffer } from 'node:buffer';
import { SLICE_BYTES } from './encode.ts';
import {
  type Field,
  type Fields,
  isOmitted,
  MAX_DEPTH,
  type Message,
  type MessageInit,
  type MessageName,
  ProtoError,
  type Schema,
  saturate,
  schemaOf,
} from './schema.ts';

/**
 * Parses a message and skips unknown fields.
 *
 * @param maxItems - Maximum total number of items in repeated fields.
 * @throws ProtoError if the text is not such a message, or it is nested too deeply or has too many items.
 */
export function fromJson<N extends MessageName>(name: N, text: string, maxItems: number): Message<N> {
  return readMessage(schemaOf(name), parse(text), 0, { itemsLeft: maxItems }) as Message<N>;
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|[-\d][-+.\deE]*/g;

function parse(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text);
    if (!/[:,[]\s*-?\d{16}/.test(text)) return value;
    // A lease ID may be a bare number, which `JSON.parse` rounds. The text is valid here, so the scan is linear.
    return JSON.parse(text.replace(STRING_OR_NUMBER, (token) => (/^-?\d{16,}$/.test(token) ? `"${token}"` : token)));
  } catch (error) {
    throw new ProtoError('malformed', `The request is not valid JSON: ${(error as Error).message}`);
  }
}

interface Allowance {
  itemsLeft: number;
}

function readMessage(schema: Schema, json: unknown, depth: number, allowance: Allowance): Fields {
  if (depth > MAX_DEPTH) throw new ProtoError('too-complex', `Messages are nested more than ${MAX_DEPTH} deep.`);
  if (typeof json !== 'object' || json === null || Array.isArray(json)) throw mismatch(schema.name, 'an object', json);

  const message = { ...schema.defaults };
  for (const [name, value] of Object.entries(json)) {
    const field = schema.byName.get(name);
    if (field === undefined || value === null) continue;

    if (field.isOneof) for (const other of schema.fields) if (other.isOneof) message[other.name] = undefined;
    if (field.isRepeated) {
      if (!Array.isArray(value)) throw mismatch(name, 'an array', value);
      allowance.itemsLeft -= value.length;
      if (allowance.itemsLeft < 0) throw new ProtoError('too-complex', `The message has too many items, in ${name}.`);
      message[field.name] = value.map((item) => readValue(field, item, depth, allowance));
    } else {
      message[field.name] = readValue(field, value, depth, allowance);
    }
  }

  return message;
}

function readValue(field: Field, json: unknown, depth: number, allowance: Allowance): unknown {
  switch (field.kind) {
    case 'message':
      return readMessage(field.schema!, json, depth + 1, allowance);
    case 'bytes': {
      if (typeof json !== 'string' || !isBase64(json)) throw mismatch(field.name, 'a base64 string', json);
      const { buffer, byteOffset, length } = Buffer.from(json, 'base64');
      return new Uint8Array(buffer, byteOffset, length);
    }
    case 'string':
      if (typeof json !== 'string') throw mismatch(field.name, 'a string', json);
      return json;
    case 'bool':
      if (typeof json !== 'boolean') throw mismatch(field.name, 'true or false', json);
      return json;
    case 'enum':
      if (field.names!.includes(json as string)) return field.names!.indexOf(json as string);
      return Number(readInteger(field, json, 32, true));
    case 'uint32':
      return Number(readInteger(field, json, 32, false));
    case 'int64':
      return saturate(Number(readInteger(field, json, 64, true)));
    case 'id':
    case 'uid':
      return readInteger(field, json, 64, field.kind === 'id');
  }
}

/** Both alphabets are allowed, with or without padding. Line breaks are too, because `base64` writes them. */
function isBase64(text: string): boolean {
  const digits = text.replace(/[\r\n]/g, '').replace(/==?$/, '');
  return digits.length % 4 !== 1 && !/[^\w+/-]/.test(digits);
}

function readInteger({ name, names }: Field, json: unknown, bits: number, isSigned: boolean): bigint {
  if (Number.isSafeInteger(json) || (typeof json === 'string' && /^-?\d{1,20}$/.test(json))) {
    const value = BigInt(json as number | string);
    if (value === (isSigned ? BigInt.asIntN(bits, value) : BigInt.asUintN(bits, value))) return value;
  }
  throw mismatch(
    name,
    names ? `one of ${names.join(', ')}` : `${isSigned ? 'a' : 'an unsigned'} ${bits}-bit integer`,
    json,
  );
}

function mismatch(name: string, expected: string, json: unknown): ProtoError {
  const shown = Array.isArray(json)
    ? 'an array'
    : Object(json) === json
      ? 'an object'
      : JSON.stringify(json).slice(0, 40);
  return new ProtoError('malformed', `${name} must be ${expected}, got ${shown}`);
}

/** Writes a message lazily, in slices of bounded size, between two pieces of text. */
export function* toJsonSlices<N extends MessageName>(
  name: N,
  message: MessageInit<N>,
  before = '',
  after = '',
): Generator<string> {
  const output = { text: before };
  yield* writeMessage(schemaOf(name), message, output);
  yield output.text + after;
}

/** A multiple of 3, so that the parts of a value need no padding. */
const BASE64_PART_BYTES = 3 * 2 ** 15;

function* writeMessage(schema: Schema, message: Fields, output: { text: string }): Generator<string> {
  let separator = '';
  output.text += '{';
  for (const field of schema.fields) {
    const value = message[field.name];
    if (isOmitted(field, value)) continue;

    const items = field.isRepeated ? (value as unknown[]) : [value];
    if (items.length === 0) continue;

    output.text += `${separator}"${field.name}":${field.isRepeated ? '[' : ''}`;
    separator = ',';
    for (let i = 0; i < items.length; i++) {
      if (i > 0) output.text += ',';
      if (field.kind === 'message') {
        yield* writeMessage(field.schema!, items[i] as Fields, output);
      } else if (field.kind === 'bytes') {
        const { buffer, byteOffset, length } = items[i] as Uint8Array;
        output.text += '"';
        for (let at = 0; at < length; at += BASE64_PART_BYTES) {
          output.text += Buffer.from(buffer, byteOffset + at, Math.min(BASE64_PART_BYTES, length - at)).toString(
            'base64',
          );
          if (output.text.length < SLICE_BYTES) continue;
          yield output.text;
          output.text = '';
        }
        output.text += '"';
      } else {
        output.text += scalarText(field, items[i]);
      }
    }

    if (field.isRepeated) output.text += ']';
  }
  output.text += '}';
}

function scalarText({ kind, names }: Field, value: unknown): string {
  if (kind === 'int64' || kind === 'id' || kind === 'uid') return `"${value}"`;
  return JSON.stringify(names?.[value as number] ?? value);
}
