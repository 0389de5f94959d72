/**
 * The common payload header. It identifies the hashing rules, so that a filter built with different rules is rejected instead of giving wrong results:
 *
 *     0   hash id      u8     1: XXH64
 *     1   seed         u64    0
 *     9   key domain   u8     1: keys have the bytes of `@dsys/hash`
 *     10  parameters of the structure, then its data
 *
 * All integers are little-endian, like all supported platforms, so words are copied without conversion.
 */
import {
  ByteReader,
  ByteWriter,
  type EnvelopeKind,
  openEnvelope,
  readFixedBytes,
  readU8,
  readU64Number,
  sealEnvelope,
  writeFixedBytes,
  writeU8,
  writeU64Number,
} from '@dsys/codec';

const XXH64 = 1;
const SEED = 0;
const KEYS_OF_HASH = 1;

/** Size of the header in bytes. */
export const HEAD_BYTES = 10;

/** Maximum number of payload bytes after the header. */
export const MAX_PAYLOAD_BYTES: number = 2 ** 32 - 1 - HEAD_BYTES;

/** Creates an envelope with exactly `byteCount` bytes after the header. */
export function sealSketch(
  kind: string,
  byteCount: number,
  write: (writer: ByteWriter) => void,
  version = 1,
): Uint8Array<ArrayBuffer> {
  const payloadBytes = HEAD_BYTES + byteCount;
  const writer = new ByteWriter({ chunkBytes: payloadBytes, maxBytes: payloadBytes });
  writeU8(writer, XXH64);
  writeU64Number(writer, SEED);
  writeU8(writer, KEYS_OF_HASH);
  write(writer);
  return sealEnvelope({ kind, version } satisfies EnvelopeKind, writer.view());
}

/** Validates the envelope and header, and returns a reader positioned after them. Throws `DecodeError`. */
export function openSketch(
  bytes: Uint8Array,
  kind: string,
  maxBytes: number,
  versions: readonly number[] = [1],
): ByteReader {
  const { payload } = openEnvelope(bytes, { kind, versions, maxBytes: HEAD_BYTES + maxBytes });
  const reader = new ByteReader(payload);
  const expect = (field: string, expected: number, found: number): void => {
    if (found !== expected) throw reader.invalid(field, `${expected}`, found);
  };
  expect('hashId', XXH64, readU8(reader, 'hashId'));
  expect('seed', SEED, readU64Number(reader, 'seed'));
  expect('keyDomain', KEYS_OF_HASH, readU8(reader, 'keyDomain'));
  return reader;
}

/** Writes words in their in-memory byte order. */
export function writeWords(writer: ByteWriter, words: Uint32Array): void {
  const bytes = new Uint8Array(words.buffer, words.byteOffset, words.byteLength);
  writeFixedBytes(writer, bytes, bytes.length);
}

/** Reads a copy of the words. It checks that the input is long enough before allocating memory. */
export function readWords(reader: ByteReader, field: string, wordCount: number): Uint32Array<ArrayBuffer> {
  const words = new Uint8Array(readFixedBytes(reader, field, 4 * wordCount));
  return new Uint32Array(words.buffer);
}
