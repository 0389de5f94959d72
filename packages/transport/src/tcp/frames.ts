/**
 * Length-prefixed framing: a little-endian u32 length, followed by the payload. Lengths above the maximum frame size
 * are reserved for signals:
 *
 *     0 .. 0xfffffeff   frame
 *     0xffffff00 + r    goodbye with reason r
 *     0xfffffff0        heartbeat
 *     0xfffffff1        acknowledgement of a goodbye.
 *
 * **Allocation.** The reader never allocates based on an announced length. It holds only the bytes of a partial frame
 * that have arrived.
 *
 * **Retention.** A frame is a view, which keeps its entire `ArrayBuffer` alive: a 40-byte vote could retain a 64 KiB
 * read buffer. One `ArrayBuffer` per frame is too slow, at more than half a microsecond each in V8. Small frames are
 * therefore copied out of large chunks in runs of up to 8 KiB, with one buffer per run. A frame retains at most four
 * times its size or 16 KiB, whichever is larger.
 */
import type { Reason } from './reason.ts';
import { REASONS, reasonOf } from './reason.ts';

export const LENGTH_BYTES = 4;
const FIRST_SIGNAL = 0xffff_ff00;
const HEARTBEAT = 0xffff_fff0;
const GOODBYE_ACK = 0xffff_fff1;
const UNPINNED_BYTES = 16 * 1024;
const RUN_BYTES = 8 * 1024;

/** Receives decoded frames and signals. */
export interface FrameSink {
  onFrame(frame: Uint8Array): void;
  onGoodbye(reason: Reason): void;
  /** Returns whether an acknowledgement was expected. */
  onGoodbyeAck?(): boolean;
}

/** Writes a length at `at`. */
export function writeLength(bytes: Uint8Array, at: number, length: number): void {
  bytes[at] = length;
  bytes[at + 1] = length >>> 8;
  bytes[at + 2] = length >>> 16;
  bytes[at + 3] = length >>> 24;
}

function signal(word: number): Uint8Array {
  const bytes = new Uint8Array(LENGTH_BYTES);
  writeLength(bytes, 0, word);
  return bytes;
}

export const heartbeat = (): Uint8Array => signal(HEARTBEAT);
export const goodbyeAck = (): Uint8Array => signal(GOODBYE_ACK);
export const goodbye = (reason: Reason): Uint8Array => signal(FIRST_SIGNAL + REASONS.indexOf(reason));

/** Splits a byte stream into frames. It ignores all input after a protocol error or `stop`. */
export class FrameReader {
  /** The protocol error that stopped the reader, or `null`. */
  fault: Reason | null = null;
  private readonly maxFrameBytes: number;
  private readonly sink: FrameSink;
  private isStopped = false;
  /** The bytes of the partial frame's length prefix received so far. */
  private readonly head = new Uint8Array(LENGTH_BYTES);
  private headBytes = 0;
  /** The parts of the unfinished frame's body, and how many bytes are missing. */
  private parts: Uint8Array[] = [];
  private missing = 0;
  /** The copied run. It begins at `runStart` of the chunk that is being read. */
  private run: Uint8Array | null = null;
  private runStart = 0;

  constructor(maxFrameBytes: number, sink: FrameSink) {
    this.maxFrameBytes = maxFrameBytes;
    this.sink = sink;
  }

  /** Whether a frame is partially received. */
  get isUnfinished(): boolean {
    return this.headBytes > 0;
  }

  /** Stops delivering frames. */
  stop(): void {
    this.isStopped = true;
    this.parts = [];
  }

  push(chunk: Uint8Array): void {
    if (this.isStopped) return;

    const end = chunk.length;
    let at = this.headBytes > 0 ? this.resume(chunk) : 0;
    this.run = null;

    while (!this.isStopped && end - at >= LENGTH_BYTES) {
      const length = lengthAt(chunk, at);
      if (length > this.maxFrameBytes) {
        this.onSignal(length);
        at += LENGTH_BYTES;
        continue;
      }
      const stop = at + LENGTH_BYTES + length;
      if (stop > end) break;
      this.sink.onFrame(this.take(chunk, at + LENGTH_BYTES, length));
      at = stop;
    }

    this.run = null;
    if (!this.isStopped && at < end) this.begin(chunk, at);
  }

  /** Buffers the start of an incomplete frame. */
  private begin(chunk: Uint8Array, at: number): void {
    const rest = chunk.length - at;
    this.headBytes = Math.min(rest, LENGTH_BYTES);
    for (let i = 0; i < this.headBytes; i++) this.head[i] = chunk[at + i]!;
    if (rest < LENGTH_BYTES) return;
    this.missing = lengthAt(this.head, 0) - (rest - LENGTH_BYTES);
    if (rest > LENGTH_BYTES) this.keep(chunk, at + LENGTH_BYTES, chunk.length);
  }

  /** Continues a frame from an earlier chunk. Returns the offset in this chunk after the consumed bytes. */
  private resume(chunk: Uint8Array): number {
    let at = 0;
    if (this.headBytes < LENGTH_BYTES) {
      while (this.headBytes < LENGTH_BYTES && at < chunk.length) this.head[this.headBytes++] = chunk[at++]!;
      if (this.headBytes < LENGTH_BYTES) return at;
      const length = lengthAt(this.head, 0);
      if (length > this.maxFrameBytes) {
        this.headBytes = 0;
        this.onSignal(length);
        return at;
      }
      this.missing = length;
    }

    const taken = Math.min(this.missing, chunk.length - at);
    this.missing -= taken;
    if (this.missing > 0) {
      if (taken > 0) this.keep(chunk, at, at + taken);
      return chunk.length;
    }

    const frame = new Uint8Array(lengthAt(this.head, 0));
    let filled = 0;
    for (const part of this.parts) {
      frame.set(part, filled);
      filled += part.length;
    }

    frame.set(chunk.subarray(at, at + taken), filled);
    this.parts = [];
    this.headBytes = 0;
    this.sink.onFrame(frame);
    return at + taken;
  }

  /**
   * Keeps part of an unfinished frame. Small parts are copied together, since each would otherwise hold its whole chunk
   * in memory.
   */
  private keep(chunk: Uint8Array, from: number, to: number): void {
    const bytes = to - from;
    const last = this.parts.at(-1);
    if (last !== undefined && last.length + bytes <= RUN_BYTES) {
      const joined = new Uint8Array(last.length + bytes);
      joined.set(last);
      joined.set(chunk.subarray(from, to), last.length);
      this.parts[this.parts.length - 1] = joined;
    } else {
      this.parts.push(bytes * 4 < chunk.buffer.byteLength ? copy(chunk, from, to) : chunk.subarray(from, to));
    }
  }

  private take(chunk: Uint8Array, from: number, length: number): Uint8Array {
    const { buffer, byteOffset } = chunk;
    const pinned = buffer.byteLength;
    if (pinned <= UNPINNED_BYTES || length * 4 >= pinned) return new Uint8Array(buffer, byteOffset + from, length);
    if (length > RUN_BYTES) return copy(chunk, from, from + length);
    if (this.run === null || from + length - this.runStart > this.run.length) {
      this.run = copy(chunk, from, Math.min(from + RUN_BYTES, chunk.length));
      this.runStart = from;
    }
    return new Uint8Array(this.run.buffer, from - this.runStart, length);
  }

  private onSignal(word: number): void {
    if (word === HEARTBEAT) return;
    if (word === GOODBYE_ACK && this.sink.onGoodbyeAck?.()) return;
    if (word < FIRST_SIGNAL) {
      this.fault = 'oversized-frame';
    } else if (word > HEARTBEAT) {
      this.fault = 'malformed-frame';
    }
    this.stop();
    if (this.fault === null) this.sink.onGoodbye(reasonOf(word - FIRST_SIGNAL));
  }
}

/** Copies into a new buffer. `Buffer.prototype.slice` would return a view. */
const copy = (chunk: Uint8Array, from: number, to: number): Uint8Array =>
  Uint8Array.prototype.slice.call(chunk, from, to);

function lengthAt(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
}
