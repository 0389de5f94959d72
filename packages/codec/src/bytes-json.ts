/** The JSON form of a value that has a binary format: those bytes in base64. Also has checks for other JSON forms. */
import { wrongType } from './bad-option.ts';
import { decodeBase64, encodeBase64 } from './base64.ts';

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

/** @internal Returns whether parsed JSON has the given kind. Throws `TypeError` for a non-object or a later version. */
export function isJsonOf(kind: string, json: object): json is Readonly<Record<string, unknown>> {
  if (typeof json !== 'object' || json === null) throw wrongType('json', 'the parsed output of toJSON()', json);
  const { kind: found, version } = json as Partial<BytesJson>;
  if (found !== kind) return false;
  if (version !== 1) throw wrongType('json.version', '1 (upgrade to read a later version)', version);
  return true;
}

/** @internal Returns the bytes, which are shorter than their text. The binary format's decoder must validate them. */
export function fromBytesJson(kind: string, json: object): Uint8Array {
  if (!isJsonOf(kind, json)) throw wrongType('json.kind', `"${kind}"`, (json as Partial<BytesJson>).kind);
  const bytes = typeof json['bytes'] === 'string' ? decodeBase64(json['bytes']) : null;
  if (bytes === null) throw wrongType('json.bytes', 'a string in base64', json['bytes']);
  return bytes;
}

/** @internal Returns a field of parsed JSON if it is an array of integers from 0 to `max`. Throws `TypeError` otherwise. */
export function jsonIntegers(name: string, value: unknown, max: number): readonly number[] {
  if (Array.isArray(value) && value.every((each) => Number.isInteger(each) && each >= 0 && each <= max)) return value;
  throw wrongType(name, `an array of integers 0..${max}`, value);
}
