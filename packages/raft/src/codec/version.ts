/**
 * Encoding of a format version, as used in version entries and snapshot records: `spoken │ readable`, one byte each.
 */
import { ByteReader, type Read, readU8, type Write, writeU8 } from '@dsys/codec';
import type { Version } from '../version.js';

/** Encodes the payload of a `version` entry. */
export const encodeVersion = ({ spoken, readable }: Version): Uint8Array => Uint8Array.of(spoken, readable);

/** Decodes the payload of a `version` entry. Throws `DecodeError` if it is invalid. */
export function decodeVersion(bytes: Uint8Array): Version {
  const reader = new ByteReader(bytes);
  const version = readVersion(reader, 'version');
  reader.end();
  return version;
}

/** Writes a version. */
export const writeVersion: Write<Version> = (writer, { spoken, readable }) => {
  writeU8(writer, spoken);
  writeU8(writer, readable);
};

/** Reads and validates a version. */
export const readVersion: Read<Version> = (reader) => {
  const spoken = readU8(reader, 'spoken');
  if (spoken === 0) throw reader.invalid('spoken', '1..255', 0);
  const readable = readU8(reader, 'readable');
  if (readable < spoken) throw reader.invalid('readable', `at least ${spoken}, the write version`, readable);
  return { spoken, readable };
};
