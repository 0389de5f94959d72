/// <reference lib="esnext.disposable" preserve="true" />
import {
  assert,
  checkBytes,
  integerWithin,
  isDecodeError,
  isUint8Array,
  type OptionNames,
  resolveOptions,
  wrongType,
} from '@dsys/codec';
import { eventSourceOf } from '../event-source.ts';
import type { WatchedTransport } from '../events.ts';
import { checkCallback, checkTransport, checkWatch } from '../receiver.ts';
import { CallError, reasonOf } from '../rpc/failure.ts';
import type { CallId } from '../rpc/message.ts';
import type { Lane, NodeId, Transport } from '../transport.ts';
import { Incoming } from './incoming.ts';
import {
  CHUNK_OVERHEAD_BYTES,
  decodeStreamMessage,
  encodeStreamMessage,
  MAX_STREAM_HEAD_BYTES,
  type StreamMessage,
} from './message.ts';
import { Outgoing } from './outgoing.ts';

/** Context passed to a {@link StreamHandler}. */
export interface StreamContext {
  /** The node that opened the stream. */
  readonly from: NodeId;
  /** Metadata that the sender passed as `head`, at most 4,096 bytes. */
  readonly head: Uint8Array;
}

/**
 * Consumes one incoming stream. The sender's `openStream` resolves when the handler has read to the end and returned,
 * and rejects if the handler returns early or throws. At most `windowBytes` are buffered, so a slow handler slows the
 * sender. The iteration throws a {@link CallError} if the stream fails.
 */
export type StreamHandler = (chunks: AsyncIterable<Uint8Array>, context: StreamContext) => Promise<void> | void;

/** Options of {@link streams}. */
export interface StreamsOptions {
  /** A number that differs on every start of this node, such as a persisted boot count or a random integer. */
  readonly boot: number;
  /**
   * Handler for incoming streams.
   *
   * @defaultValue none: streams fail with `no-handler`
   */
  readonly onStream?: StreamHandler;
  /**
   * Flow-control window: the maximum unread bytes per incoming stream.
   *
   * @defaultValue 1 MiB
   */
  readonly windowBytes?: number;
  /**
   * Maximum number of concurrent incoming streams. Further streams fail with `busy`.
   *
   * @defaultValue 16
   */
  readonly maxIncoming?: number;
  /**
   * Maximum size of an outgoing chunk, in bytes.
   *
   * @defaultValue 64 KiB, or the largest chunk that fits in a frame if that is smaller
   */
  readonly maxChunkBytes?: number;
  /**
   * Transport whose `down` events fail a peer's streams with `lost`, which frees their slots.
   *
   * @defaultValue the transport itself, or the transport under a channel, if it has events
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
  /**
   * Metadata for the peer's handler, at most 4,096 bytes.
   *
   * @defaultValue empty
   */
  readonly head?: Uint8Array;
  /** Cancels the stream. It is required because a stream would wait forever if a frame were lost. */
  readonly signal: AbortSignal;
  /**
   * Called after each chunk with the total number of bytes sent.
   *
   * @defaultValue none
   */
  readonly onProgress?: (sentBytes: number) => void;
}

const OPEN_OPTION_NAMES: OptionNames<OpenStreamOptions> = { head: true, signal: true, onProgress: true };

/**
 * Creates an endpoint for flow-controlled byte streams of any length, such as snapshots, and registers it as the
 * receiver of a transport or channel. Data uses the bulk lane; credit and responses use the control lane. There is no
 * built-in timeout.
 *
 * @example
 * ```ts
 * import { memoryNetwork, streams } from '@dsys/transport';
 *
 * const network = memoryNetwork();
 * streams(network.join('n2'), {
 *   boot: 1,
 *   async onStream(chunks) {
 *     for await (const chunk of chunks) console.log(chunk.length);
 *   },
 * });
 * const sender = streams(network.join('n1'), { boot: 1 });
 * await sender.openStream('n2', [new Uint8Array(1000)], { signal: AbortSignal.timeout(5000) });
 * ```
 */
export function streams(transport: Transport, options: StreamsOptions): Streams {
  return new Streams(transport, options);
}

/** A stream endpoint, created by {@link streams}. */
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
    const { boot, onStream, windowBytes = 1 << 20, maxIncoming = 16, watch = eventSourceOf(transport) } = options;
    checkCallback('onStream', onStream);
    checkWatch(watch);

    const maxChunkBytes = transport.maxFrameBytes - CHUNK_OVERHEAD_BYTES;
    if (maxChunkBytes < 1) {
      throw new RangeError(`the transport's maxFrameBytes (${transport.maxFrameBytes}) is too small to hold a chunk`);
    }

    this.transport = transport;
    this.boot = integerWithin('boot', boot, 0, Number.MAX_SAFE_INTEGER);
    this.onStream = onStream ?? null;
    this.windowBytes = integerWithin('windowBytes', windowBytes, 1, 2 ** 40);
    this.maxIncoming = integerWithin('maxIncoming', maxIncoming, 1, 2 ** 16);

    this.maxChunkBytes = integerWithin(
      'maxChunkBytes',
      options.maxChunkBytes ?? Math.min(65_536, maxChunkBytes),
      1,
      maxChunkBytes,
    );

    this.stops.push(transport.receive((from, frame) => this.arrive(from, frame)));
    if (watch !== undefined) this.stops.push(watch.on('down', ({ peer }) => this.lose(peer)));
  }

  /** Number of open streams, incoming and outgoing. */
  get open(): number {
    return this.outgoing.size + this.incoming.size;
  }

  /** Number of frames that were malformed or belonged to no open stream. */
  get ignoredFrames(): number {
    return this.ignored;
  }

  /**
   * Streams `source`, which is one byte array or a sequence of them, to a peer. Resolves when the peer's handler has read
   * it to the end and returned. Rejects with a {@link CallError}, the signal's reason or the source's error; the peer's
   * iteration then throws too. If `openStream` rejects before it has read a chunk, a Node.js stream stays open, so retry
   * with that stream, or destroy it.
   */
  async openStream(
    to: NodeId,
    source: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | Uint8Array,
    options: OpenStreamOptions,
  ): Promise<{ readonly bytes: number }> {
    resolveOptions('Streams.openStream', options, OPEN_OPTION_NAMES, { suggestions: { timeoutMs: 'signal' } });
    const { head = new Uint8Array(), signal, onProgress } = options;
    if (typeof signal?.aborted !== 'boolean') throw wrongType('signal', 'an AbortSignal', signal);

    checkBytes('head', head);
    signal.throwIfAborted();
    if (this.isClosed) throw new CallError('closed', 'the stream endpoint is closed');
    if (head.length > MAX_STREAM_HEAD_BYTES) {
      throw new CallError('too-large', `head must be at most ${MAX_STREAM_HEAD_BYTES} bytes, got ${head.length}`);
    }

    const chunks = iteratorOf(isUint8Array(source) ? [source] : source);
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
        if (next.value?.BYTES_PER_ELEMENT !== 1) throw wrongType('each chunk of source', 'a Uint8Array', next.value);
        for (let at = 0; at < next.value.length;) {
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
      void closeSource(chunks);
      if (!this.isClosed) void this.abort(stream, id, error);
      throw error;
    } finally {
      signal.removeEventListener('abort', onAbort);
      this.outgoing.delete(id.number);
    }
  }

  /** Unregisters the receiver and fails all streams with `closed`. The transport stays open. */
  async close(): Promise<void> {
    if (this.isClosed) return;

    for (const [key, { from, stream }] of this.incoming) {
      stream.fail(new CallError('closed', 'the stream endpoint is closed'));
      this.sendMessage(from, { kind: 'refuse', id: idOf(key), code: 'aborted', reason: 'the other side was closed' });
    }

    this.isClosed = true;
    for (const stop of this.stops) stop();
    for (const [number, stream] of this.outgoing) {
      const error = new CallError('closed', 'the stream endpoint is closed');
      void this.abort(stream, { boot: this.boot, number }, error);
      stream.fail(error);
    }

    this.incoming.clear();
  }

  /** Calls `close()`, for `await using`. */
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
    if (isForOpener) {
      this.onControl(from, message);
    } else if (message.kind === 'open') {
      this.accept(from, message.id, message.head);
    } else {
      this.take(from, message);
    }
  }

  /** Handles a frame for an outgoing stream. */
  private onControl(from: NodeId, message: StreamMessage): void {
    const stream = message.id.boot === this.boot ? this.outgoing.get(message.id.number) : undefined;
    if (stream?.to !== from) {
      this.ignored++;

      // `probeSenders` has found a stream of an earlier process, or one whose abort was lost.
      if (message.kind === 'credit' && message.offset === 0) {
        this.transport.send(
          from,
          encodeStreamMessage({
            kind: 'abort',
            id: message.id,
            code: 'aborted',
            reason: 'the sender no longer has this stream',
          }),
          'bulk',
        );
      }

      return;
    }

    if (message.kind === 'credit') {
      stream.grant(message.offset);
    } else if (message.kind === 'done') {
      stream.done();
    } else if (message.kind === 'refuse') {
      stream.fail(new CallError(message.code, `${from}: ${message.reason}`));
    }
  }

  /** Handles a frame for an incoming stream. */
  private take(from: NodeId, message: StreamMessage): void {
    const { id } = message;
    const stream = this.incoming.get(keyOf(from, id))?.stream;
    if (stream === undefined) {
      this.ignored++;
      // Notify the sender, which may be waiting for credit.
      if (message.kind !== 'abort') this.refuse(from, id, new CallError('aborted', 'unknown stream'));
      return;
    }

    let fault: CallError | null = null;
    if (message.kind === 'chunk') {
      fault = stream.push(message.offset, message.bytes);
    } else if (message.kind === 'end') {
      fault = stream.end(message.offset);
    } else if (message.kind === 'abort') {
      stream.fail(new CallError(message.code, `${from}: ${message.reason}`));
    }

    if (fault !== null) stream.fail(fault);
  }

  private accept(from: NodeId, id: CallId, head: Uint8Array): void {
    const key = keyOf(from, id);
    const { onStream } = this;
    if (onStream === null) {
      return this.refuse(from, id, new CallError('no-handler', 'no onStream handler is configured'));
    }
    if (this.incoming.has(key)) return this.refuse(from, id, new CallError('malformed', 'duplicate stream ID'));

    if (this.incoming.size >= this.maxIncoming) {
      this.probeSenders();
      return this.refuse(
        from,
        id,
        new CallError('busy', `already receiving ${this.maxIncoming} streams (maxIncoming)`),
      );
    }

    const stream = new Incoming(this.windowBytes, {
      grant: (offset) => void this.sendControlWhenWritable(from, key, { kind: 'credit', id, offset }),
    });
    this.incoming.set(key, { from, stream });
    stream.begin();
    void this.handle(onStream, stream, key, { from, head });
  }

  /** Frees the slots of abandoned streams that no `down` event has reported. A live sender ignores a credit of 0. */
  private probeSenders(): void {
    for (const [key, { from, stream }] of this.incoming) {
      if (stream.hasEnded) continue;
      const result = this.transport.send(from, encodeStreamMessage({ kind: 'credit', id: idOf(key), offset: 0 }));
      if (result === 'unknown-peer') this.lose(from);
    }
  }

  private async handle(onStream: StreamHandler, stream: Incoming, key: string, context: StreamContext): Promise<void> {
    const id = idOf(key);
    let answer: StreamMessage;
    try {
      await onStream(stream, context);
      answer = stream.isComplete
        ? { kind: 'done', id }
        : { kind: 'refuse', id, code: 'aborted', reason: 'the handler returned before the end of the stream' };
    } catch (error) {
      const code = error instanceof CallError && error.code === 'malformed' ? 'malformed' : 'failed';
      answer = { kind: 'refuse', id, code, reason: reasonOf(error) };
    }

    // The stream counts toward `maxIncoming` until its response is queued, which also bounds the waiting responses.
    await this.sendControlWhenWritable(context.from, key, answer);
    this.incoming.delete(key);
  }

  /**
   * Sends a rejection without retrying. It is dropped if the lane is full, so an overloading peer cannot build up a
   * backlog here.
   */
  private refuse(to: NodeId, id: CallId, { code, message }: CallError): void {
    this.sendMessage(to, { kind: 'refuse', id, code, reason: message });
  }

  private sendMessage(to: NodeId, message: StreamMessage): void {
    if (!this.isClosed) this.transport.send(to, encodeStreamMessage(message), 'control');
  }

  /**
   * Sends on the control lane, waiting for capacity while the stream is open. The message is dropped if the peer is
   * down.
   */
  private async sendControlWhenWritable(to: NodeId, key: string, message: StreamMessage): Promise<void> {
    const frame = encodeStreamMessage(message);
    while (this.incoming.has(key) && this.transport.send(to, frame, 'control') === 'full') {
      await this.transport.writable(to, 'control');
    }
  }

  /** Sends a frame on the bulk lane, waiting for capacity. Throws the stream's failure or a `CallError`. */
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
      assert(result !== 'wrong-type', 'an encoded message is bytes');
      if (result !== 'full') throw new CallError(result, `cannot send to ${String(stream.to)}: ${result}`);
      await stream.unlessFailed(this.transport.writable(stream.to, lane));
    }
  }

  /**
   * Sends the abort on the stream's lane, waiting for capacity. If the abort were dropped or overtook the first frame,
   * the peer would keep the stream open.
   */
  private async abort({ to, isAnnounced }: Outgoing, id: CallId, error: unknown): Promise<void> {
    const frame = encodeStreamMessage({ kind: 'abort', id, code: 'aborted', reason: reasonOf(error) });
    while (isAnnounced && this.transport.send(to, frame, 'bulk') === 'full') await this.transport.writable(to, 'bulk');
  }

  private lose(peer: NodeId): void {
    const error = new CallError('lost', `the connection to ${peer} was lost`);
    for (const stream of this.outgoing.values()) if (stream.to === peer) stream.fail(error);
    for (const { from, stream } of this.incoming.values()) if (from === peer && !stream.hasEnded) stream.fail(error);
  }
}

const keyOf = (from: NodeId, { boot, number }: CallId): string => `${boot}/${number}/${from}`;

function idOf(key: string): CallId {
  const [boot, number] = key.split('/', 2);
  return { boot: Number(boot), number: Number(number) };
}

/** Closes the source. The caller doesn't wait, since a source may hang. */
async function closeSource(chunks: AsyncIterator<Uint8Array> | Iterator<Uint8Array>): Promise<void> {
  try {
    await chunks.return?.();
  } catch {
    // The stream has already failed, so this error can be ignored.
  }
}

function iteratorOf(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncIterator<Uint8Array> | Iterator<Uint8Array> {
  const given = Object(source) as Partial<AsyncIterable<unknown> & Iterable<unknown>>;
  if (typeof source === 'string' || !(given[Symbol.asyncIterator] ?? given[Symbol.iterator])) {
    throw wrongType('source', 'an iterable of Uint8Arrays', source);
  }
  return Symbol.asyncIterator in source ? source[Symbol.asyncIterator]() : source[Symbol.iterator]();
}
