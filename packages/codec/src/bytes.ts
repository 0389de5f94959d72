/** Byte strings and text. Both are written as their length in bytes (a varint), then the bytes. */
import { wrongType } from './bad-option.ts';
import { checkBytes } from './byte-like.ts';
import { EncodeError } from './errors.ts';
import type { ByteReader } from './reader.ts';
import { atMost } from './reader.ts';
import { readVarint, writeVarint } from './varint.ts';
import { type ByteWriter, checkLength, notEncodable } from './writer.ts';

/**
 * Strings up to this many bytes are converted in JavaScript. For longer ones, `TextDecoder` and `TextEncoder` are
 * faster (measured: 80 ns per call, against 5 ns per byte read and 3 ns per byte written).
 */
const SHORT_TO_READ = 12;
const SHORT_TO_WRITE = 32;

let encoder: InstanceType<typeof TextEncoder> | undefined;
let decoder: InstanceType<typeof TextDecoder> | undefined;

/**
 * Writes a varint length followed by the bytes.
 *
 * @throws EncodeError if the value is longer than `maxBytes`.
 */
export function writeBytes(writer: ByteWriter, value: Uint8Array, maxBytes: number = writer.maxBytes): void {
  checkBytes('value', value);
  checkLength('bytes', maxBytes, value.length);
  writeVarint(writer, value.length);
  writeFixedBytes(writer, value, value.length);
}

/**
 * Reads a length-prefixed byte array of at most `maxBytes`. The result is a view, which keeps the whole input in
 * memory.
 *
 * @example
 * ```ts
 * import { ByteReader, ByteWriter, readBytes, writeBytes } from '@dsys/codec';
 *
 * const writer = new ByteWriter();
 * writeBytes(writer, Uint8Array.of(1, 2));
 * const reader = new ByteReader(writer.finish());
 * console.log(readBytes(reader, 'value', 1024).length); // → 2
 * ```
 */
export function readBytes(reader: ByteReader, field: string, maxBytes: number): Uint8Array {
  const at = takeCounted(reader, field, maxBytes);
  return view(reader.bytes, at, reader.offset);
}

/**
 * Like {@link readBytes}, but returns a copy with a separate `ArrayBuffer`.
 *
 * @example
 * ```ts
 * import { ByteReader, ByteWriter, readBytesCopy, writeBytes } from '@dsys/codec';
 *
 * const writer = new ByteWriter();
 * writeBytes(writer, Uint8Array.of(1, 2));
 * const reader = new ByteReader(writer.finish());
 * console.log(readBytesCopy(reader, 'value', 1024).length); // → 2
 * ```
 */
export function readBytesCopy(reader: ByteReader, field: string, maxBytes: number): Uint8Array<ArrayBuffer> {
  return new Uint8Array(readBytes(reader, field, maxBytes));
}

/**
 * Writes exactly `byteCount` bytes without a length prefix. Use it for fixed-size values such as digests and
 * signatures.
 */
export function writeFixedBytes(writer: ByteWriter, value: Uint8Array, byteCount: number): void {
  checkBytes('value', value);
  if (value.length !== byteCount) throw notEncodable('fixed bytes', `${byteCount} bytes long`, value.length);
  const at = writer.claim(byteCount);
  writer.buffer.set(value, at);
}

/** Reads `byteCount` bytes, as a view into the input. */
export function readFixedBytes(reader: ByteReader, field: string, byteCount: number): Uint8Array {
  const at = reader.take(byteCount, field);
  return view(reader.bytes, at, reader.offset);
}

/**
 * Writes a varint length in bytes, followed by UTF-8.
 *
 * @throws EncodeError if the string exceeds `maxBytes` or has a lone surrogate, which would not survive a round trip.
 * @example
 * ```ts
 * import { ByteReader, ByteWriter, readString, writeString } from '@dsys/codec';
 *
 * const writer = new ByteWriter();
 * writeString(writer, 'n1');
 * const reader = new ByteReader(writer.finish());
 * console.log(readString(reader, 'id', 64)); // → n1
 * ```
 */
export function writeString(writer: ByteWriter, value: string, maxBytes: number = writer.maxBytes): void {
  if (typeof value !== 'string' && !((value as unknown) instanceof String)) throw wrongType('value', 'a string', value);

  const units = value.length;
  const length = utf8Length(value);
  checkLength('string', maxBytes, length);
  writeVarint(writer, length);

  const at = writer.claim(length);
  const { buffer } = writer;
  if (length > SHORT_TO_WRITE || length > units) {
    encoder ??= new TextEncoder();
    encoder.encodeInto(value, buffer.subarray(at));
  } else {
    for (let i = 0; i < units; i++) buffer[at + i] = value.charCodeAt(i);
  }
}

/**
 * Reads a length-prefixed string of at most `maxBytes` bytes. Rejects invalid UTF-8. A byte order mark is kept.
 *
 * @example
 * ```ts
 * import { ByteReader, ByteWriter, readString, writeString } from '@dsys/codec';
 *
 * const writer = new ByteWriter();
 * writeString(writer, 'n1');
 * const reader = new ByteReader(writer.finish());
 * console.log(readString(reader, 'id', 64)); // → n1
 * ```
 */
export function readString(reader: ByteReader, field: string, maxBytes: number): string {
  const at = takeCounted(reader, field, maxBytes);
  const { bytes, offset: end } = reader;
  if (end - at <= SHORT_TO_READ) {
    let text = '';
    let i = at;
    for (; i < end && bytes[i]! < 0x80; i++) text += String.fromCharCode(bytes[i]!);
    if (i === end) return text;
  }

  decoder ??= new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    return decoder.decode(view(bytes, at, end));
  } catch {
    throw reader.invalid(field, 'UTF-8', 'an invalid byte sequence', 'decode-invalid-utf8');
  }
}

/** Skips a length prefix and its bytes. Returns the offset at which the bytes start; they end at `reader.offset`. */
function takeCounted(reader: ByteReader, field: string, maxBytes: number): number {
  const byteCount = atMost(reader, field, maxBytes, readVarint(reader, field), ' bytes');
  if (byteCount > reader.remaining) throw reader.truncated(field, byteCount);
  const at = reader.offset;
  reader.offset = at + byteCount;
  return at;
}

/**
 * Avoids `subarray`, which takes twice as long and, on a Node.js Buffer, returns a Buffer whose `slice` does not copy.
 */
const view = (bytes: Uint8Array, start: number, end: number): Uint8Array =>
  new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start);

function utf8Length(value: string): number {
  let length = value.length;
  for (let i = 0; i < value.length; i++) {
    const unit = value.charCodeAt(i);
    if (unit < 0x80) continue;
    length += unit < 0x800 ? 1 : 2;
    if (unit >> 11 !== 0x1b) continue;
    // A surrogate pair has two units and four bytes. The bytes of its second unit are counted already.
    if (unit > 0xdbff || value.charCodeAt(++i) >> 10 !== 0x37) {
      throw new EncodeError('encode-not-well-formed', 'string must not contain a lone surrogate');
    }
  }
  return length;
}
