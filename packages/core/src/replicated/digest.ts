/**
 * The *digest* of a call is a 32-bit hash of its writes: their paths, keys and values. Reads, results and errors are not
 * part of it, and a call that writes nothing has the digest 0. It detects accidents, and is no defence against an attacker.
 *
 * Guarantee: a digest depends only on the call, the format level and the state. It does not depend on what the process has
 * run or queried before, on whether the state came from a snapshot, or on what other code reads after the command returns.
 */
import { xxh32 } from '@dsys/codec';

/**
 * Raise it whenever the same writes get another digest, or an upgrade after a crash would be refused. That includes a change
 * to what the savepoints of this project's classes show. Records of other versions are ignored, so it needs no format level.
 */
export const DIGEST_VERSION = 1;

export const NO_WRITES = 0;

/** Each value starts with one of these, so that `1`, `'1'` and `1n` differ. */
const TAG = { integer: 1, float: 2, text: 3, bytes: 4, other: 5 } as const;

/** Below this length, creating views of words costs more than it saves. */
const MIN_BYTES_FOR_WORDS = 256;

const float = /* @__PURE__ */ new DataView(/* @__PURE__ */ new ArrayBuffer(8));

/** Returns the digest after one more primitive value. All objects and functions count as the same value. */
export function withValue(digest: number, value: unknown): number {
  switch (typeof value) {
    case 'number':
      return withNumber(digest, value);
    case 'string':
      return withText(mix(digest, TAG.text), value);
    case 'object':
    case 'function':
      return withText(mix(digest, TAG.other), value === null ? 'null' : '');
    default:
      return withText(mix(digest, TAG.other), String(value));
  }
}

export const withBytes = (digest: number, bytes: Uint8Array): number => mix(mix(digest, TAG.bytes), xxh32(bytes));

/**
 * Returns the digest of a change to bytes, or null if they are equal. It skips their common start and end, and hashes the
 * rest. So it is a single pass, which can replace a comparison.
 */
export function digestOfChange(before: Uint8Array, after: Uint8Array): number | null {
  const start = commonStart(before, after);
  if (start === before.length && start === after.length) return null;

  const end = after.length - commonEnd(before.subarray(start), after.subarray(start));
  return withBytes(mix(mix(NO_WRITES, start), after.length), after.subarray(start, end));
}

function commonStart(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  let count = 0;
  if (length >= MIN_BYTES_FOR_WORDS) {
    const [x, y] = [wordsOf(a), wordsOf(b)];
    while (count + 4 <= length && x.getInt32(count, true) === y.getInt32(count, true)) count += 4;
  }
  while (count < length && a[count] === b[count]) count++;
  return count;
}

function commonEnd(a: Uint8Array, b: Uint8Array): number {
  let [i, j] = [a.length, b.length];
  if (Math.min(i, j) >= MIN_BYTES_FOR_WORDS) {
    const [x, y] = [wordsOf(a), wordsOf(b)];
    while (i >= 4 && j >= 4 && x.getInt32(i - 4, true) === y.getInt32(j - 4, true)) {
      i -= 4;
      j -= 4;
    }
  }
  while (i > 0 && j > 0 && a[i - 1] === b[j - 1]) {
    i--;
    j--;
  }
  return a.length - i;
}

const wordsOf = ({ buffer, byteOffset, length }: Uint8Array): DataView => new DataView(buffer, byteOffset, length);

function withNumber(digest: number, value: number): number {
  if (Object.is(value | 0, value)) return mix(mix(digest, TAG.integer), value);
  if (Number.isNaN(value)) return mix(digest, TAG.float); // Its bits depend on the processor.

  float.setFloat64(0, value);
  return mix(mix(mix(digest, TAG.float), float.getInt32(0)), float.getInt32(4));
}

function withText(digest: number, text: string): number {
  let next = mix(digest, text.length);
  for (let i = 1; i < text.length; i += 2) next = mix(next, (text.charCodeAt(i - 1) << 16) | text.charCodeAt(i));
  return text.length % 2 === 0 ? next : mix(next, text.charCodeAt(text.length - 1));
}

/** A round of MurmurHash3. For a given digest, no two words give the same result. */
function mix(digest: number, word: number): number {
  const scaled = Math.imul(word, 0xcc9e2d51);
  const mixed = digest ^ Math.imul((scaled << 15) | (scaled >>> 17), 0x1b873593);
  return (Math.imul((mixed << 13) | (mixed >>> 19), 5) + 0xe6546b64) | 0;
}
