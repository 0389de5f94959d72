/**
 * Keys stored contiguously in one array, as in an Arrow or Parquet column. They are hashed without allocating a string
 * or a view per key.
 *
 *     bytes      o n e t w o t h r e e
 *     offsets    0     3     6         11       key i is bytes[offsets[i], offsets[i + 1])
 */

import { withCode } from '../errors.ts';
import { isUint8Array } from '../keys/is-uint8-array.ts';
import { SHORT_STRING } from '../keys/key.ts';

/** Keys stored contiguously: key i is `bytes[offsets[i], offsets[i + 1])`, so n keys have n + 1 offsets. */
export interface PackedKeys {
  /** The bytes of all keys. */
  readonly bytes: Uint8Array;
  /**
   * The start of each key, followed by the end of the last one. Offsets must not decrease, and the first need not be 0.
   */
  readonly offsets: Uint32Array;
}

const MAX_BYTES = 2 ** 32 - 1;

/**
 * Packs strings (as UTF-8) and byte arrays into one buffer, which is faster to hash. For integers, use a
 * `BigUint64Array` instead.
 *
 * @throws TypeError `key-type` for any other type of key.
 * @throws RangeError `packed-too-long` if the keys exceed 2^32 − 1 bytes in total.
 * @example
 * ```ts
 * import { packKeys } from '@dsys/hash/batch';
 *
 * const { bytes, offsets } = packKeys(['one', 'two']); // offsets: 0, 3, 6
 * ```
 */
export function packKeys(keys: Iterable<string | Uint8Array>): PackedKeys {
  if (typeof keys !== 'object' || keys === null || isUint8Array(keys) || !(Symbol.iterator in keys)) {
    throw keysTypeError(typeof keys);
  }

  const encoder = new TextEncoder();
  let bytes = new Uint8Array(1024);
  let offsets = new Uint32Array(64);
  let count = 0;
  let end = 0;

  for (const key of keys) {
    if (typeof key === 'string') {
      // A UTF-16 unit takes three bytes at most.
      bytes = ensureCapacity(bytes, end, 3 * key.length);
      end = putText(encoder, key, bytes, end);
    } else if (isUint8Array(key)) {
      bytes = ensureCapacity(bytes, end, key.length);
      bytes.set(key, end);
      end += key.length;
    } else {
      throw withCode(new TypeError(`a packed key must be a string or Uint8Array, got ${typeof key}`), 'key-type');
    }

    if (end > MAX_BYTES) {
      throw withCode(new RangeError(`packed keys must have at most 2^32 - 1 bytes, got ${end}`), 'packed-too-long');
    }

    if (++count === offsets.length) {
      const longer = new Uint32Array(2 * count);
      longer.set(offsets);
      offsets = longer;
    }
    offsets[count] = end;
  }

  return { bytes: bytes.slice(0, end), offsets: offsets.slice(0, count + 1) };
}

/** Encodes `text` as UTF-8 at offset `at`, and returns the end offset. */
function putText(encoder: InstanceType<typeof TextEncoder>, text: string, bytes: Uint8Array, at: number): number {
  const { length } = text;
  if (length <= SHORT_STRING) {
    let seen = 0;
    for (let i = 0; i < length; i++) {
      const code = String.prototype.charCodeAt.call(text, i);
      bytes[at + i] = code;
      seen |= code;
    }
    if (seen < 0x80) return at + length;
  }
  return at + encoder.encodeInto(text, bytes.subarray(at)).written;
}

/** Returns the buffer, grown to at least twice its length if `more` bytes do not fit after `end`. */
function ensureCapacity(bytes: Uint8Array<ArrayBuffer>, end: number, more: number): Uint8Array<ArrayBuffer> {
  if (end + more <= bytes.length) return bytes;
  const longer = new Uint8Array(Math.max(2 * bytes.length, end + more));
  longer.set(bytes.subarray(0, end));
  return longer;
}

/** Distinguishes packed keys from an iterable of keys. */
export const isPacked = (keys: object): keys is PackedKeys => 'bytes' in keys && 'offsets' in keys;

/** Reads the two arrays once, and verifies that every key lies within the bytes before anything is hashed. */
export function checkPacked({ bytes, offsets }: PackedKeys): PackedKeys {
  if (!isUint8Array(bytes) || Object.prototype.toString.call(offsets) !== '[object Uint32Array]') {
    throw withCode(new TypeError('packed keys must be { bytes: Uint8Array, offsets: Uint32Array }'), 'packed-type');
  }

  const count = offsets.length;
  let before = 0;
  for (let i = 0; i < count; i++) {
    const offset = offsets[i]!;
    if (offset < before) throw badOffsets(bytes, `${offset} after ${before}`);
    before = offset;
  }

  // The offsets are non-decreasing, so only the last one needs a bounds check.
  if (count === 0 || before > bytes.length) throw badOffsets(bytes, count === 0 ? 'none' : `${before}`);
  return { bytes, offsets };
}

const badOffsets = ({ length }: Uint8Array, got: string): RangeError =>
  withCode(
    new RangeError(`a batch of n packed keys must have n + 1 non-decreasing offsets within 0..${length}, got ${got}`),
    'packed-offsets',
  );

/** The error for a value that is not a collection of keys. */
export const keysTypeError = (got: string): TypeError =>
  withCode(
    new TypeError(
      `keys must be an iterable of keys (not a single string or Uint8Array), a 64-bit typed array or packed keys, got ${got}`,
    ),
    'keys-type',
  );
