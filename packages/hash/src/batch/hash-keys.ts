/**
 * Hashes an array of keys into a scratch buffer. With the WebAssembly kernel, consecutive keys of the same type are
 * hashed in one call. Without it, each key is hashed separately.
 *
 *     'a' 'bc' 'd' 7 8 bytes 'e' …      texts: concatenated, encoded once, then split by offset
 *     └── texts ─┘ └─┘ └───┘ └────      words: integers, written directly to the lanes
 *                words bytes texts      bytes: concatenated
 *
 * Reading a string costs more than hashing it. It is fastest to concatenate the keys and encode them together. For
 * 16-character keys on Node.js 26, `join` takes about 1.5 times as long, `charCodeAt` 3 times, and one `encodeInto` call
 * per key 5 times.
 */
import { type HashedKey, hashedLanes } from '../keys/hashed-key.ts';
import { isUint8Array } from '../keys/is-uint8-array.ts';
import { highOfInteger, type Key, textEncoder } from '../keys/key.ts';
import { BYTES, CAPACITY } from '../xxhash/xxh64-kernel.ts';
import type { Kernel, Scratch } from './scratch.ts';

type Keys = ArrayLike<Key | HashedKey>;

/** A string of this many UTF-16 code units always fits, since a unit takes at most 3 bytes. */
const MAX_TEXT: number = Math.floor(CAPACITY / 3);
/** Minimum number of strings for which batch encoding is worthwhile. */
export const FEW = 4;

/**
 * Hashes `count` keys, starting at index `from`, and writes the hashes to the start of `scratch.lanes`. Returns
 * `count`.
 */
export function hashKeys(scratch: Scratch, keys: Keys, from: number, count: number): number {
  const to = from + count;
  const { kernel } = scratch;
  if (kernel === null) {
    oneByOne(scratch, keys, from, to, from);
  } else {
    kernel.ends[0] = 0;
    for (let i = from; i < to;) {
      const key = keys[i]!;
      let end = i;
      if (typeof key === 'string') {
        end = texts(scratch, kernel, keys, i, to, from);
      } else if (typeof key === 'number') {
        end = words(scratch, kernel, keys, i, to, from);
      } else if (isUint8Array(key)) {
        end = packed(kernel, keys, i, to, from);
      }

      // This key cannot be batched: it is too long, not a safe integer, a bigint, already hashed, or invalid.
      if (end === i) oneByOne(scratch, keys, i, ++end, from);
      i = end;
    }
  }
  return count;
}

/** Hashes each key in `keys[start, end)` separately. The hash of key i is stored in slot `i - from`. */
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
  if (count >= FEW && encode(kernel, text, count)) {
    kernel.hashRanges(start - from, count, BYTES);
  } else {
    oneByOne(scratch, keys, start, i, from);
  }

  return i;
}

/** Hashes consecutive safe integers in `keys[start, to)`. Returns the index after the last one. */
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

/** Hashes as many consecutive byte arrays in `keys[start, to)` as fit. Returns the index after the last one. */
function packed({ ends, bytes, hashRanges }: Kernel, keys: Keys, start: number, to: number, from: number): number {
  let i = start;
  let end = 0;
  for (; i < to; i++) {
    const key = keys[i]!;
    if (!isUint8Array(key) || end + key.length > CAPACITY) break;
    bytes.set(key, end);
    ends[i - start + 1] = end += key.length;
  }
  hashRanges(start - from, i - start, BYTES);
  return i;
}

/**
 * Encodes the concatenated keys as UTF-8 into the kernel's memory, and converts `ends` from UTF-16 offsets to byte
 * offsets. Returns false if a surrogate pair spans two keys, because its halves were then encoded as one character.
 */
export function encode({ ends, bytes }: Kernel, text: string, count: number): boolean {
  // If the byte count equals the code unit count, the text is ASCII and the offsets are already correct.
  if (textEncoder().encodeInto(text, bytes).written === text.length) return true;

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
