import { wrongType } from './bad-option.ts';
import { readU8 } from './fixed.ts';
import { ByteReader } from './reader.ts';

/**
 * Decodes a record that starts with a version byte and a kind byte. `read` decodes the rest.
 *
 * @throws DecodeError if the version differs (`decode-unknown-version`) or `read` leaves trailing bytes.
 */
export function decodeOfKind<T>(bytes: Uint8Array, version: number, read: (reader: ByteReader, kind: number) => T): T {
  if (typeof read !== 'function') throw wrongType('read', 'a function', read);
  const reader = new ByteReader(bytes);
  const found = readU8(reader, 'version');
  if (found !== version) throw reader.invalid('version', String(version), found, 'decode-unknown-version');
  const value = read(reader, readU8(reader, 'kind'));
  reader.end();
  return value;
}
