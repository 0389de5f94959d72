/** The order of keys, and ranges of keys. */
import type { KeyRange } from './model.ts';

export const NO_BYTES: Uint8Array = /* @__PURE__ */ new Uint8Array(0);
/** As a key, the lowest one. As the end of a range, it means that the range has no end. */
export const ZERO_BYTE: Uint8Array = /* @__PURE__ */ new Uint8Array(1);

/** Compares lexicographically, and returns a negative number if `a` comes first. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) if (a[i] !== b[i]) return a[i]! - b[i]!;
  return a.length - b.length;
}

export const isSingleKey = ({ end }: KeyRange): boolean => end === undefined || end.length === 0;
export const isOpenEnded = ({ end }: KeyRange): boolean => end?.length === 1 && end[0] === 0;

export function rangeIncludes(range: KeyRange, key: Uint8Array): boolean {
  const order = compareBytes(key, range.key);
  if (isSingleKey(range)) return order === 0;
  return order >= 0 && (isOpenEnded(range) || compareBytes(key, range.end!) < 0);
}

/** Returns the range of all keys that start with a prefix. */
export function prefixRange(prefix: Uint8Array): KeyRange {
  const last = prefix.findLastIndex((byte) => byte < 0xff);
  if (last === -1) return { key: prefix.length === 0 ? ZERO_BYTE : prefix, end: ZERO_BYTE };
  const end = new Uint8Array(prefix.subarray(0, last + 1));
  end[last]!++;
  return { key: prefix, end };
}

/** Returns the key that directly follows this one. */
export function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
