/** The JSON form of a value that has a binary format: those bytes in base64. */
import { wrongType } from './bad-option.js';
import { decodeBase64, encodeBase64 } from './base64.js';

/** A value as plain data for `JSON.stringify`. */
export interface BytesJson {
  /** The type of the value, such as `dsys-hll`. */
  readonly kind: string;
  /** The version of this JSON format. */
  readonly version: 1;
  /** The value's binary format, in base64. */
  readonly bytes: string;
}

/** @internal Wraps the binary format of a value. */
export const toBytesJson = (kind: string, bytes: Uint8Array): BytesJson => ({
  kind,
  version: 1,
  bytes: encodeBase64(bytes),
});

/** @internal Returns the bytes, which are shorter than their text. The binary format's decoder must validate them. */
export function fromBytesJson(kind: string, json: BytesJson): Uint8Array {
  if (typeof json !== 'object' || json === null) throw wrongType('json', 'the parsed output of toJSON()', json);
  if (json.kind !== kind) throw wrongType('json.kind', `"${kind}"`, json.kind);
  if (json.version !== 1) throw wrongType('json.version', '1 (upgrade to read a later version)', json.version);
  const bytes = typeof json.bytes === 'string' ? decodeBase64(json.bytes) : null;
  if (bytes === null) throw wrongType('json.bytes', 'a string in base64', json.bytes);
  return bytes;
}
