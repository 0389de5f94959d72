/**
 * Hashes an array of keys into the lanes of a batch. With a kernel, each run of keys of the same type is hashed in one call. Without one, keys are hashed separately.
 *
 *     'a' 'bc' 'd' 7 8 bytes 'e' …      texts: put together to one string, encoded once, cut again
 *     └── texts ─┘ └─┘ └───┘ └────      words: put into the lanes as they are
 *                words bytes texts      bytes: concatenated
 *
 * Reading the strings takes the time, not hashing them. For 16 characters, Node 20: appended to one string and encoded
 * at once, 11 ns each; read by `charCodeAt`, 29; by an `encodeInto` each, 52; by `join` instead of appending, 16.
 */
import { type HashedKey, hashedLanes } from '../hashed-key.js';
import { isBytes } from '../is-bytes.js';
import { BYTES, CAPACITY } from '../kernel.js';
import { highOfInteger, type Key } from '../key.js';
import type { Kernel, Scratch } from './scratch.js';

type Keys = ArrayLike<Key | HashedKey>;

/** A string of this many UTF-16 code units always fits, since a unit takes at most 3 bytes. */
const MAX_TEXT: number = Math.floor(CAPACITY / 3);
/** A text of fewer keys is not worth encoding. */
export const FEW = 4;

let encoder: InstanceType<typeof TextEncoder> | undefined;

/** Hashes `count` keys from `from` on into the lanes of a scratch, from the first lane on, and returns how many. */
export function hashKeys(scratch: Scratch, keys: Keys, from: number, count: number): number {
  const to = from + count;
  const { kernel } = scratch;
  if (kernel === null) oneByOne(scratch, keys, from, to, from);
  else {
    kernel.ends[0] = 0;
    for (let i = from; i < to; ) {
      const key = keys[i]!;
      let end = i;
      if (typeof key === 'string') end = texts(scratch, kernel, keys, i, to, from);
      else if (typeof key === 'number') end = words(scratch, kernel, keys, i, to, from);
      else if (isBytes(key)) end = packed(kernel, keys, i, to, from);
      // This key fits into no run: it is huge, another number, a bigint, a hashed key, or invalid.
      if (end === i) oneByOne(scratch, keys, i, ++end, from);
      i = end;
    }
  }
  return count;
}

/** Hashes `keys[start, end)`; a key has the lane `index - from`. */
function oneByOne({ lanes, pair }: Scratch, keys: Keys, start: number, end: number, from: number): void {
  for (let i = start; i < end; i++) {
    hashedLanes(keys[i]!, pair);
    lanes[2 * (i - from)] = pair[0]!;
    lanes[2 * (i - from) + 1] = pair[1]!;
  }
}

/** Hashes the strings from `start` up to `to`, or as many as fit. Returns the index after the last one. */
function texts(scratch: Scratch, kernel: Kernel, keys: Keys, start: number, to: number, from: number): number {
  const { ends } = kernel;
  let text = '';
  let i = start;
  for (; i < to; i++) {
    const key = keys[i]!;
    if (typeof key !== 'string' || text.length + key.length > MAX_TEXT) break;
    text += key;
    ends[i - start + 1] = text.length;
  }
  const count = i - start;
  if (count >= FEW && encode(kernel, text, count)) kernel.hashRanges(start - from, count, BYTES);
  else oneByOne(scratch, keys, start, i, from);
  return i;
}

/** Does the same for integers. */
function words({ lanes }: Scratch, kernel: Kernel, keys: Keys, start: number, to: number, from: number): number {
  let i = start;
  for (; i < to; i++) {
    const key = keys[i]!;
    if (typeof key !== 'number' || !Number.isSafeInteger(key)) break;
    lanes[2 * (i - from)] = key;
    lanes[2 * (i - from) + 1] = highOfInteger(key);
  }
  kernel.hashWords(start - from, i - from);
  return i;
}

/** Does the same for bytes. */
function packed({ ends, bytes, hashRanges }: Kernel, keys: Keys, start: number, to: number, from: number): number {
  let i = start;
  let end = 0;
  for (; i < to; i++) {
    const key = keys[i]!;
    if (!isBytes(key) || end + key.length > CAPACITY) break;
    bytes.set(key, end);
    ends[i - start + 1] = end += key.length;
  }
  hashRanges(start - from, i - start, BYTES);
  return i;
}

/**
 * Writes the UTF-8 bytes of a text into the memory, and turns its ends from UTF-16 units into byte positions. Returns
 * false when one key ends in half a surrogate pair and the next begins with the other half, since together they are
 * another character.
 */
export function encode({ ends, bytes }: Kernel, text: string, count: number): boolean {
  encoder ??= new TextEncoder();
  // If there are as many bytes as units, the text is ASCII.
  if (encoder.encodeInto(text, bytes).written === text.length) return true;
  let at = 0;
  let units = 0;
  for (let i = 1; i <= count; i++) {
    const end = ends[i]!;
    while (units < end) {
      const lead = bytes[at]!;
      at += lead < 0x80 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
      units += lead < 0xf0 ? 1 : 2;
    }
    if (units > end) return false;
    ends[i] = at;
  }
  return true;
}
