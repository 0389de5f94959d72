import { CallError } from '../rpc/failure.js';

/** Waiting chunks are joined up to this size. A small chunk alone would hold many times its bytes in memory. */
const JOINED_BYTES = 4096;

/** The call that an incoming stream makes to its side. */
export interface IncomingHost {
  /** Lets the other side send up to this offset. */
  grant(offset: number): void;
}

/**
 * A stream from another node. It holds the bytes that came and were not read, never more than the window.
 *
 *     0 ── read ──┬── waiting ──┬── may come ──┐
 *              consumed      received       granted = consumed + window
 */
export class Incoming implements AsyncIterable<Uint8Array> {
  private readonly windowBytes: number;
  private readonly host: IncomingHost;
  private chunks: Uint8Array[] = [];
  /** The buffer of the last chunk, if it was joined. It has room for more. */
  private joined: ArrayBuffer | null = null;
  private received = 0;
  private consumed = 0;
  private granted = 0;
  private hasEnded = false;
  private isIterated = false;
  private failure: CallError | null = null;
  private wake: (() => void) | null = null;

  constructor(windowBytes: number, host: IncomingHost) {
    this.windowBytes = windowBytes;
    this.host = host;
  }

  /** Whether all bytes came and were read. */
  get isComplete(): boolean {
    return this.hasEnded && this.failure === null && this.consumed === this.received;
  }

  /** Grants the first window. */
  begin(): void {
    this.maybeGrant();
  }

  /** Takes a chunk. Returns what is wrong with it, or `null`. */
  push(offset: number, bytes: Uint8Array): CallError | null {
    if (this.hasEnded || bytes.length === 0)
      return new CallError('malformed', 'a chunk that is empty, or behind the end');
    if (offset !== this.received)
      return new CallError('malformed', `a chunk at ${offset}, where ${this.received} is next`);
    if (offset + bytes.length > this.granted)
      return new CallError('malformed', `a chunk up to ${offset + bytes.length}, where ${this.granted} was allowed`);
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

  /** Takes the end of the stream. Returns what is wrong with it, or `null`. */
  end(offset: number): CallError | null {
    if (this.hasEnded || offset !== this.received)
      return new CallError('malformed', `an end at ${offset}, where ${this.received} bytes came`);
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
    if (this.isIterated) throw new TypeError('a stream is read once');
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
      } else if (this.hasEnded) return;
      else
        await new Promise<void>((resolve) => {
          this.wake = resolve;
        });
    }
  }

  /** Grants at least half a window at a time, so that not every chunk is answered. */
  private maybeGrant(): void {
    const limit = this.consumed + this.windowBytes;
    if (this.hasEnded || (limit - this.granted) * 2 < this.windowBytes) return;
    this.granted = limit;
    this.host.grant(limit);
  }
}
