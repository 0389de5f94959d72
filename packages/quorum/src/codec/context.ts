/**
 * The context of a read as bytes, for clients to keep and to give back with their write:
 *
 *     version 1 │ dots that are seen │ XXH32 of the key and these dots, 4 bytes
 *
 * The checksum finds a context of another key, which would replace values that its client never saw. It is no signature.
 */
import { ByteReader, ByteWriter, readU8, readU32, writeU8, writeU32 } from '@dsys/codec';
import { xxh32 } from '@dsys/hash';
import type { Dot } from '../version-vector.js';
import { readDots, writeDots } from './fields.js';
import { VERSION } from './limits.js';

export function encodeContext(key: string, seen: readonly Dot[]): Uint8Array {
  const writer = new ByteWriter();
  writeU8(writer, VERSION);
  writeDots(writer, seen);
  writeU32(writer, sumOf(key, seen));
  return writer.finish();
}

/** Throws `DecodeError` for all that is no context of this key. */
export function decodeContext(key: string, bytes: Uint8Array): readonly Dot[] {
  const reader = new ByteReader(bytes);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');
  const seen = readDots(reader, 'seen');
  const sum = readU32(reader, 'checksum');
  if (sum !== sumOf(key, seen)) throw reader.invalid('checksum', 'that of a context of this key', sum);
  reader.end();
  return seen;
}

const sumOf = (key: string, seen: readonly Dot[]): number =>
  xxh32(`${key}\n${seen.map(({ by, count }) => `${count}:${by}`).join('\n')}`);
