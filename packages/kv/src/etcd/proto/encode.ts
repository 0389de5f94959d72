/**
 * Writes the protobuf wire format (https://protobuf.dev/programming-guides/encoding/). A first pass measures the message,
 * so that the second one writes into a buffer of the exact size.
 */
import { Buffer } from 'node:buffer';
import {
  type Field,
  type Fields,
  isOmitted,
  type MessageInit,
  type MessageName,
  type Schema,
  schemaOf,
} from './schema.ts';

/** Encodes a message, after `offset` bytes that the caller must fill. Fields with default values are left out. */
export function encode<N extends MessageName>(name: N, message: MessageInit<N>, offset = 0): Buffer {
  const schema = schemaOf(name);
  const sizes: number[] = [];
  const bytes = Buffer.allocUnsafe(offset + measure(schema, message, sizes));
  new Encoder(bytes, offset, sizes).message(schema, message);
  return bytes;
}

/** Returns the size of the encoded message, in bytes. */
export const sizeOf = <N extends MessageName>(name: N, message: MessageInit<N>): number =>
  measure(schemaOf(name), message, undefined);

/** The size at which a large message is cut into slices. */
export const SLICE_BYTES: number = 128 * 1024;

/** Encodes a large message lazily, in slices whose concatenation is the result of {@link encode}. */
export const encodeInSlices = <N extends MessageName>(name: N, message: MessageInit<N>): Generator<Uint8Array> =>
  slicesOf(schemaOf(name), message);

function* slicesOf(schema: Schema, message: Fields): Generator<Uint8Array> {
  for (const field of schema.fields) {
    const value = message[field.name];
    if (isOmitted(field, value)) continue;

    let items: unknown[] = [];
    let bytes = 0;
    for (const item of field.isRepeated ? (value as unknown[]) : [value]) {
      const size = measureField(field, item, undefined);
      if (bytes > 0 && bytes + size > SLICE_BYTES) {
        yield encodeItems(field, items);
        [items, bytes] = [[], 0];
      }

      if (size <= SLICE_BYTES || field.kind === 'string') {
        items.push(item);
        bytes += size;
      } else if (field.kind === 'bytes') {
        const { length } = item as Uint8Array;
        yield encodeLength(field, length);
        for (let at = 0; at < length; at += SLICE_BYTES) yield (item as Uint8Array).subarray(at, at + SLICE_BYTES);
      } else {
        yield encodeLength(field, measure(field.schema!, item as Fields, undefined));
        yield* slicesOf(field.schema!, item as Fields);
      }
    }

    if (bytes > 0) yield encodeItems(field, items);
  }
}

function encodeItems(field: Field, items: readonly unknown[]): Buffer {
  const sizes: number[] = [];
  const bytes = Buffer.allocUnsafe(items.reduce((sum: number, item) => sum + measureField(field, item, sizes), 0));
  const encoder = new Encoder(bytes, 0, sizes);
  for (const item of items) encoder.field(field, item);
  return bytes;
}

/** A tag and a length have the same encoding as a tag and an integer. */
const encodeLength = (field: Field, length: number): Buffer => encodeItems({ ...field, kind: 'int64' }, [length]);

/** Appends the size of every nested message to `sizes`, in the order in which they are written. */
function measure(schema: Schema, message: Fields, sizes: number[] | undefined): number {
  let size = 0;
  for (const field of schema.fields) {
    const value = message[field.name];
    if (isOmitted(field, value)) continue;
    if (field.isRepeated) {
      for (const item of value as unknown[]) size += measureField(field, item, sizes);
    } else {
      size += measureField(field, value, sizes);
    }
  }
  return size;
}

function measureField(field: Field, value: unknown, sizes: number[] | undefined): number {
  const tagSize = field.tag < 0x80 ? 1 : 2;
  let length: number;
  if (field.kind === 'message') {
    const slot = sizes === undefined ? 0 : sizes.push(0) - 1;
    length = measure(field.schema!, value as Fields, sizes);
    if (sizes !== undefined) sizes[slot] = length;
  } else if (field.kind === 'bytes') {
    length = (value as Uint8Array).length;
  } else if (field.kind === 'string') {
    length = Buffer.byteLength(value as string);
  } else {
    const low = split(value as Integer);
    return tagSize + varintSize(low, high);
  }
  return tagSize + varintSize(length, 0) + length;
}

const varintSize = (low: number, upper: number): number =>
  Math.ceil((upper === 0 ? 32 - Math.clz32(low | 1) : 64 - Math.clz32(upper)) / 7);

type Integer = number | bigint | boolean;
const scratch = /* @__PURE__ */ new DataView(/* @__PURE__ */ new ArrayBuffer(8));
let high = 0;

/** Returns the lower half of a 64-bit two's complement, and leaves the upper half in `high`. It allocates nothing. */
function split(value: Integer): number {
  if (typeof value === 'bigint') {
    scratch.setBigUint64(0, value);
    high = scratch.getInt32(0);
    return scratch.getInt32(4);
  }
  const number = Number(value);
  high = Math.floor(number / 2 ** 32) | 0;
  return number | 0;
}

class Encoder {
  private readonly bytes: Buffer;
  private readonly sizes: readonly number[];
  private at: number;
  private nextSize = 0;

  constructor(bytes: Buffer, at: number, sizes: readonly number[]) {
    this.bytes = bytes;
    this.at = at;
    this.sizes = sizes;
  }

  message(schema: Schema, message: Fields): void {
    for (const field of schema.fields) {
      const value = message[field.name];
      if (isOmitted(field, value)) continue;
      if (field.isRepeated) {
        for (const item of value as unknown[]) this.field(field, item);
      } else {
        this.field(field, value);
      }
    }
  }

  field(field: Field, value: unknown): void {
    this.varint(field.tag, 0);
    if (field.kind === 'message') {
      this.varint(this.sizes[this.nextSize++]!, 0);
      this.message(field.schema!, value as Fields);
    } else if (field.kind === 'bytes' || field.kind === 'string') {
      const bytes = typeof value === 'string' ? Buffer.from(value) : (value as Uint8Array);
      this.varint(bytes.length, 0);
      this.bytes.set(bytes, this.at);
      this.at += bytes.length;
    } else {
      const low = split(value as Integer);
      this.varint(low, high);
    }
  }

  private varint(low: number, upper: number): void {
    while (upper !== 0 || low >>> 7 !== 0) {
      this.bytes[this.at++] = (low & 0x7f) | 0x80;
      low = (low >>> 7) | (upper << 25);
      upper >>>= 7;
    }
    this.bytes[this.at++] = low;
  }
}
