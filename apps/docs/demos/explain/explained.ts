/** The explanation of a blob: its parts, byte by byte, its meaning, and the forms that it can be turned into. */

/** Some bytes that belong together. */
export interface Part {
  /** First byte, and the one after the last. */
  readonly from: number;
  readonly to: number;
  readonly name: string;
  /** The bytes, read. */
  readonly value: string;
  /** The purpose of these bytes. */
  readonly meaning: string;
  readonly kind: 'head' | 'data';
}

/** Equivalent encodings. */
export interface Form {
  readonly id: string;
  readonly title: string;
  /** The use of this form. */
  readonly purpose: string;
  make(): Uint8Array;
}

/** A form that this blob can't be turned into. */
export interface Refusal {
  readonly title: string;
  readonly why: string;
}

export interface Explained {
  readonly engine: string;
  /** In one sentence. */
  readonly what: string;
  readonly parts: readonly Part[];
  /** The estimated item count, with bounds at two standard errors. Bounds are absent if the format specifies none. */
  readonly count: { readonly estimate: number; readonly lower?: number; readonly upper?: number };
  readonly facts: readonly (readonly [name: string, value: string])[];
  readonly forms: readonly Form[];
  readonly refusals: readonly Refusal[];
  /** The blob's answer about a key, as a sentence. */
  ask(key: string): string;
  /** How to read it with the package. */
  readonly code: readonly string[];
}

export const hex = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');

/** `n` bits from bit `at` on; the first bit of a byte is its highest (`high`) or its lowest. */
export function bitsAt(bytes: Uint8Array, at: number, n: number, order: 'high' | 'low'): number {
  let value = 0;
  for (let i = 0; i < n; i++) {
    const byte = bytes[(at + i) >>> 3]!;
    const bit = order === 'high' ? (byte >>> (7 - ((at + i) & 7))) & 1 : (byte >>> ((at + i) & 7)) & 1;
    value = order === 'high' ? value * 2 + bit : value + bit * 2 ** i;
  }
  return value;
}
