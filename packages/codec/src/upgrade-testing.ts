/**
 * A mock next format version, for testing rolling upgrades. Version 2 is version 1 with a different first byte and an
 * extra trailing byte, which is the sum of the preceding bytes:
 *
 *     encode:  toVersion(message.version, encodeV1(message))
 *     decode:  bytes[0] === NEXT_VERSION ? { ...decodeV1(toVersion1(bytes)), version: NEXT_VERSION } : decodeV1(bytes)
 *
 * This lets you simulate a cluster in which some nodes read version 2 and others reject it, before a real version 2
 * exists.
 *
 * @module
 */

import { wrongType } from './bad-option.ts';
import { ByteReader } from './reader.ts';
import { isUint8Array } from './realms.ts';

/** The number of the mock version. */
export const NEXT_VERSION = 2;

/**
 * Converts a version 1 encoding to the mock version if `version` is {@link NEXT_VERSION}. Otherwise returns it
 * unchanged.
 *
 * @throws TypeError if an argument has the wrong type.
 * @example
 * ```ts
 * import { NEXT_VERSION, toVersion } from '@dsys/codec/upgrade-testing';
 *
 * console.log(toVersion(NEXT_VERSION, Uint8Array.of(1, 5)).join()); // → 2,5,7
 * ```
 */
export function toVersion(version: number | undefined, bytes: Uint8Array): Uint8Array {
  if (version !== undefined && typeof version !== 'number') throw wrongType('version', 'a number', version);
  if (!isUint8Array(bytes)) throw wrongType('bytes', 'a Uint8Array', bytes);
  if (version !== NEXT_VERSION) return bytes;
  const longer = new Uint8Array(bytes.length + 1);
  longer.set(bytes);
  longer[0] = NEXT_VERSION;
  longer[bytes.length] = sum(longer);
  return longer;
}

/**
 * Converts an encoding in the mock version back to version 1. Other input is returned unchanged.
 *
 * @throws DecodeError if the trailing sum is wrong.
 * @throws TypeError if `bytes` is not a `Uint8Array`.
 * @example
 * ```ts
 * import { toVersion1 } from '@dsys/codec/upgrade-testing';
 *
 * console.log(toVersion1(Uint8Array.of(2, 5, 7)).join()); // → 1,5
 * ```
 */
export function toVersion1(bytes: Uint8Array): Uint8Array {
  if (!isUint8Array(bytes)) throw wrongType('bytes', 'a Uint8Array', bytes);
  if (bytes[0] !== NEXT_VERSION) return bytes;
  const first = bytes.slice(0, -1);
  const check = sum(first);
  if (bytes.at(-1) !== check) {
    throw new ByteReader(bytes).invalid('check', `${check} (the sum of the preceding bytes)`, bytes.at(-1));
  }
  first[0] = 1;
  return first;
}

const sum = (bytes: Uint8Array): number => bytes.reduce((total, byte) => (total + byte) & 0xff, 0);

/**
 * Whether a log contains records in the mock version, which the older release would reject.
 *
 * @throws TypeError if `records` is not an array of log records.
 */
export function needsNewer(records: readonly { readonly bytes: Uint8Array }[]): boolean {
  if (!Array.isArray(records)) throw wrongType('records', 'an array of records', records);
  return records.some((record) => {
    if (!isUint8Array(record?.bytes)) throw wrongType('records', 'an array of log records', record);
    return record.bytes[0] === NEXT_VERSION;
  });
}
