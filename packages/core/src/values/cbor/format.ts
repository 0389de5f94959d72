/** The constants of CBOR (RFC 8949 §3), and the tags that a service's values use. */

export const MAJOR = { uint: 0, negint: 1, bytes: 2, string: 3, array: 4, map: 5, tag: 6, simple: 7 } as const;

/** The low five bits of an item of major type 7. */
export const SIMPLE = { false: 20, true: 21, null: 22, undefined: 23, float16: 25, float32: 26, float64: 27 } as const;

/** From https://www.iana.org/assignments/cbor-tags. `positive` and `negative` are for `bigint`. */
export const TAG = { positive: 2, negative: 3, named: 27, shared: 28, reference: 29, set: 258, map: 259 } as const;

/** A registered type is tag 27 around its prefixed name and its bytes. The prefix leaves all other names to the library. */
export const TYPE_PREFIX = 'x:';

/** The depth limit of arguments, and below format level 5 of all values, because earlier releases reject deeper ones. */
export const MAX_DEPTH = 500;

/** Work is counted in steps, so that it can be interrupted. A step is one value, or this many bytes of a long one. */
export const BYTES_PER_STEP = 64;

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

export function areEqualBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
