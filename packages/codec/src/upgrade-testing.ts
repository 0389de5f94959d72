/**
 * The bytes of a next release that doesn't exist, for the rehearsal of an upgrade. Its version 2 is version 1 with another first byte, and one
 * byte more, the sum of those before:
 *
 *     encode:  toVersion(message.version, encodeAsToday(message))
 *     decode:  bytes[0] === NEXT_VERSION ? { ...decodeAsToday(toVersion1(bytes)), version: NEXT_VERSION } : decodeAsToday(bytes)
 *
 * So a protocol can be run in a simulated world where some nodes read version 2 and others refuse it, long before it has one.
 *
 * @module
 */
import { wrongType } from './bad-option.js';
import { ByteReader } from './reader.js';

/** The made-up version. */
export const NEXT_VERSION = 2;

/** Bytes of version 1 as this version has them: the same for every version but the made-up one. Throws `TypeError` for another type. */
export function toVersion(version: number | undefined, bytes: Uint8Array): Uint8Array {
  if (version !== undefined && typeof version !== 'number') throw wrongType('version', 'a number', version);
  if (!(bytes instanceof Uint8Array)) throw wrongType('bytes', 'a Uint8Array', bytes);
  if (version !== NEXT_VERSION) return bytes;
  const longer = new Uint8Array(bytes.length + 1);
  longer.set(bytes);
  longer[0] = NEXT_VERSION;
  longer[bytes.length] = sum(longer);
  return longer;
}

/** The same bytes in version 1. Throws `DecodeError` where the sum is wrong, `TypeError` for another type. */
export function toVersion1(bytes: Uint8Array): Uint8Array {
  if (!(bytes instanceof Uint8Array)) throw wrongType('bytes', 'a Uint8Array', bytes);
  if (bytes[0] !== NEXT_VERSION) return bytes;
  const first = bytes.slice(0, -1);
  const check = sum(first);
  if (bytes.at(-1) !== check) throw new ByteReader(bytes).invalid('check', `the sum, ${check}`, bytes.at(-1));
  first[0] = 1;
  return first;
}

const sum = (bytes: Uint8Array): number => bytes.reduce((total, byte) => (total + byte) & 0xff, 0);

/** Whether the older release refuses this log, since it has records of version 2. Throws `TypeError` for what are no records. */
export function needsNewer(records: readonly { readonly bytes: Uint8Array }[]): boolean {
  if (!Array.isArray(records)) throw wrongType('records', 'an array of records', records);
  return records.some((record) => {
    if (!(record?.bytes instanceof Uint8Array)) throw wrongType('records', 'records of a log', record);
    return record.bytes[0] === NEXT_VERSION;
  });
}
