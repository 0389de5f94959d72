import { wrongType } from './bad-option.ts';
import { type DecodeCode, DecodeError } from './errors.ts';

/**
 * A function that reads one value: `readU8`, `readVarint`, or your own. `field` names the value in errors. It is empty
 * inside `readList`, `readNullable` and `readNested`, which have put their field into the path already.
 */
export type Read<T> = (reader: ByteReader, field: string) => T;

/** The enclosing list or nested value, used to build field paths for errors. */
export interface Scope {
  /** Returns the full path of a field in this scope. */
  path(field: string): string;
}

/**
 * A bounds-checked cursor over untrusted bytes. Pass it to functions such as {@link readVarint}; custom read functions
 * can build on `take`. Field paths are assembled only when an error occurs. Do not use a reader after it has thrown.
 *
 * @example
 * ```ts
 * import { ByteReader, readString, readVarint } from '@dsys/codec';
 *
 * const reader = new ByteReader(Uint8Array.of(7, 2, 0x6e, 0x31));
 * const vote = { term: readVarint(reader, 'term'), votedFor: readString(reader, 'votedFor', 64) };
 * reader.end();
 * console.log(vote.term, vote.votedFor); // → 7 n1
 * ```
 */
export class ByteReader {
  /** The input itself, not a copy. `readBytes` returns views into it. */
  readonly bytes: Uint8Array;
  /** Offset of the next read. */
  offset = 0;
  /** Offset of the latest read, for errors. */
  fieldOffset = 0;
  /** The enclosing list or nested value, or `null` at the top level. */
  scope: Scope | null = null;
  /** @internal The format version that selects the fields and kinds of a field table. */
  formatVersion = 1;

  constructor(bytes: Uint8Array) {
    // `instanceof` would fail for arrays of another realm: an iframe, `node:vm`, some test runners.
    if (bytes?.BYTES_PER_ELEMENT !== 1) throw wrongType('bytes', 'a Uint8Array', bytes);
    this.bytes = bytes;
  }

  /** Number of unread bytes. */
  get remaining(): number {
    return this.bytes.length - this.offset;
  }

  /** Consumes `byteCount` bytes and returns their offset. Throws if fewer remain. */
  take(byteCount: number, field: string): number {
    const at = this.offset;
    this.fieldOffset = at;
    if (!(byteCount <= this.bytes.length - at)) throw this.truncated(field, byteCount);
    this.offset = at + byteCount;
    return at;
  }

  /** Throws if there are trailing bytes. Call it after decoding a message. */
  end(): void {
    this.fieldOffset = this.offset;
    if (this.remaining > 0) throw this.invalid('end', 'no more bytes', this.remaining, 'decode-trailing-bytes');
  }

  /**
   * Creates the error for an invalid value in the field that was just read. The caller throws it: `throw
   * reader.invalid('type', 'a message type 1..6', type)`.
   */
  invalid(field: string, expected: string, found: unknown, code: DecodeCode = 'decode-invalid-value'): DecodeError {
    return new DecodeError(code, {
      offset: this.fieldOffset,
      field: this.scope?.path(field) ?? field,
      expected,
      // The value is untrusted, so truncate it and escape control characters.
      found: JSON.stringify(String(found).slice(0, 60)).slice(1, -1) || 'nothing',
    });
  }

  /** Returns the error for a field that doesn't fit into the remaining bytes. */
  truncated(field: string, byteCount: number): DecodeError {
    return this.invalid(field, `${byteCount} byte${byteCount === 1 ? '' : 's'}`, this.remaining, 'decode-truncated');
  }
}

/** Returns `value`, or throws if it exceeds `max`. A maximum of NaN rejects every value. */
export function atMost(reader: ByteReader, field: string, max: number, value: number, unit = ''): number {
  if (value <= max) return value;
  throw reader.invalid(field, `at most ${max}${unit}`, value, 'decode-too-large');
}
