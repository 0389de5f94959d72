/**
 * The Redis DUMP and RESTORE format for module values: the value's RDB encoding, followed by a footer.
 *
 *     07 │ 81 08c4a4f9360f1000 │ 02 width │ 02 depth │ 02 counter │ 05 string │ 00 │ 0a 00 │ checksum, 8 bytes
 *     module marker and type ID  │ unsigned numbers               │ bytes     │end │ RDB version, little-endian
 *
 * Source: Redis 7.0, rdb.c (lengths, LZF, module opcodes), module.c (type ids), cluster.c (footer), crc64.c.
 */
import {
  ByteReader,
  ByteWriter,
  readFixedBytes,
  readU8,
  writeFixedBytes,
  writeU8,
  writeU16,
  writeU64Lanes,
} from '@dsys/codec';
import { crc64 } from './crc64.ts';
import { inflateLzf } from './lzf.ts';

const MODULE = 7;
const UNSIGNED = 2;
const STRING = 5;
const END = 0;
const FOOTER_BYTES = 10;
/** The first RDB version that has this kind of module value (Redis 4.0). */
export const MIN_RDB_VERSION = 8;

/** The alphabet of module type names. Each character is encoded in six bits. */
const TYPE_CHARACTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

/** Packs a 9-character module type name and a 10-bit encoding version into a 64-bit type ID. */
export function typeId(name: string, version: number): bigint {
  let id = 0n;
  for (const character of name) id = (id << 6n) | BigInt(TYPE_CHARACTERS.indexOf(character));
  return (id << 10n) | BigInt(version);
}

/** Unpacks a type ID into its name and encoding version. */
function typeOf(id: bigint): { readonly name: string; readonly version: number } {
  let name = '';
  for (let shift = 58n; shift >= 10n; shift -= 6n) name += TYPE_CHARACTERS[Number((id >> shift) & 63n)]!;
  return { name, version: Number(id & 1023n) };
}

/**
 * Validates the footer and the module type. Returns a reader positioned at the value, and the offset at which the value
 * must end. Throws `DecodeError`.
 */
export function openDump(bytes: Uint8Array, name: string, version: number): { reader: ByteReader; end: number } {
  const reader = new ByteReader(bytes);
  const kind = readU8(reader, 'type');
  if (kind !== MODULE) {
    throw reader.invalid('type', `${MODULE} (the DUMP of a module value)`, kind, 'decode-other-kind');
  }

  const end = bytes.length - FOOTER_BYTES;
  if (end < 1) throw reader.truncated('footer', FOOTER_BYTES);

  const found = crc64(bytes, 0, bytes.length - 8);
  const stored = new DataView(bytes.buffer, bytes.byteOffset + bytes.length - 8, 8);
  reader.fieldOffset = bytes.length - 8;

  if (stored.getUint32(0, true) !== found[0] || stored.getUint32(4, true) !== found[1]) {
    throw reader.invalid(
      'checksum',
      'the CRC-64 of the preceding bytes',
      'a mismatch: the data is corrupted',
      'decode-damaged',
    );
  }

  reader.fieldOffset = end;
  const rdbVersion = bytes[end]! | (bytes[end + 1]! << 8);
  if (rdbVersion < MIN_RDB_VERSION) {
    throw reader.invalid('rdbVersion', `${MIN_RDB_VERSION} or newer`, rdbVersion, 'decode-unknown-version');
  }

  const type = typeOf(readLength(reader, 'module'));
  if (type.name !== name) throw reader.invalid('module', name, `${type.name}, another type`, 'decode-other-kind');
  if (type.version !== version) {
    throw reader.invalid('module', `version ${version} of ${name}`, type.version, 'decode-unknown-version');
  }
  return { reader, end };
}

/** Checks that only the end marker and the footer remain. */
export function closeDump(reader: ByteReader, end: number): void {
  const code = readU8(reader, 'end');
  if (code !== END) throw reader.invalid('end', String(END), code);
  if (reader.offset !== end) throw reader.invalid('end', 'no more bytes', end - reader.offset, 'decode-trailing-bytes');
}

/** Reads an unsigned number, up to 2^53 − 1. */
export function readUnsigned(reader: ByteReader, field: string): number {
  const opcode = readU8(reader, field);
  if (opcode !== UNSIGNED) throw reader.invalid(field, `opcode ${UNSIGNED} (unsigned integer)`, opcode);
  const value = readLength(reader, field);
  if (value > BigInt(Number.MAX_SAFE_INTEGER)) throw reader.invalid(field, 'at most 2^53-1', value, 'decode-too-large');
  return Number(value);
}

/** Reads a string of exactly `byteCount` bytes, and decompresses it if necessary. */
export function readBlob(reader: ByteReader, field: string, byteCount: number): Uint8Array {
  const opcode = readU8(reader, field);
  if (opcode !== STRING) throw reader.invalid(field, `opcode ${STRING} (string)`, opcode);

  const first = reader.bytes[reader.offset];
  if (first !== 0xc3) {
    const length = readLength(reader, field);
    if (length !== BigInt(byteCount)) throw reader.invalid(field, `${byteCount} bytes`, length);
    return readFixedBytes(reader, field, byteCount);
  }

  reader.take(1, field);
  const packedBytes = readLength(reader, field);
  const length = readLength(reader, field);
  if (length !== BigInt(byteCount)) throw reader.invalid(field, `${byteCount} bytes`, length);
  if (packedBytes > BigInt(reader.remaining)) throw reader.truncated(field, Number(packedBytes));

  const packed = readFixedBytes(reader, field, Number(packedBytes));
  // Three LZF bytes expand to at most 264 bytes. Reject an impossible length before allocating memory for it.
  const inflated = byteCount <= 88 * packed.length ? inflateLzf(packed, byteCount) : null;
  if (inflated === null) {
    throw reader.invalid(field, `LZF data that decompresses to ${byteCount} bytes`, 'invalid data');
  }

  return inflated;
}

/**
 * Reads a big-endian RDB length. The prefix determines its width: bits 00 for 6 bits, bits 01 for 14, byte 0x80 for 32,
 * and byte 0x81 for 64.
 */
function readLength(reader: ByteReader, field: string): bigint {
  const first = readU8(reader, field);
  if (first < 0x40) return BigInt(first);
  if (first < 0x80) return BigInt(((first & 0x3f) << 8) | readU8(reader, field));
  if (first !== 0x80 && first !== 0x81) throw reader.invalid(field, 'an RDB length prefix', `0x${first.toString(16)}`);
  let value = 0n;
  for (let i = first === 0x80 ? 4 : 8; i > 0; i--) value = (value << 8n) | BigInt(readU8(reader, field));
  return value;
}

/** Starts writing a module value. */
export function beginDump(byteCount: number, name: string, version: number): ByteWriter {
  // The extra 64 bytes hold the type, up to five numbers, two opcodes and the footer.
  const writer = new ByteWriter({ chunkBytes: byteCount + 64, maxBytes: byteCount + 64 });
  writeU8(writer, MODULE);
  writeLength(writer, typeId(name, version));
  return writer;
}

export function writeUnsigned(writer: ByteWriter, value: number): void {
  writeU8(writer, UNSIGNED);
  writeLength(writer, BigInt(value));
}

/** Writes an uncompressed string. RESTORE does not require compression. */
export function writeBlob(writer: ByteWriter, bytes: Uint8Array): void {
  writeU8(writer, STRING);
  writeLength(writer, BigInt(bytes.length));
  writeFixedBytes(writer, bytes, bytes.length);
}

export function finishDump(writer: ByteWriter, rdbVersion: number): Uint8Array<ArrayBuffer> {
  writeU8(writer, END);
  writeU16(writer, rdbVersion);
  writeU64Lanes(writer, crc64(writer.buffer, 0, writer.length));
  return writer.view().slice();
}

/** Writes a length in the shortest form, as Redis does. */
function writeLength(writer: ByteWriter, value: bigint): void {
  if (value < 0x40n) {
    writeU8(writer, Number(value));
    return;
  }

  if (value < 0x4000n) {
    writeU8(writer, 0x40 | Number(value >> 8n));
    writeU8(writer, Number(value & 0xffn));
    return;
  }

  const byteCount = value < 1n << 32n ? 4n : 8n;
  writeU8(writer, byteCount === 4n ? 0x80 : 0x81);
  for (let shift = 8n * (byteCount - 1n); shift >= 0n; shift -= 8n) writeU8(writer, Number((value >> shift) & 0xffn));
}
