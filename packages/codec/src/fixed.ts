/** Fixed-width fields, in little-endian byte order. */
import { wrongType } from './bad-option.ts';
import type { ByteReader } from './reader.ts';
import { atMost } from './reader.ts';
import { type ByteWriter, notEncodable } from './writer.ts';

const TWO_32 = 2 ** 32;

/** Writes an integer from 0 to 255 as one byte. */
export function writeU8(writer: ByteWriter, value: number): void {
  if (typeof value !== 'number' || (value & 0xff) !== value) throw notEncodable('u8', '0..255', value);
  const at = writer.claim(1);
  writer.buffer[at] = value;
}

/** Reads an unsigned 8-bit integer. */
export function readU8(reader: ByteReader, field: string): number {
  const at = reader.take(1, field);
  return reader.bytes[at]!;
}

/** Writes an integer from 0 to 65,535 as two bytes, little-endian. */
export function writeU16(writer: ByteWriter, value: number): void {
  if (typeof value !== 'number' || (value & 0xffff) !== value) throw notEncodable('u16', '0..65535', value);
  const at = writer.claim(2);
  writer.buffer[at] = value;
  writer.buffer[at + 1] = value >>> 8;
}

/** Reads an unsigned 16-bit little-endian integer. */
export function readU16(reader: ByteReader, field: string): number {
  const at = reader.take(2, field);
  return reader.bytes[at]! | (reader.bytes[at + 1]! << 8);
}

/** Writes an integer from 0 to 2^32−1 as four bytes, little-endian. */
export function writeU32(writer: ByteWriter, value: number): void {
  if (typeof value !== 'number' || value >>> 0 !== value) throw notEncodable('u32', '0..2^32-1', value);
  writeWord(writer, value);
}

/** Reads an unsigned 32-bit little-endian integer. */
export function readU32(reader: ByteReader, field: string): number {
  return readI32(reader, field) >>> 0;
}

/** Writes an integer from −2^31 to 2^31−1 as four bytes, little-endian, in two's complement. */
export function writeI32(writer: ByteWriter, value: number): void {
  if (typeof value !== 'number' || (value | 0) !== value) throw notEncodable('i32', '-2^31..2^31-1', value);
  writeWord(writer, value);
}

/** Reads a signed 32-bit little-endian integer. */
export function readI32(reader: ByteReader, field: string): number {
  const at = reader.take(4, field);
  return wordAt(reader.bytes, at);
}

/** Writes a bigint from 0 to 2^64−1 as eight bytes, little-endian. */
export function writeU64(writer: ByteWriter, value: bigint): void {
  if (typeof value !== 'bigint' || BigInt.asUintN(64, value) !== value) throw notEncodable('u64', '0..2^64-1', value);
  writeWord(writer, Number(value & 0xffff_ffffn));
  writeWord(writer, Number(value >> 32n));
}

/** Reads an unsigned 64-bit little-endian integer as a bigint. */
export function readU64(reader: ByteReader, field: string): bigint {
  const at = reader.take(8, field);
  return (BigInt(wordAt(reader.bytes, at + 4) >>> 0) << 32n) | BigInt(wordAt(reader.bytes, at) >>> 0);
}

/**
 * Writes a 64-bit integer given as `[low, high]` 32-bit words, the form that `@dsys/hash` returns. It avoids BigInt.
 */
export function writeU64Lanes(writer: ByteWriter, lanes: Uint32Array): void {
  if (typeof lanes?.[0] !== 'number') throw wrongType('lanes', 'a Uint32Array', lanes);
  writeWord(writer, lanes[0]!);
  writeWord(writer, lanes[1]!);
}

/** Reads a 64-bit integer into `out` as `[low, high]` 32-bit words. */
export function readU64Lanes(reader: ByteReader, field: string, out: Uint32Array): void {
  const at = reader.take(8, field);
  out[0] = wordAt(reader.bytes, at);
  out[1] = wordAt(reader.bytes, at + 4);
}

/** Writes a non-negative safe integer in the same encoding as {@link writeU64}. */
export function writeU64Number(writer: ByteWriter, value: number): void {
  if (!(Number.isSafeInteger(value) && value >= 0)) throw notEncodable('u64', '0..2^53-1', value);
  writeWord(writer, value);
  writeWord(writer, value / TWO_32);
}

/** Reads an unsigned 64-bit integer as a number. Rejects values above `max` or above 2^53−1. */
export function readU64Number(reader: ByteReader, field: string, max: number = Number.MAX_SAFE_INTEGER): number {
  const at = reader.take(8, field);
  const value = (wordAt(reader.bytes, at + 4) >>> 0) * TWO_32 + (wordAt(reader.bytes, at) >>> 0);
  return atMost(reader, field, Math.min(max, Number.MAX_SAFE_INTEGER), value);
}

/** Shared scratch space for float conversions. Creating a view per message would cost more than the conversions. */
const cell = /* @__PURE__ */ new DataView(/* @__PURE__ */ new ArrayBuffer(8));

/**
 * Writes an IEEE 754 double, little-endian. −0 is preserved. Every NaN is written as the canonical NaN, because engines
 * need not preserve NaN payloads.
 */
export function writeF64(writer: ByteWriter, value: number): void {
  if (typeof value !== 'number' && !isNumeric(value)) throw notEncodable('f64', 'a number', value);
  cell.setFloat64(0, value, true);
  const nan = Number.isNaN(value);
  writeWord(writer, nan ? 0 : cell.getInt32(0, true));
  writeWord(writer, nan ? 0x7ff8_0000 : cell.getInt32(4, true));
}

/** Whether a non-number converts to a number, as a date or a numeric string does. */
const isNumeric = (value: unknown): boolean =>
  typeof value === 'string'
    ? value.trim() !== '' && !Number.isNaN(Number(value))
    : typeof (value as object | null | undefined)?.valueOf() === 'number';

/** Reads an IEEE 754 double. Rejects non-canonical NaNs. */
export function readF64(reader: ByteReader, field: string): number {
  const at = reader.take(8, field);
  const low = wordAt(reader.bytes, at);
  const high = wordAt(reader.bytes, at + 4);
  cell.setInt32(0, low, true);
  cell.setInt32(4, high, true);
  const value = cell.getFloat64(0, true);
  if (Number.isNaN(value) && (low !== 0 || high !== 0x7ff8_0000)) {
    throw reader.invalid(field, 'the canonical NaN', 'a different NaN encoding', 'decode-not-canonical');
  }
  return value;
}

/** Writes a boolean as the byte 0 or 1. */
export function writeBool(writer: ByteWriter, value: boolean): void {
  writeU8(writer, value ? 1 : 0);
}

/** Reads a boolean. Rejects bytes other than 0 and 1. */
export function readBool(reader: ByteReader, field: string): boolean {
  const value = readU8(reader, field);
  if (value > 1) throw reader.invalid(field, '0 or 1', value);
  return value === 1;
}

function writeWord(writer: ByteWriter, value: number): void {
  const at = writer.claim(4);
  const { buffer } = writer;
  buffer[at] = value;
  buffer[at + 1] = value >>> 8;
  buffer[at + 2] = value >>> 16;
  buffer[at + 3] = value >>> 24;
}

const wordAt = (bytes: Uint8Array, at: number): number =>
  bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
