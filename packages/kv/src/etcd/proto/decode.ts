/** Reads the protobuf wire format (https://protobuf.dev/programming-guides/encoding/). */
import {
  type Field,
  type Fields,
  LENGTH_DELIMITED,
  MAX_DEPTH,
  type Message,
  type MessageName,
  NO_ITEMS,
  ProtoError,
  type Schema,
  saturate,
  schemaOf,
  VARINT,
} from './schema.ts';

const FIXED64 = 1;
const FIXED32 = 5;
const utf8 = /* @__PURE__ */ new TextDecoder('utf-8', { ignoreBOM: true });

/**
 * Decodes a message and skips unknown fields. Its `bytes` fields are views of the input.
 *
 * @param maxItems - Maximum total number of items in repeated fields. Two bytes can encode an item that takes a hundred
 * in memory, so the size of the input alone is a poor bound.
 * @throws ProtoError if the bytes are malformed, or the message is nested too deeply or has too many items.
 */
export function decode<N extends MessageName>(
  name: N,
  bytes: Uint8Array,
  maxItems: number = Number.POSITIVE_INFINITY,
): Message<N> {
  return new Decoder(bytes, maxItems).message(schemaOf(name), bytes.length, 0, undefined) as Message<N>;
}

class Decoder {
  private readonly bytes: Uint8Array;
  private itemsLeft: number;
  private at = 0;
  /** The upper 32 bits of the last varint. */
  private high = 0;

  constructor(bytes: Uint8Array, maxItems: number) {
    this.bytes = bytes;
    this.itemsLeft = maxItems;
  }

  /** A message field that occurs twice is merged, so `earlier` is its first occurrence. */
  message(schema: Schema, end: number, depth: number, earlier: Fields | undefined): Fields {
    if (depth > MAX_DEPTH) throw new ProtoError('too-complex', `Messages are nested more than ${MAX_DEPTH} deep.`);

    const message = earlier ?? { ...schema.defaults };
    while (this.at < end) {
      const tag = this.varint(end);
      if (tag < 8 || this.high !== 0) throw this.malformed('an invalid field number');

      const field = schema.byNumber[tag >>> 3];
      if (field === undefined) {
        this.skip(tag & 7, end);
      } else if (field.isRepeated && field.kind === 'enum' && (tag & 7) === LENGTH_DELIMITED) {
        const packedEnd = this.endOfValue(end);
        while (this.at < packedEnd) this.append(message, field, this.varint(packedEnd) | 0);
      } else if (tag !== field.tag) {
        throw this.malformed(`wire type ${tag & 7} for ${schema.name}.${field.name}`);
      } else if (field.isRepeated) {
        this.append(message, field, this.value(field, end, depth, undefined));
      } else {
        const value = this.value(field, end, depth, field.kind === 'message' ? message[field.name] : undefined);
        if (field.isOneof) for (const other of schema.fields) if (other.isOneof) message[other.name] = undefined;
        message[field.name] = value;
      }
    }

    return message;
  }

  private append(message: Fields, { name }: Field, item: unknown): void {
    if (--this.itemsLeft < 0) throw new ProtoError('too-complex', `The message has too many items, in ${name}.`);
    if (message[name] === NO_ITEMS) {
      message[name] = [item];
    } else {
      (message[name] as unknown[]).push(item);
    }
  }

  private value(field: Field, end: number, depth: number, earlier: unknown): unknown {
    switch (field.kind) {
      case 'bytes':
        return this.view(end);
      case 'message':
        return this.message(field.schema!, this.endOfValue(end), depth + 1, earlier as Fields | undefined);
      case 'int64': {
        const low = this.varint(end);
        return this.high === 0 ? low : saturate(this.high * 2 ** 32 + low);
      }
      case 'bool':
        return (this.varint(end) | this.high) !== 0;
      case 'enum':
        return this.varint(end) | 0;
      case 'uint32':
        return this.varint(end);
      case 'string':
        return utf8.decode(this.view(end));
      case 'id':
      case 'uid': {
        const low = this.varint(end);
        return (BigInt(field.kind === 'id' ? this.high : this.high >>> 0) << 32n) | BigInt(low);
      }
    }
  }

  /** Returns the lower 32 bits, and leaves the others in `high`. */
  private varint(end: number): number {
    let low = 0;
    let high = 0;
    for (let shift = 0; shift < 70 && this.at < end; shift += 7) {
      const byte = this.bytes[this.at++]!;
      if (shift < 32) low |= (byte & 0x7f) << shift;
      if (shift >= 28) high |= shift === 28 ? (byte & 0x7f) >> 4 : (byte & 0x7f) << (shift - 32);
      if (byte < 0x80) {
        this.high = high;
        return low >>> 0;
      }
    }
    throw this.malformed('a truncated or overlong varint');
  }

  private endOfValue(end: number): number {
    const length = this.varint(end);
    if (this.high !== 0 || length > end - this.at) throw this.malformed('a length that exceeds the message');
    return this.at + length;
  }

  private view(end: number): Uint8Array {
    const valueEnd = this.endOfValue(end);
    const view = new Uint8Array(this.bytes.buffer, this.bytes.byteOffset + this.at, valueEnd - this.at);
    this.at = valueEnd;
    return view;
  }

  private skip(wireType: number, end: number): void {
    if (wireType === VARINT) {
      this.varint(end);
    } else if (wireType === LENGTH_DELIMITED) {
      this.at = this.endOfValue(end);
    } else if (wireType === FIXED64) {
      this.at += 8;
    } else if (wireType === FIXED32) {
      this.at += 4;
    } else {
      throw this.malformed(`the unsupported wire type ${wireType}`);
    }
    if (this.at > end) throw this.malformed('a truncated field');
  }

  private malformed(problem: string): ProtoError {
    return new ProtoError('malformed', `The protobuf message has ${problem}, at byte ${this.at}.`);
  }
}
