import { CallError } from '../rpc/failure.ts';

/** Buffered chunks are coalesced up to this size, because a small chunk can retain many times its size in memory. */
const JOINED_BYTES = 4096;

/** Callback from an incoming stream to its endpoint. */
export interface IncomingHost {
  /** Grants the sender credit up to this offset. */
  grant(offset: number): void;
}

/**
 * The receiving end of a stream. It buffers unread bytes, up to the flow-control window.
 *
 *     0 ── read ──┬── waiting ──┬── may come ──┐
 *              consumed      received       granted = consumed + window
 */
export class Incoming implements AsyncIterable<Uint8Array> {
  /** Whether all bytes have been received. */
  hasEnded = false;
  private readonly windowBytes: number;
  private readonly host: IncomingHost;
  private chunks: Uint8Array[] = [];
  /** Buffer of the last chunk if it was coalesced. It may have spare capacity. */
  private joined: ArrayBuffer | null = null;
  private received = 0;
  private consumed = 0;
  private granted = 0;
  private isIterated = false;
  private failure: CallError | null = null;
  private wake: (() => void) | null = null;

  constructor(windowBytes: number, host: IncomingHost) {
    this.windowBytes = windowBytes;
    this.host = host;
  }

  /** Whether all bytes have been received and read. */
  get isComplete(): boolean {
    return this.hasEnded && this.failure === null && this.consumed === this.received;
  }

  /** Grants the first window. */
  begin(): void {
    this.maybeGrant();
  }

  /** Buffers a chunk. Returns an error if it violates the protocol, or `null`. */
  push(offset: number, bytes: Uint8Array): CallError | null {
    if (this.hasEnded || bytes.length === 0) {
      return new CallError('malformed', 'received an empty chunk, or a chunk after the end of the stream');
    }
    if (offset !== this.received) {
      return new CallError('malformed', `received a chunk at offset ${offset}, expected ${this.received}`);
    }
    if (offset + bytes.length > this.granted) {
      return new CallError(
        'malformed',
        `received a chunk up to offset ${offset + bytes.length}, beyond the granted ${this.granted}`,
      );
    }

    this.received += bytes.length;
    this.keep(bytes);
    this.wake?.();
    return null;
  }

  private keep(bytes: Uint8Array): void {
    const last = this.chunks.at(-1);
    if (last === undefined || last.length + bytes.length > JOINED_BYTES) {
      this.chunks.push(bytes);
      return;
    }

    if (last.buffer !== this.joined) {
      this.joined = new ArrayBuffer(JOINED_BYTES);
      new Uint8Array(this.joined).set(last);
    }

    const both = new Uint8Array(this.joined, 0, last.length + bytes.length);
    both.set(bytes, last.length);
    this.chunks[this.chunks.length - 1] = both;
  }

  /** Handles the end of the stream. Returns an error if it violates the protocol, or `null`. */
  end(offset: number): CallError | null {
    if (this.hasEnded || offset !== this.received) {
      return new CallError(
        'malformed',
        `the stream ended at offset ${offset}, but ${this.received} bytes were received`,
      );
    }
    this.hasEnded = true;
    this.wake?.();
    return null;
  }

  /** Drops all waiting chunks. The reader gets the error. */
  fail(error: CallError): void {
    this.failure ??= error;
    this.chunks = [];
    this.wake?.();
  }

  [Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    if (this.isIterated) throw new TypeError('a stream can be read only once');
    this.isIterated = true;
    return this.read();
  }

  private async *read(): AsyncGenerator<Uint8Array> {
    while (true) {
      if (this.failure !== null) throw this.failure;

      const chunk = this.chunks.shift();
      if (chunk !== undefined) {
        yield chunk;
        // A chunk counts against the window until the reader asks for the next one.
        this.consumed += chunk.length;
        this.maybeGrant();
      } else if (this.hasEnded) {
        return;
      } else {
        await new Promise<void>((resolve) => {
          this.wake = resolve;
        });
      }
    }
  }

  /** Grants credit in steps of at least half a window, to avoid one message per chunk. */
  private maybeGrant(): void {
    const limit = this.consumed + this.windowBytes;
    if (this.hasEnded || (limit - this.granted) * 2 < this.windowBytes) return;
    this.granted = limit;
    this.host.grant(limit);
  }
}
