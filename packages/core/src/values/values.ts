/**
 * Serializes arguments, results and state as CBOR (RFC 8949). A replica that restores a snapshot must behave exactly
 * like one that applied every command, so the encoding preserves everything that a command can observe: the order of
 * keys, shared and circular references, `-0` and lone surrogates. A value that it cannot preserve is rejected.
 *
 * These functions run without a pause. `state-serializer.ts` runs the same codec in time slices.
 */
import { Decoder, type ValueCheck } from './cbor/decoder.ts';
import { Encoder } from './cbor/encoder.ts';
import { isObject } from './cbor/format.ts';
import { Scanner } from './cbor/scanner.ts';
import type { Source } from './cbor/walker.ts';
import { CborWriter } from './cbor/writer.ts';
import { fullFormat, type RegisteredTypes, type ValueFormat } from './value-format.ts';

/** The steps of a traversal between two checks of the size. Checking at every step would slow down all values. */
const STEPS = 2 ** 12;
const MAX_SPARE_BYTES = 2 ** 16;
/** An empty writer for the next call, because allocating one takes longer than encoding a small value. */
let spareWriter: CborWriter | null = null;

/**
 * Serializes a value.
 *
 * @param name - The value's name in error messages, such as `state`.
 * @param isState - Whether to reject a `Buffer`. It is decoded as a `Uint8Array`, which has different methods.
 * @param maxBytes - The limit on the result, which also bounds the time and memory that an oversized value costs.
 * @throws TypeError with the path of the first part that cannot be serialized.
 * @throws ValueTooLarge if the result would exceed `maxBytes`.
 */
export function encodeValue(
  value: unknown,
  name: string,
  isState = false,
  format?: ValueFormat,
  maxBytes?: number,
): Uint8Array {
  return written({ value, name, isState, format, maxBytes }).take();
}

/** Like {@link encodeValue}, but it also rejects every part that decoding would not restore exactly. */
export const encodeLosslessly = (value: unknown, name: string, format?: ValueFormat): Uint8Array =>
  written({ value, name, isState: true, format, refusesLosses: true }).take();

/** Like {@link encodeValueView}, for the result of a function. It serializes `resolve(part)` in place of each part. */
export const encodeResultView = (result: unknown, format: ValueFormat, resolve?: Source['resolve']): Uint8Array =>
  written({ value: resolve ? resolve(result) : result, name: 'result', isState: false, format, resolve }).takeView();

/** Like {@link encodeValue}, but it saves a copy. The bytes are valid only until the next value is serialized. */
export const encodeValueView = (value: unknown, name: string, format?: ValueFormat, maxBytes?: number): Uint8Array =>
  written({ value, name, isState: false, format, maxBytes }).takeView();

/** Returns a writer with the value's bytes, which the caller must take at once. */
function written(source: Source): CborWriter {
  const shared = isObject(source.value) ? sharedObjectsOf(source) : null;
  const writer = spareWriter ?? new CborWriter();
  spareWriter = null; // A getter in the value may throw, or call this function.

  const encoder = new Encoder(source, shared, writer);
  for (let isComplete = false; !isComplete;) {
    isComplete = encoder.advance(STEPS);
    encoder.checkSize(writer.length);
  }

  if (writer.length <= MAX_SPARE_BYTES) spareWriter = writer;
  return writer;
}

function sharedObjectsOf(source: Source): Set<object> | null {
  const scanner = new Scanner(source);
  while (!scanner.advance(STEPS));
  return scanner.shared;
}

/** Returns a deep copy with the same rules as {@link encodeValue}. */
export const copyValue = <T>(value: T, name: string, format?: ValueFormat): T =>
  isObject(value) || typeof value === 'function'
    ? (decodeValue(encodeValue(value, name, false, format), format) as T)
    : value;

/**
 * Deserializes the output of {@link encodeValue}. The result shares no memory with `bytes`.
 *
 * @throws Error if the bytes are malformed.
 */
export function decodeValue(bytes: Uint8Array, format?: ValueFormat): unknown {
  return decodeValueAt(bytes, 0, format);
}

/** Like {@link decodeValue}, for the bytes from an offset on. Creating a view would cost as much as decoding a small value. */
export const decodeValueAt = (
  bytes: Uint8Array,
  start: number,
  format?: ValueFormat,
  checkShared?: ValueCheck,
): unknown => Decoder.decodeWhole(bytes, start, format, checkShared);

/** Whether a serialized state has a Temporal value without a registered type. */
export function holdsTemporal(bytes: Uint8Array, types: RegisteredTypes): boolean {
  const decoder = new Decoder(fullFormat(types));
  decoder.write(bytes);
  decoder.end();
  return decoder.hasReadTemporal;
}

/** Whether every release can decode these bytes. */
export function isInBasicFormat(bytes: Uint8Array): boolean {
  try {
    decodeValue(bytes);
    return true;
  } catch {
    return false;
  }
}
