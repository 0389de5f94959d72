import { wrongType } from './bad-option.ts';
import { isByteLike } from './byte-like.ts';

/** Concatenates byte arrays into a new array. */
export function joinBytes(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  if (!Array.isArray(parts) || parts.some((part) => !ArrayBuffer.isView(part) || !isByteLike(part))) {
    throw wrongType('parts', 'an array of Uint8Arrays', parts);
  }

  let length = 0;
  for (const part of parts) length += part.length;
  const all = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }

  return all;
}
