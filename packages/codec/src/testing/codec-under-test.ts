import type { Random } from './random.ts';

/** The codec under test, with sample values and a description of its format. */
export interface CodecUnderTest<T> {
  /** Encodes a value, or throws any error if it is invalid. Later calls must not modify the returned bytes. */
  readonly encode: (value: T) => Uint8Array;
  /** Decodes a value, or throws a `DecodeError`. It may keep views into its input, but must not modify it. */
  readonly decode: (bytes: Uint8Array) => T;
  /**
   * Sample values of every shape, or a function that generates one. Prefer small values, because every byte is mutated.
   */
  readonly samples: readonly T[] | ((random: Random) => T);
  /**
   * Compares two values.
   *
   * @defaultValue deep equality, in which -0 differs from 0 and a missing field differs from `undefined`
   */
  readonly equal?: (a: T, b: T) => boolean;
  /**
   * Values that `encode` must reject. It must still work afterwards.
   *
   * @defaultValue none
   */
  readonly unencodable?: readonly T[];
  /**
   * Whether the format has a checksum or signature, so that `decode` must reject every change.
   *
   * @defaultValue `false`
   */
  readonly checksummed?: boolean;
  /**
   * Access to the checksummed payload, so that it can be fuzzed too. Pass {@link insideEnvelope} or a custom
   * implementation.
   *
   * @defaultValue none
   */
  readonly inside?: ChecksummedPart;
  /**
   * Whether a truncated or extended encoding can be valid, for example because the last field extends to the end of the
   * input.
   *
   * @defaultValue `false`
   */
  readonly openEnded?: boolean;
  /**
   * Maximum bytes that `decode` may allocate for invalid input.
   *
   * @defaultValue 16 times the input's length, and at least 1 MiB
   */
  readonly maxAllocation?: number;
}

/** The part of an encoding that a checksum covers. */
export interface ChecksummedPart {
  /** Extracts the payload from a valid encoding. */
  readonly open: (bytes: Uint8Array) => Uint8Array;
  /** Replaces the payload in the original encoding, and recomputes the checksum. */
  readonly seal: (payload: Uint8Array, original: Uint8Array) => Uint8Array;
}

/** Options of `checkCodec`. */
export interface CheckOptions {
  /**
   * Random seed. The same seed produces the same cases.
   *
   * @defaultValue 1
   */
  readonly seed?: number;
  /**
   * Number of random inputs, and of randomly edited samples.
   *
   * @defaultValue 1,000
   */
  readonly runs?: number;
  /**
   * Number of samples to generate if `samples` is a function.
   *
   * @defaultValue 25
   */
  readonly sampleCount?: number;
  /**
   * ID of a single case to run, as printed by a failure.
   *
   * @defaultValue all cases
   */
  readonly only?: string;
}
