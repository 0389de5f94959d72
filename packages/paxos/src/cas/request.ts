/** Encoding of a request as a command: `key │ change │ argument`. It is never sent to other nodes. */
import {
  ByteReader,
  isDecodeError,
  isUint8Array,
  readString,
  requireOptions,
  writeBytes,
  writerPool,
  writeString,
  wrongType,
} from '@dsys/codec';
import { ownedBytes } from '@dsys/codec/schema';
import { MAX_ARGUMENT_BYTES, MAX_KEY_BYTES, MAX_NAME_BYTES } from './codec/limits.ts';

/** A request to read or change a register. */
export interface CasRequest {
  /** The register's key, 1 to 1,024 bytes of UTF-8. */
  readonly key: string;
  /** The name of the change function. */
  readonly change: string;
  /** The argument for the change function. */
  readonly argument: Uint8Array;
}

/** Whether the request cannot give an absent key a value. */
export const isRemovalOrRead = ({ change }: CasRequest): boolean => change === 'get' || change === 'delete';

/** An argument often becomes the value of its key. */
const ARGUMENT = /* @__PURE__ */ ownedBytes(MAX_ARGUMENT_BYTES);

const writerFor = /* @__PURE__ */ writerPool();

/**
 * Encodes a request as a command for {@link casPaxos}. Throws `EncodeError` if the key, name or argument is too long.
 */
export function encodeRequest(request: CasRequest): Uint8Array {
  const { key, change, argument } = requireOptions(request);
  if (!isUint8Array(argument)) throw wrongType('argument', 'a Uint8Array', argument);
  if (typeof key !== 'string') throw wrongType('key', 'a string', key);
  const writer = writerFor(argument.length + key.length + 32);
  writeString(writer, key, MAX_KEY_BYTES);
  writeString(writer, change, MAX_NAME_BYTES);
  writeBytes(writer, argument, MAX_ARGUMENT_BYTES);
  return writer.finish();
}

/** Returns `null` if the bytes are malformed or the key is empty. */
export function decodeRequest(bytes: Uint8Array): CasRequest | null {
  try {
    const reader = new ByteReader(bytes);
    const key = readString(reader, 'key', MAX_KEY_BYTES);
    const change = readString(reader, 'change', MAX_NAME_BYTES);
    const argument = ARGUMENT.read(reader, 'argument');
    reader.end();
    return key === '' ? null : { key, change, argument };
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}
