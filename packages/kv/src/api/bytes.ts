/** Converts keys and values between the application's types and bytes. */
import { isUint8Array, outOfRange, wrongType } from '@dsys/codec';
import { compareBytes } from '../keys.ts';

/** A key or value. A string is stored as UTF-8. Bytes are copied, so you may reuse the buffer at once. */
export type Bytes = string | Uint8Array;

const encoder = /* @__PURE__ */ new TextEncoder();
const decoder = /* @__PURE__ */ new TextDecoder('utf-8', { ignoreBOM: true });
/** V8 allocates typed arrays up to this size on its heap, which is much faster than a call to `TextEncoder`. */
const MAX_SHORT_LENGTH = 64;
const MAX_SHARED_LENGTH = 1_024;
const SHARED_BYTES = 16 * 1_024;

/** The buffer of {@link valueBytesOf}. Its bytes before `sharedEnd` never change. */
let shared = /* @__PURE__ */ new Uint8Array(0);
let sharedEnd = 0;

function shortAscii(text: string): Uint8Array | null {
  if (text.length > MAX_SHORT_LENGTH) return null;
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 0x7f) return null;
    bytes[i] = code;
  }
  return bytes;
}

export const isBytes = (value: unknown): value is Bytes => typeof value === 'string' || isUint8Array(value);

/** Returns bytes that the caller can no longer change. */
export function bytesOf(argument: string, value: Bytes): Uint8Array {
  if (typeof value === 'string') return shortAscii(value) ?? encoder.encode(wellFormed(argument, value));
  if (isUint8Array(value)) return new Uint8Array(value);
  const hint = argument === 'value' ? ' (use putJson or JSON.stringify for other types)' : '';
  throw wrongType(argument, `a string or Uint8Array${hint}`, value);
}

/**
 * Like {@link bytesOf}, for the value of a write. Small values share a buffer, because allocating one per write takes
 * longer than the rest of its encoding. The result keeps that buffer alive, so drop it when the request ends.
 */
export function valueBytesOf(value: Bytes): Uint8Array {
  if (!isBytes(value) || value.length <= MAX_SHORT_LENGTH || value.length > MAX_SHARED_LENGTH) {
    return bytesOf('value', value);
  }

  // UTF-8 needs at most three bytes per UTF-16 code unit.
  if (shared.length - sharedEnd < 3 * value.length) {
    shared = new Uint8Array(SHARED_BYTES);
    sharedEnd = 0;
  }

  const start = sharedEnd;
  if (typeof value === 'string') {
    sharedEnd += encoder.encodeInto(wellFormed('value', value), shared.subarray(start)).written;
  } else {
    shared.set(value, start);
    sharedEnd += value.length;
  }
  return shared.subarray(start, sharedEnd);
}

/** UTF-8 would replace every lone surrogate with U+FFFD, so different strings would become the same key. */
function wellFormed(argument: string, text: string): string {
  if (!text.isWellFormed()) throw outOfRange(argument, 'a string without lone surrogates', text);
  return text;
}

export function keyOf(argument: string, key: Bytes): Uint8Array {
  const bytes = bytesOf(argument, key);
  if (bytes.length === 0) throw outOfRange(argument, 'at least one byte long', key);
  return bytes;
}

export const textOf = (bytes: Uint8Array): string => decoder.decode(bytes);

/** Decodes UTF-8, or returns `null` if the bytes are invalid. `textOf` gives different invalid bytes the same text. */
export function losslessTextOf(bytes: Uint8Array): string | null {
  const text = textOf(bytes);
  return text.includes('\ufffd') && compareBytes(encoder.encode(text), bytes) !== 0 ? null : text;
}
