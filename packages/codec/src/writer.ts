import { mustBe, outOfRange } from './bad-option.js';
import { EncodeError } from './errors.js';
import { type OptionNames, resolveOptions } from './option-names.js';

/** A function that writes one value: `writeU8`, `writeVarint`, or your own. */
export type Write<T> = (writer: ByteWriter, value: T) => void;

/** Options of a `ByteWriter`. */
export interface ByteWriterOptions {
  /** Largest message, in bytes: a write that would pass it throws `EncodeError`. Default 64 MiB. */
  readonly maxBytes?: number;
  /**
   * Size of the first chunk, in bytes. Default 256; later ones double up to 32 KiB, or are as large as a message needs.
   * If it is the exact size of a message, the result of `finish` fills an `ArrayBuffer` of its own.
   */
  readonly chunkBytes?: number;
}

const OPTION_NAMES: OptionNames<ByteWriterOptions> = { maxBytes: true, chunkBytes: true };
const LARGEST_CHUNK = 32 * 1024;

/**
 * Writes messages one after the other into chunks of memory, and hands each over without copying it:
 *
 *     chunk   │ handed over │ handed over │ being written ··▸ │ free            │
 *                                         start               end             limit
 *
 * In V8, a new `Uint8Array` of more than 64 bytes takes some 600 ns, and a view into a chunk 20 ns. So keep one writer,
 * and begin each message with `reset()`, which throws away the rest of a failed one.
 */
export class ByteWriter {
  /** The chunk. A write may replace it, so read this field after `claim`. */
  buffer: Uint8Array<ArrayBuffer>;
  readonly maxBytes: number;
  /** Bytes before it have been handed over and are never written again. */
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

  /** Bytes of the message so far. */
  get length(): number {
    return this.#end - this.#start;
  }

  /** Moves past `byteCount` bytes and returns where they begin in `buffer`. */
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
   * Returns the message without a copy, and begins the next. The writer never changes the returned bytes. Messages
   * share an `ArrayBuffer`, so don't transfer it. A small message also keeps its whole chunk in memory; use
   * `view().slice()` for one that you keep for long.
   */
  finish(): Uint8Array<ArrayBuffer> {
    const bytes = this.view();
    this.#start = this.#end;
    // A chunk for one large message is not used again, since a small message in it would keep all of it in memory.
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

  /** Takes a new chunk and moves the unfinished message into it. */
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

/** The error for a number that is not in its range, or for a value that is no number. */
export function notEncodable(what: string, range: string, value: unknown): EncodeError {
  return new EncodeError('encode-out-of-range', mustBe(what, range, value));
}

function checkOption(option: string, value: number): void {
  if (Number.isSafeInteger(value) && value >= 0) return;
  throw outOfRange(option, 'an integer from 0', value);
}
