/** A request as the bytes of a command: `key │ change │ argument`. It stays on the node that is asked. */
import {
  ByteReader,
  isDecodeError,
  readBytes,
  readString,
  requireOptions,
  writeBytes,
  writers,
  writeString,
  wrongType,
} from '@dsys/codec';
import { MAX_ARGUMENT_BYTES, MAX_KEY_BYTES, MAX_NAME_BYTES } from './codec/limits.js';

/** A change that is wanted. */
export interface CasRequest {
  readonly key: string;
  /** The name of the change function. */
  readonly change: string;
  readonly argument: Uint8Array;
}

const writerFor = /* @__PURE__ */ writers();

/** The command to be proposed. Throws `EncodeError` for a key, name or argument that is too long. */
export function encodeRequest(request: CasRequest): Uint8Array {
  const { key, change, argument } = requireOptions(request);
  if (!(argument instanceof Uint8Array)) throw wrongType('argument', 'a Uint8Array', argument);
  if (typeof key !== 'string') throw wrongType('key', 'a string', key);
  const writer = writerFor(argument.length + key.length + 32);
  writeString(writer, key, MAX_KEY_BYTES);
  writeString(writer, change, MAX_NAME_BYTES);
  writeBytes(writer, argument, MAX_ARGUMENT_BYTES);
  return writer.finish();
}

/** Null for bytes that `encodeRequest` doesn't give. */
export function decodeRequest(bytes: Uint8Array): CasRequest | null {
  try {
    const reader = new ByteReader(bytes);
    const key = readString(reader, 'key', MAX_KEY_BYTES);
    const change = readString(reader, 'change', MAX_NAME_BYTES);
    const argument = readBytes(reader, 'argument', MAX_ARGUMENT_BYTES);
    reader.end();
    return key === '' ? null : { key, change, argument };
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}
