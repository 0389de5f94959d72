/**
 * Encoding of a format version, as used in version entries and snapshot records: `spoken │ readable`, one byte each.
 */
import { ByteReader } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import type { Version } from '../upgrades/version.ts';

export const VERSIONS: f.Plain<Version> = f.struct<Version>({
  spoken: f.checked(f.u8, (spoken) => spoken > 0, '1..255'),
  readable: f.checked(
    f.u8,
    (readable, { spoken }: Version) => readable >= spoken,
    ({ spoken }) => `at least ${spoken}, the write version`,
  ),
});

/** Encodes the payload of a `version` entry. */
export const encodeVersion = ({ spoken, readable }: Version): Uint8Array => Uint8Array.of(spoken, readable);

/** Decodes the payload of a `version` entry. Throws `DecodeError` if it is invalid. */
export function decodeVersion(bytes: Uint8Array): Version {
  const reader = new ByteReader(bytes);
  const version = VERSIONS.read(reader, '');
  reader.end();
  return version;
}
