/**
 * Encoding of the causal context that a read returns and that the client passes to its next write:
 *
 *     version 1 │ version vector │ XXH32 of the key and the vector, 4 bytes
 *
 * The checksum detects a context from another key, which would replace values that the client never read. It is not a signature.
 */
import { ByteReader, ByteWriter, readU32, writeU8, writeU32 } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { xxh32 } from '@dsys/hash';
import type { Dot } from '../records/version-vector.ts';
import { DOTS } from './fields.ts';
import { VERSION } from './limits.ts';

/** Encodes the context of a read of `key`. */
export function encodeContext(key: string, seen: readonly Dot[]): Uint8Array {
  const writer = new ByteWriter();
  writeU8(writer, VERSION);
  DOTS.write(writer, seen);
  writeU32(writer, checksumOf(key, seen));
  return writer.finish();
}

/** Decodes a context. Throws `DecodeError` if the bytes are invalid or belong to another key. */
export function decodeContext(key: string, bytes: Uint8Array): readonly Dot[] {
  const reader = new ByteReader(bytes);
  f.readFormatVersion(reader, VERSION);
  const seen = DOTS.read(reader, 'seen');
  const sum = readU32(reader, 'checksum');
  if (sum !== checksumOf(key, seen)) throw reader.invalid('checksum', 'the checksum of a context for this key', sum);
  reader.end();
  return seen;
}

const checksumOf = (key: string, seen: readonly Dot[]): number =>
  xxh32(`${key}\n${seen.map(({ by, count }) => `${count}:${by}`).join('\n')}`);
