import { mustBe, outOfRange } from './bad-option.ts';
import { EncodeError } from './errors.ts';
import { type OptionNames, resolveOptions } from './option-names.ts';

/** A function that writes one value: `writeU8`, `writeVarint`, or your own. */
export type Write<T> = (writer: ByteWriter, value: T) => void;

/** Options of a `ByteWriter`. */
export interface ByteWriterOptions {
  /**
   * Maximum message size in bytes. A write that would exceed it throws {@link EncodeError}.
   *
   * @defaultValue 64 MiB
   */
  readonly maxBytes?: number;
  /**
   * Size of the first buffer (chunk) in bytes. Later chunks double in size up to 32 KiB, or are as large as a message
   * needs. If this equals the message size, the result of `finish` fills its `ArrayBuffer` exactly.
   *
   * @defaultValue 256
   */
  readonly chunkBytes?: number;
}

const OPTION_NAMES: OptionNames<ByteWriterOptions> = { maxBytes: true, chunkBytes: true };
const LARGEST_CHUNK = 32 * 1024;

/**
 * Encodes consecutive messages into shared buffers, and returns each one without copying. In V8, allocating a
 * `Uint8Array` of more than 64 bytes takes about 600 ns, and creating a view takes 20 ns. Reuse one writer, and call
 * `reset()` before each message to discard anything that a failed write left behind.
 *
 * @example
 * ```ts
 * import { ByteWriter, writeString, writeVarint } from '@dsys/codec';
 *
 * const writer = new ByteWriter();
 * writeVarint(writer, 7);
 * writeString(writer, 'n1');
 * console.log(writer.finish().join()); // → 7,2,110,49
 * ```
 */
export class ByteWriter {
  /** The current chunk. `claim` may replace it, so read this field after calling `claim`. */
  buffer: Uint8Array<ArrayBuffer>;
  /** Maximum message size in bytes. */
  readonly maxBytes: number;
  /** @internal The format version that selects the fields and kinds of a field table. */
  formatVersion = 1;
  /** Start of the current message. Earlier bytes have been returned by `finish` and are never overwritten. */
  #start = 0;
  #end = 0;
  #limit = 0;
  #chunkBytes: number;

  constructor(options: ByteWriterOptions = {}) {
    const { maxBytes = 64 * 1024 * 1024, chunkBytes = 256 } = resolveOptions('ByteWriter', options, OPTION_NAMES);
    checkOption('maxBytes', maxBytes);
    checkOption('chunkBytes', chunkBytes);
    this.maxBytes = maxBytes;
    this.#chunkBytes = chunkBytes;
    this.buffer = new Uint8Array(chunkBytes);
    this.reset();
  }

  /** Size of the current message in bytes. */
  get length(): number {
    return this.#end - this.#start;
  }

  /** Reserves `byteCount` bytes and returns their offset in `buffer`. */
  claim(byteCount: number): number {
    if (byteCount > this.#limit - this.#end) this.#grow(byteCount);
    const at = this.#end;
    this.#end = at + byteCount;
    return at;
  }

  /** The message so far, as a view that is valid until the next call. */
  view(): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.buffer.buffer, this.#start, this.length);
  }

  /**
   * Returns the message without copying, and starts the next one. The writer never modifies the returned bytes.
   * Messages share an `ArrayBuffer`, so do not transfer it. A small message retains its whole chunk; use
   * `view().slice()` for a long-lived message.
   */
  finish(): Uint8Array<ArrayBuffer> {
    const bytes = this.view();
    this.#start = this.#end;
    // Do not reuse an oversized chunk, because a small message in it would retain all of it.
    if (this.buffer.length > this.#chunkBytes) {
      this.buffer = new Uint8Array();
      this.#start = 0;
    }
    this.reset();
    return bytes;
  }

  /** Throws away all bytes since the last `finish`. */
  reset(): void {
    this.#end = this.#start;
    this.#limit = Math.min(this.buffer.length, this.#start + this.maxBytes);
  }

  /** Allocates a new chunk and moves the current message into it. */
  #grow(byteCount: number): void {
    const message = this.view();
    const needed = message.length + byteCount;
    checkLength('message', this.maxBytes, needed);
    this.#chunkBytes = Math.max(this.#chunkBytes, Math.min(this.#chunkBytes * 2, LARGEST_CHUNK));
    this.buffer = new Uint8Array(Math.max(this.#chunkBytes, Math.min(needed * 2, this.maxBytes)));
    this.buffer.set(message);
    this.#start = 0;
    this.reset();
    this.#end = message.length;
  }
}

/** Throws when a length is above its maximum, or the maximum is NaN. */
export function checkLength(what: string, maxBytes: number, byteCount: number): void {
  if (byteCount <= maxBytes) return;
  throw new EncodeError('encode-too-large', `${what} must be at most ${maxBytes} bytes, got ${byteCount}`);
}

/** Creates the error for a value that is out of range or is not a number. */
export function notEncodable(what: string, range: string, value: unknown): EncodeError {
  return new EncodeError('encode-out-of-range', mustBe(what, range, value));
}

function checkOption(option: string, value: number): void {
  if (Number.isSafeInteger(value) && value >= 0) return;
  throw outOfRange(option, 'an integer from 0', value);
}
