/**
 * Encoding and decoding errors. Each has a stable `code` and a human-readable message:
 *
 *     nodes[3].weight at byte 41: expected at most 1000000, found 4294967295
 *     └── field ────┘ └ offset ┘           └─ expected ───┘        └ found ┘
 */
import { BrandedError, BrandedRangeError } from './branded-error.ts';

/** Reason why decoding failed. Later releases may add codes, but existing ones keep their meaning. */
export type DecodeCode =
  /** The input ends in the middle of a value. Check that the whole file or message was written and read. */
  | 'decode-truncated'
  /** The input has bytes after the value. Pass only the encoded bytes, and not the larger buffer that contains them. */
  | 'decode-trailing-bytes'
  /**
   * A length, a count or a number is above its maximum. If you trust the input and the decoder has an option for that
   * limit, raise it.
   */
  | 'decode-too-large'
  /**
   * The encoding is not canonical, for example an overlong varint or a NaN with a payload. Correct the program that
   * wrote it, or encode the value again with this library.
   */
  | 'decode-not-canonical'
  /**
   * The value is well formed, but not allowed in this field. Check that the writer and the reader agree on the field
   * that the message names.
   */
  | 'decode-invalid-value'
  /** A string is not valid UTF-8. Write text as UTF-8, and binary data as bytes. */
  | 'decode-invalid-utf8'
  /**
   * The input does not start with the envelope's magic number. Check that this library wrote it, and that it was not
   * converted to text on the way.
   */
  | 'decode-not-an-envelope'
  /** The envelope is intact, but has a different kind. Decode it with the class that wrote it. */
  | 'decode-other-kind'
  /** The envelope is intact, but was written by a newer release. Upgrade to read it. */
  | 'decode-newer-version'
  /**
   * The format version is no longer supported, or never existed. Read the data with the release that wrote it, or
   * rebuild it.
   */
  | 'decode-unknown-version'
  /** The checksum does not match, so the data is corrupted. Use another copy, or rebuild it from its source. */
  | 'decode-damaged';

/** The details of a {@link DecodeError}. */
export interface DecodeErrorDetails {
  /** Offset of the invalid field in the reader's input. */
  readonly offset: number;
  /** Path of the invalid field, such as `nodes[3].weight`. */
  readonly field: string;
  /** Description of the valid values. */
  readonly expected: string;
  /** Description of the actual value. */
  readonly found: string;
}

/**
 * Thrown when the input is invalid. Decoding never returns a partial value.
 *
 * @example
 * ```ts
 * import { ByteReader, type DecodeError, readU32 } from '@dsys/codec';
 *
 * try {
 *   readU32(new ByteReader(Uint8Array.of(1)), 'term');
 * } catch (error) {
 *   console.log((error as DecodeError).message); // → term at byte 0: expected 4 bytes, found 1
 * }
 * ```
 */
export class DecodeError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/codec DecodeError';
  override readonly name: string = 'DecodeError';
  /** The reason for the failure. */
  readonly code: DecodeCode;
  /** Offset of the invalid field in the reader's input. */
  readonly offset: number;
  /** Path of the invalid field, such as `nodes[3].weight`. */
  readonly field: string;
  /** Description of the valid values. */
  readonly expected: string;
  /** Description of the actual value. */
  readonly found: string;

  constructor(code: DecodeCode, { offset, field, expected, found }: DecodeErrorDetails) {
    super(`${field} at byte ${offset}: expected ${expected}, found ${found}`);
    this.code = code;
    this.offset = offset;
    this.field = field;
    this.expected = expected;
    this.found = found;
  }
}

/**
 * Tests for a {@link DecodeError} by its code.
 *
 * @example
 * ```ts
 * import { isDecodeError } from '@dsys/codec';
 *
 * declare const error: unknown;
 * if (isDecodeError(error)) console.log(error.code, error.field, error.offset);
 * ```
 */
export function isDecodeError(error: unknown): error is DecodeError {
  const code = (error as { code?: unknown } | null | undefined)?.code;
  return typeof code === 'string' && code.startsWith('decode-');
}

/** Reason why encoding failed. */
export type EncodeCode =
  /**
   * The number does not fit the field: it is too large, negative, fractional or NaN. Correct the number, or use a field
   * type that can hold it.
   */
  | 'encode-out-of-range'
  /**
   * A byte string, a string or the whole message is above its maximum. Split the data, or raise the maximum for both
   * the writer and the reader.
   */
  | 'encode-too-large'
  /**
   * The string has a lone surrogate, which UTF-8 cannot represent. Call `toWellFormed()` on it, and avoid cutting a
   * string inside a surrogate pair.
   */
  | 'encode-not-well-formed';

/**
 * Thrown when a value cannot be encoded in its field. It indicates a mistake by the caller.
 *
 * @example
 * ```ts
 * import { ByteWriter, EncodeError, writeVarint } from '@dsys/codec';
 *
 * try {
 *   writeVarint(new ByteWriter(), -1);
 * } catch (error) {
 *   if (!(error instanceof EncodeError)) throw error;
 *   console.log(error.code, error.message);
 * }
 * ```
 */
export class EncodeError extends BrandedRangeError {
  protected static override readonly errorBrand: string = '@dsys/codec EncodeError';
  override readonly name: string = 'EncodeError';
  /** The reason for the failure. */
  readonly code: EncodeCode;

  constructor(code: EncodeCode, message: string) {
    super(message);
    this.code = code;
  }
}
