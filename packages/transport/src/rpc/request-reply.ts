/// <reference lib="esnext.disposable" preserve="true" />
import {
  assert,
  type ByteWriter,
  checkBytes,
  integerWithin,
  isDecodeError,
  type OptionNames,
  resolveOptions,
  wrongType,
} from '@dsys/codec';
import type { WatchedTransport } from '../events.ts';
import { checkOptionNames } from '../options.ts';
import { checkCallback, checkTransport, checkWatch } from '../receiver.ts';
import type { Lane, NodeId, Transport } from '../transport.ts';
import { CallError, reasonOf } from './failure.ts';
import { CALL_HEAD_BYTES, type CallId, type CallMessage, decodeCall, encodeCall, frameWriter } from './message.ts';
import { OpenCalls } from './open-calls.ts';

/** Context passed to a {@link RequestHandler}. */
export interface RequestContext {
  /** The node that sent the request. */
  readonly from: NodeId;
  /** Aborted when the caller cancels the request or this endpoint is closed. */
  readonly signal: AbortSignal;
}

/**
 * Handles a request and returns the reply. If it throws, the caller receives a `failed` error. Its message has this
 * node's ID in front of the original one, as in `b: not-found`.
 */
export type RequestHandler = (body: Uint8Array, context: RequestContext) => Uint8Array | Promise<Uint8Array>;

/** Options of {@link requestReply}. */
export interface RequestReplyOptions {
  /**
   * A number that differs on every start of this node, such as a persisted boot count or a random integer. It prevents
   * late replies to a previous process from being matched to new requests.
   */
  readonly boot: number;
  /**
   * Handler for incoming requests.
   *
   * @defaultValue none: requests fail with `no-handler`
   */
  readonly onRequest?: RequestHandler;
  /**
   * Lane for requests and replies.
   *
   * @defaultValue `'control'`
   */
  readonly lane?: Lane;
  /**
   * Maximum number of outgoing requests in flight. Further requests fail with `too-many`.
   *
   * @defaultValue 1,024
   */
  readonly maxOutstanding?: number;
  /**
   * Maximum number of incoming requests handled concurrently. Further requests fail with `busy`.
   *
   * @defaultValue 1,024
   */
  readonly maxServing?: number;
  /**
   * Transport whose `down` events fail a peer's pending requests with `lost`. If you use a channel, pass the underlying
   * transport.
   *
   * @defaultValue none
   */
  readonly watch?: Pick<WatchedTransport, 'on'>;
}

const OPTION_NAMES: OptionNames<RequestReplyOptions> = {
  boot: true,
  onRequest: true,
  lane: true,
  maxOutstanding: true,
  maxServing: true,
  watch: true,
};

/** Options of one request. */
export interface RequestOptions {
  /**
   * Cancels the request, for example `AbortSignal.timeout(500)`. It is required because a request would wait forever if
   * a frame were lost.
   */
  readonly signal: AbortSignal;
}

/**
 * Creates an RPC endpoint on a transport or channel, and registers it as the receiver. Requests are not retried and
 * have no built-in timeout.
 *
 * @example
 * ```ts
 * import { memoryNetwork, requestReply } from '@dsys/transport';
 *
 * const network = memoryNetwork();
 * requestReply(network.join('server'), { boot: 1, onRequest: (body) => body });
 * const client = requestReply(network.join('client'), { boot: 1 });
 * const reply = await client.request('server', Uint8Array.of(42), { signal: AbortSignal.timeout(500) });
 * console.log(reply[0]);
 * ```
 */
export function requestReply(transport: Transport, options: RequestReplyOptions): RequestReply {
  return new RequestReply(transport, options);
}

/** An RPC endpoint, created by {@link requestReply}. */
export class RequestReply {
  /** Maximum size of a request or reply, in bytes. */
  readonly maxBodyBytes: number;
  private readonly transport: Transport;
  private readonly boot: number;
  private readonly lane: Lane;
  private readonly onRequest: RequestHandler | null;
  private readonly maxServing: number;
  private readonly writer: ByteWriter;
  private readonly calls: OpenCalls;
  /** Incoming requests in progress. */
  private readonly serving = new Map<string, IncomingRequest>();
  private readonly stops: (() => void)[] = [];
  private ignored = 0;
  private isClosed = false;

  /** Use `requestReply`. */
  constructor(transport: Transport, options: RequestReplyOptions) {
    checkTransport(transport);
    resolveOptions('requestReply', options, OPTION_NAMES, { suggestions: { handler: 'onRequest' } });
    const { boot, onRequest, lane = 'control', maxOutstanding = 1024, maxServing = 1024, watch } = options;
    checkCallback('onRequest', onRequest);
    checkWatch(watch);
    this.transport = transport;
    this.boot = integerWithin('boot', boot, 0, Number.MAX_SAFE_INTEGER);
    this.lane = lane;
    this.onRequest = onRequest ?? null;
    this.maxServing = integerWithin('maxServing', maxServing, 1, 2 ** 20);
    this.calls = new OpenCalls(integerWithin('maxOutstanding', maxOutstanding, 1, 2 ** 20));
    this.maxBodyBytes = transport.maxFrameBytes - CALL_HEAD_BYTES;
    this.writer = frameWriter(transport.maxFrameBytes);
    this.stops.push(transport.receive((from, frame) => this.arrive(from, frame)));
    if (watch !== undefined) this.stops.push(watch.on('down', ({ peer }) => this.lose(peer)));
  }

  /** Number of outgoing requests in flight. */
  get outstanding(): number {
    return this.calls.count;
  }

  /** Number of ignored frames: malformed frames, and replies that match no pending request. */
  get ignoredFrames(): number {
    return this.ignored;
  }

  /**
   * Sends a request and resolves to the reply. Rejects with a {@link CallError} or the signal's reason. After
   * `unknown-peer`, `too-large`, `too-many`, `busy` or `no-handler`, the request was not executed. After any other
   * rejection, it may have been.
   */
  async request(to: NodeId, body: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    checkOptionNames('RequestReply.request', options, { signal: true }, { timeoutMs: 'signal', timeout: 'signal' });
    const signal = options?.signal;
    if (typeof signal?.aborted !== 'boolean') throw wrongType('signal', 'an AbortSignal', signal);

    checkBytes('body', body);
    signal.throwIfAborted();
    if (this.isClosed) throw new CallError('closed', 'the RPC endpoint is closed');
    if (body.length > this.maxBodyBytes) {
      throw new CallError('too-large', `a request must be at most ${this.maxBodyBytes} bytes, got ${body.length}`);
    }

    const call = this.calls.open(to, signal);
    const id = { boot: this.boot, number: call.number };

    // Not awaited, so that the signal can also cancel a request that is waiting for queue capacity.
    this.sendWhenWritable(to, { kind: 'request', id, body }, () => this.calls.has(call.number)).catch(
      (error: unknown) => this.calls.fail(call.number, error),
    );

    try {
      return await call.reply;
    } catch (error) {
      // Cancellation is best-effort. If the message is lost, the peer only does unnecessary work.
      if (signal.aborted && !this.isClosed) this.send(to, { kind: 'cancel', id });
      throw error;
    }
  }

  /**
   * Unregisters the receiver, rejects pending requests with `closed`, and aborts the handlers' signals. The transport
   * stays open.
   */
  async close(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    for (const stop of this.stops) stop();
    this.calls.failAll(new CallError('closed', 'the RPC endpoint is closed'));
    for (const request of this.serving.values()) request.stop(new CallError('closed', 'the RPC endpoint is closed'));
    this.serving.clear();
  }

  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private arrive(from: NodeId, frame: Uint8Array): void {
    let message: CallMessage;
    try {
      message = decodeCall(frame);
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      this.ignored++;
      return;
    }

    const { id } = message;
    switch (message.kind) {
      case 'request':
        void this.answer(from, id, message.body);
        return;
      case 'cancel':
        this.serving.get(keyOf(from, id))?.stop(new CallError('aborted', 'the caller canceled the request'));
        return;
      case 'reply':
        if (id.boot !== this.boot || !this.calls.settle(from, id.number, message.body)) this.ignored++;
        return;
      case 'failure': {
        const error = new CallError(message.code, `${from}: ${message.reason}`);
        if (id.boot !== this.boot || !this.calls.failFrom(from, id.number, error)) this.ignored++;
      }
    }
  }

  private async answer(from: NodeId, id: CallId, body: Uint8Array): Promise<void> {
    const key = keyOf(from, id);
    if (this.onRequest === null) {
      return this.refuse(from, id, new CallError('no-handler', 'no onRequest handler is configured'));
    }
    if (this.serving.has(key)) return this.refuse(from, id, new CallError('malformed', 'duplicate request ID'));
    if (this.serving.size >= this.maxServing) {
      return this.refuse(from, id, new CallError('busy', `already handling ${this.maxServing} requests (maxServing)`));
    }

    const request = new IncomingRequest(from);
    this.serving.set(key, request);
    const isWanted = (): boolean => !this.isClosed && !request.isStopped;
    let reply: CallMessage;
    try {
      const answer = await this.onRequest(body, request.context);
      checkBytes('the result of onRequest', answer);
      reply =
        answer.length > this.maxBodyBytes
          ? failure(id, new CallError('failed', `the reply exceeds ${this.maxBodyBytes} bytes`))
          : { kind: 'reply', id, body: answer };
    } catch (error) {
      reply = failure(id, new CallError('failed', reasonOf(error)));
    }

    // The request counts toward `maxServing` until its reply is queued, which also bounds the waiting replies. A
    // canceled request gets no reply. If the reply cannot be sent, for example because it exceeds the caller's frame
    // limit, a failure is sent instead.
    await this.sendWhenWritable(from, reply, isWanted)
      .catch((error: unknown) => this.refuse(from, id, new CallError('failed', reasonOf(error))))
      .catch(() => undefined);
    this.serving.delete(key);
  }

  /**
   * Sends a failure without retrying. It is dropped if the lane is full, so an overloading peer cannot build up a
   * backlog here.
   */
  private refuse(to: NodeId, id: CallId, error: CallError): void {
    this.send(to, failure(id, error));
  }

  private send(to: NodeId, message: CallMessage): ReturnType<Transport['send']> {
    return this.transport.send(to, encodeCall(this.writer, message), this.lane);
  }

  /** Waits for queue capacity and sends. Throws a `CallError` if the frame cannot be sent. */
  private async sendWhenWritable(to: NodeId, message: CallMessage, isWanted: () => boolean): Promise<void> {
    while (isWanted()) {
      const result = this.send(to, message);
      if (result === 'queued') return;
      assert(result !== 'wrong-type', 'an encoded message is bytes');
      if (result !== 'full') throw new CallError(result, `cannot send to ${String(to)}: ${result}`);
      await this.transport.writable(to, this.lane);
    }
  }

  private lose(peer: NodeId): void {
    this.calls.failPeer(peer, new CallError('lost', `the connection to ${peer} was lost`));
    for (const request of this.serving.values()) {
      if (request.from === peer) request.stop(new CallError('lost', `the connection to ${peer} was lost`));
    }
  }
}

/** Creates its signal only if the handler uses it, because that costs more than the rest of a small request. */
class IncomingRequest {
  readonly from: NodeId;
  isStopped = false;
  private controller: InstanceType<typeof AbortController> | undefined;

  constructor(from: NodeId) {
    this.from = from;
  }

  get context(): RequestContext {
    const signal = (): AbortSignal => (this.controller ??= new AbortController()).signal;
    return {
      from: this.from,
      get signal() {
        return signal();
      },
    };
  }

  /** Aborts the handler's signal. */
  stop(reason: CallError): void {
    this.isStopped = true;
    (this.controller ??= new AbortController()).abort(reason);
  }
}

const keyOf = (from: NodeId, { boot, number }: CallId): string => `${boot}/${number}/${from}`;

const failure = (id: CallId, { code, message }: CallError): CallMessage => ({
  kind: 'failure',
  id,
  code,
  reason: reasonOf(message),
});
