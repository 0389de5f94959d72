/** The tests that every wire and storage format must pass. */
import { isDecodeError } from '@dsys/codec';
import { codecLaws } from '@dsys/codec/testing';
import { describe, expect, test } from 'vitest';

export interface Format<T> {
  readonly encode: (value: T) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => T;
  /** Sample values by name. */
  readonly samples: Readonly<Record<string, T>>;
  /** The released encoding of each sample, in hexadecimal. */
  readonly frozen: Readonly<Record<string, string>>;
  /** Number of message or record types, all of which the samples must cover. */
  readonly typeCount: number;
  /** Returns the messages or records in a sample that is a batch. */
  readonly partsOf?: (sample: T) => readonly unknown[];
  /** Number of random inputs for each property. */
  readonly runs: number;
  /** Size limit for the samples that are fuzzed byte by byte. By default, all samples are. */
  readonly fuzzBelowBytes?: number;
}

/** Declares the tests of a format: its frozen bytes, and the properties of `@dsys/codec/testing`. */
export function describeFormat<T>(what: string, format: Format<T>): void {
  const {
    encode,
    decode,
    samples,
    frozen,
    typeCount,
    partsOf = (sample) => [sample],
    runs,
    fuzzBelowBytes = Infinity,
  } = format;

  describe(what, () => {
    test('every sample encodes to its frozen bytes and decodes from them', () => {
      const encoded = Object.entries(samples).map(([name, sample]) => [name, encode(sample).toHex()]);
      expect(Object.fromEntries(encoded)).toEqual(frozen);
      for (const [name, text] of Object.entries(frozen)) {
        expect(decode(Uint8Array.fromHex(text)), name).toEqual(samples[name]);
      }
    });

    test('the samples cover every type', () => {
      const parts = Object.values(samples).flatMap((sample) => partsOf(sample)) as { type: string }[];
      expect(new Set(parts.map(({ type }) => type)).size).toBe(typeCount);
    });

    test('a newer format version is rejected', () => {
      const bytes = Uint8Array.fromHex(Object.values(frozen)[0]!).with(0, 255);
      expect(rejectionOf(() => decode(bytes))).toBe('decode-unknown-version version');
    });

    const fuzzed = Object.values(samples).filter((sample) => encode(sample).length < fuzzBelowBytes);
    for (const { name, check } of codecLaws({ encode, decode, samples: fuzzed }, { runs })) test(name, check);
  });
}

/** Decodes `bytes` from the middle of a large buffer, and returns the most memory that a decoded byte array retains. */
export function retainedBytes(bytes: Uint8Array, decode: (bytes: Uint8Array) => unknown): number {
  const socketBuffer = new Uint8Array(64 << 10);
  socketBuffer.set(bytes, 100);
  return largestBuffer(decode(socketBuffer.subarray(100, 100 + bytes.length)));
}

function largestBuffer(value: unknown): number {
  if (value instanceof Uint8Array) return value.buffer.byteLength;
  return typeof value === 'object' && value !== null ? Math.max(0, ...Object.values(value).map(largestBuffer)) : 0;
}

/** Returns the code and the field of the `DecodeError` that `decode` throws, or null if it succeeds. */
export function rejectionOf(decode: () => unknown): string | null {
  try {
    decode();
    return null;
  } catch (error) {
    if (isDecodeError(error)) return `${error.code} ${error.field}`;
    throw error;
  }
}
