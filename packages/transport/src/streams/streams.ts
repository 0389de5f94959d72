import { isDecodeError, type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import type { WatchedTransport } from '../events.js';
import { integerWithin } from '../limits.js';
import { checkCallback, checkTransport, checkWatch } from '../receiver.js';
import { CallError, reasonOf } from '../rpc/failure.js';
import type { CallId } from '../rpc/message.js';
import type { Lane, NodeId, Transport } from '../transport.js';
import { Incoming } from './incoming.js';
import {
  CHUNK_OVERHEAD_BYTES,
  decodeStreamMessage,
  encodeStreamMessage,
  MAX_STREAM_HEAD_BYTES,
  type StreamMessage,
} from './message.js';
import { Outgoing } from './outgoing.js';

/** Tells a handler where a stream comes from, and what it is. */
export interface StreamContext {
  readonly from: NodeId;
  /** The opener's description of the stream, at most 4096 bytes. */
  readonly head: Uint8Array;
}

/**
 * Takes one stream. The opener's promise resolves when the handler has read to the end and returned. If the handler
 * returns earlier, or throws, the opener gets an error. Read at your own pace: at most `windowBytes` wait for you. The
 * iteration throws a `CallError` when the stream breaks.
 */
export type StreamHandler = (chunks: AsyncIterable<Uint8Array>, context: StreamContext) => Promise<void> | void;

/** Options of `streams`. */
export interface StreamsOptions {
  /** A number that no earlier life of this node had: its boot count from disk, or a random one. */
  readonly boot: number;
  /** Takes the streams of other nodes. Without this handler, every stream is refused with `no-handler`. */
  readonly onStream?: StreamHandler;
  /** Most bytes of one stream that wait here to be read; the opener sends no more. Default 1 MiB. */
  readonly windowBytes?: number;
  /** Most streams that this side takes at a time; one more fails with `busy` at its opener. Default 16. */
  readonly maxIncoming?: number;
  /** Largest chunk that is sent. Default 64 KiB, or less where a frame holds less. */
  readonly maxChunkBytes?: number;
  /**
   * Ends the streams of a peer when this transport tells `down`. Give the transport itself, or the one below a channel.
   */
  readonly watch?: Pick<WatchedTransport, 'on'>;
}

const OPTION_NAMES: OptionNames<StreamsOptions> = {
  boot: true,
  onStream: true,
  windowBytes: true,
  maxIncoming: true,
  maxChunkBytes: true,
  watch: true,
};

/** Options of one stream. */
export interface OpenStreamOptions {
  /** Tells the handler what the stream is, in at most 4096 bytes. Default empty. */
  readonly head?: Uint8Array;
  /** Ends the stream. It is required, since a frame may be lost and the stream would wait for ever. */
  readonly signal: AbortSignal;
  /** Called with the bytes that have been sent so far, after each chunk. */
  readonly onProgress?: (sentBytes: number) => void;
}

const OPEN_OPTION_NAMES: OptionNames<OpenStreamOptions> = { head: true, signal: true, onProgress: true };

/**
 * Sends bytes of any length, such as a snapshot or a file, over a transport or a channel, and takes its receiver. The
 * bytes go on the bulk lane, no faster than the other side reads them; credit and answers go on the control lane. It
 * sets no timer.
 */
export function streams(transport: Transport, options: StreamsOptions): Streams {
  return new Streams(transport, options);
}

/** The streams over one transport. `streams` makes it. */
export class Streams {
  private readonly transport: Transport;
  private readonly boot: number;
  private readonly onStream: StreamHandler | null;
  private readonly windowBytes: number;
  private readonly maxIncoming: number;
  private readonly maxChunkBytes: number;
  private readonly outgoing = new Map<number, Outgoing>();
  private readonly incoming = new Map<string, { readonly from: NodeId; readonly stream: Incoming }>();
  private readonly stops: (() => void)[] = [];
  private latest = 0;
  private ignored = 0;
  private isClosed = false;

  /** Use `streams`. */
  constructor(transport: Transport, options: StreamsOptions) {
    checkTransport(transport);
    resolveOptions('streams', options, OPTION_NAMES, { suggestions: { handler: 'onStream' } });
    const { boot, onStream, windowBytes = 1 << 20, maxIncoming = 16, watch } = options;
    checkCallback('onStream', onStream);
    checkWatch(watch);
    const most = transport.maxFrameBytes - CHUNK_OVERHEAD_BYTES;
    if (most < 1) throw new RangeError(`frames of ${transport.maxFrameBytes} bytes hold no chunk`);
    this.transport = transport;
    this.boot = integerWithin('boot', boot, 0, Number.MAX_SAFE_INTEGER);
    this.onStream = onStream ?? null;
    this.windowBytes = integerWithin('windowBytes', windowBytes, 1, 2 ** 40);
    this.maxIncoming = integerWithin('maxIncoming', maxIncoming, 1, 2 ** 16);
    this.maxChunkBytes = integerWithin('maxChunkBytes', options.maxChunkBytes ?? Math.min(65_536, most), 1, most);
    this.stops.push(transport.receive((from, frame) => this.arrive(from, frame)));
    if (watch !== undefined) this.stops.push(watch.on('down', ({ peer }) => this.lose(peer)));
  }

  /** How many streams are under way, in both directions. */
  get open(): number {
    return this.outgoing.size + this.incoming.size;
  }

  /** How many frames belonged to no stream, or could not be read. */
  get ignoredFrames(): number {
    return this.ignored;
  }

  /**
   * Sends all of `source`, and resolves once the other side's handler has read it to the end and returned. Rejects with
   * a `CallError`, with the signal's reason, or with the source's error; the other side's iteration then throws too.
   */
  async openStream(
    to: NodeId,
    source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
    options: OpenStreamOptions,
  ): Promise<{ readonly bytes: number }> {
    resolveOptions('Streams.openStream', options, OPEN_OPTION_NAMES, { suggestions: { timeoutMs: 'signal' } });
    const { head = new Uint8Array(), signal, onProgress } = options;
    if (typeof signal?.aborted !== 'boolean') throw wrongType('signal', 'an AbortSignal', signal);
    signal.throwIfAborted();
    if (this.isClosed) throw new CallError('closed', 'this side was closed');
    if (head.length > MAX_STREAM_HEAD_BYTES)
      throw new CallError('too-large', `a head has at most ${MAX_STREAM_HEAD_BYTES} bytes, got ${head.length}`);
    const chunks = iteratorOf(source);
    const id = { boot: this.boot, number: ++this.latest };
    const stream = new Outgoing(to);
    const onAbort = (): void => stream.fail(signal.reason);
    signal.addEventListener('abort', onAbort, { once: true });
    this.outgoing.set(id.number, stream);
    try {
      await this.sendOn(stream, { kind: 'open', id, head });
      let offset = 0;
      for (;;) {
        const next = await stream.unlessFailed(Promise.resolve(chunks.next()));
        if (next.done === true) break;
        for (let at = 0; at < next.value.length; ) {
          const size = Math.min(next.value.length - at, this.maxChunkBytes, await stream.credit(offset));
          await this.sendOn(stream, { kind: 'chunk', id, offset, bytes: next.value.subarray(at, at + size) });
          at += size;
          offset += size;
          onProgress?.(offset);
        }
      }
      await this.sendOn(stream, { kind: 'end', id, offset });
      await stream.finished();
      return { bytes: offset };
    } catch (error) {
      void letGo(chunks);
      if (!this.isClosed) void this.abort(stream, id, error);
      throw error;
    } finally {
      signal.removeEventListener('abort', onAbort);
      this.outgoing.delete(id.number);
    }
  }

  /** Gives the receiver back and ends all streams with `closed`. The transport stays. */
  async close(): Promise<void> {
    if (this.isClosed) return;
    for (const [key, { from, stream }] of this.incoming) {
      stream.fail(new CallError('closed', 'this side was closed'));
      this.tell(from, { kind: 'refuse', id: idOf(key), code: 'aborted', reason: 'the other side was closed' });
    }
    this.isClosed = true;
    for (const stop of this.stops) stop();
    for (const [number, stream] of this.outgoing) {
      const error = new CallError('closed', 'this side was closed');
      void this.abort(stream, { boot: this.boot, number }, error);
      stream.fail(error);
    }
    this.incoming.clear();
  }

  /** As `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private arrive(from: NodeId, frame: Uint8Array): void {
    let message: StreamMessage;
    try {
      message = decodeStreamMessage(frame);
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      this.ignored++;
      return;
    }
    const isForOpener = message.kind === 'credit' || message.kind === 'done' || message.kind === 'refuse';
    if (isForOpener) this.steer(from, message);
    else if (message.kind === 'open') this.accept(from, message.id, message.head);
    else this.take(from, message);
  }

  /** Handles a frame from the acceptor of a stream that this node opened. */
  private steer(from: NodeId, message: StreamMessage): void {
    const stream = message.id.boot === this.boot ? this.outgoing.get(message.id.number) : undefined;
    if (stream?.to !== from) {
      this.ignored++;
      return;
    }
    if (message.kind === 'credit') stream.grant(message.offset);
    else if (message.kind === 'done') stream.done();
    else if (message.kind === 'refuse') stream.fail(new CallError(message.code, `${from}: ${message.reason}`));
  }

  /** Handles a frame from the opener of a stream that this node takes. */
  private take(from: NodeId, message: StreamMessage): void {
    const { id } = message;
    const stream = this.incoming.get(keyOf(from, id))?.stream;
    if (stream === undefined) {
      this.ignored++;
      // The opener may be waiting for credit, so it is told that the stream has ended.
      if (message.kind !== 'abort') this.refuse(from, id, new CallError('aborted', 'there is no such stream here'));
      return;
    }
    let fault: CallError | null = null;
    if (message.kind === 'chunk') fault = stream.push(message.offset, message.bytes);
    else if (message.kind === 'end') fault = stream.end(message.offset);
    else if (message.kind === 'abort') stream.fail(new CallError(message.code, `${from}: ${message.reason}`));
    if (fault !== null) stream.fail(fault);
  }

  private accept(from: NodeId, id: CallId, head: Uint8Array): void {
    const key = keyOf(from, id);
    const { onStream } = this;
    if (onStream === null) return this.refuse(from, id, new CallError('no-handler', 'nobody takes streams here'));
    if (this.incoming.has(key)) return this.refuse(from, id, new CallError('malformed', 'this stream is open'));
    if (this.incoming.size >= this.maxIncoming)
      return this.refuse(from, id, new CallError('busy', `${this.maxIncoming} streams are being taken`));
    const stream = new Incoming(this.windowBytes, {
      grant: (offset) => void this.steerWhenWritable(from, key, { kind: 'credit', id, offset }),
    });
    this.incoming.set(key, { from, stream });
    stream.begin();
    void this.handle(onStream, stream, key, { from, head });
  }

  private async handle(onStream: StreamHandler, stream: Incoming, key: string, context: StreamContext): Promise<void> {
    const id = idOf(key);
    let answer: StreamMessage;
    try {
      await onStream(stream, context);
      answer = stream.isComplete
        ? { kind: 'done', id }
        : { kind: 'refuse', id, code: 'aborted', reason: 'the handler returned before the end' };
    } catch (error) {
      const code = error instanceof CallError && error.code === 'malformed' ? 'malformed' : 'failed';
      answer = { kind: 'refuse', id, code, reason: reasonOf(error) };
    }
    // The stream counts against `maxIncoming` until its answer is sent, so that waiting answers are bounded too.
    await this.steerWhenWritable(context.from, key, answer);
    this.incoming.delete(key);
  }

  /**
   * Sends a refusal once. If the lane is full the refusal is lost, so a peer that overloads this node gets no queue
   * here.
   */
  private refuse(to: NodeId, id: CallId, { code, message }: CallError): void {
    this.tell(to, { kind: 'refuse', id, code, reason: message });
  }

  private tell(to: NodeId, message: StreamMessage): void {
    if (!this.isClosed) this.transport.send(to, encodeStreamMessage(message), 'control');
  }

  /**
   * Sends on the control lane while the stream is open here, waiting for room. Without a connection the message is
   * dropped.
   */
  private async steerWhenWritable(to: NodeId, key: string, message: StreamMessage): Promise<void> {
    const frame = encodeStreamMessage(message);
    while (this.incoming.has(key) && this.transport.send(to, frame, 'control') === 'full')
      await this.transport.writable(to, 'control');
  }

  /**
   * Sends a frame in the order of the stream, waiting for room. Throws the error that ended the stream, or a
   * `CallError`.
   */
  private async sendOn(stream: Outgoing, message: StreamMessage): Promise<void> {
    const frame = encodeStreamMessage(message);
    const lane: Lane = 'bulk';
    for (;;) {
      await stream.unlessFailed(Promise.resolve());
      const result = this.transport.send(stream.to, frame, lane);
      if (result === 'queued') {
        stream.isAnnounced = true;
        return;
      }
      if (result !== 'full') throw new CallError(result, `a frame for ${String(stream.to)} can't go: ${result}`);
      await stream.unlessFailed(this.transport.writable(stream.to, lane));
    }
  }

  /**
   * Sends the abort on the bulk lane, as the stream, and waits for room. If the abort were lost, or overtook the first
   * frame, the other side would keep the stream open.
   */
  private async abort({ to, isAnnounced }: Outgoing, id: CallId, error: unknown): Promise<void> {
    const frame = encodeStreamMessage({ kind: 'abort', id, code: 'aborted', reason: reasonOf(error) });
    while (isAnnounced && this.transport.send(to, frame, 'bulk') === 'full') await this.transport.writable(to, 'bulk');
  }

  private lose(peer: NodeId): void {
    const error = new CallError('lost', `the connection to ${peer} went away`);
    for (const stream of this.outgoing.values()) if (stream.to === peer) stream.fail(error);
    for (const { from, stream } of this.incoming.values()) if (from === peer) stream.fail(error);
  }
}

const keyOf = (from: NodeId, { boot, number }: CallId): string => `${boot}/${number}/${from}`;

function idOf(key: string): CallId {
  const [boot, number] = key.split('/', 2);
  return { boot: Number(boot), number: Number(number) };
}

/** Closes the source. The caller doesn't wait, since a source may hang. */
async function letGo(chunks: AsyncIterator<Uint8Array> | Iterator<Uint8Array>): Promise<void> {
  try {
    await chunks.return?.();
  } catch {
    // The stream has ended already, so an error of the source is of no use.
  }
}

function iteratorOf(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncIterator<Uint8Array> | Iterator<Uint8Array> {
  const given = Object(source) as Partial<AsyncIterable<unknown> & Iterable<unknown>>;
  if (typeof source === 'string' || !(given[Symbol.asyncIterator] ?? given[Symbol.iterator]))
    throw wrongType('source', 'an iterable of Uint8Arrays', source);
  return Symbol.asyncIterator in source ? source[Symbol.asyncIterator]() : source[Symbol.iterator]();
}
