/**
 * One call, from its first byte to its status. This class runs the handler and applies deadlines, cancellation and
 * backpressure in both directions. A subclass supplies the encoding, which is gRPC or JSON.
 */
import type { Readable, Writable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { GrpcError, Status, toGrpcError } from '../grpc/index.ts';
import { SLICE_BYTES } from '../proto/encode.ts';
import { sizeOf } from '../proto/index.ts';
import type { Fields } from '../proto/schema.ts';
import { LazyCall } from './call.ts';
import type { Dispatcher, Route } from './dispatcher.ts';
import type { Call, Inbox, Outbox } from './handlers.ts';

const deadlineExceeded = (): GrpcError => new GrpcError(Status.DEADLINE_EXCEEDED, 'context deadline exceeded');

/** Splits the request body into messages. */
export interface MessageReader {
  readonly pendingBytes: number;
  push(chunk: Uint8Array): Uint8Array[];
}

export type Slices = Iterable<Uint8Array | string>;

/** Maximum number of list items in a request. Without nested transactions, a valid one has at most 30,720. */
export const MAX_REQUEST_ITEMS = 32_768;
/** gRPC's limit for one message. */
const MAX_RESPONSE_BYTES = 2 ** 31 - 1;
/** A call may hold this much without counting against the buffer budget. The number of calls bounds the sum. */
const FREE_BYTES = 4096;
/** An estimate of the memory for a queued request apart from its bytes. */
const QUEUED_MESSAGE_BYTES = 128;
/** What Node.js buffers for a paused stream: a flow-control window and a high-water mark. */
const PAUSED_STREAM_BYTES = 128 * 1024;
const MAX_TIMER_MS = 2 ** 31 - 1;

export abstract class Exchange implements Outbox<Fields> {
  readonly route: Route;
  readonly requiresLeader: boolean;
  slot = -1;
  private readonly startedMs = performance.now();
  protected readonly dispatcher: Dispatcher;
  private readonly input: Readable;
  private readonly output: Writable;
  /** It is null once further input is ignored. */
  private reader: MessageReader | null;
  private call!: LazyCall;
  private timer: NodeJS.Timeout | undefined;
  private deadlineMs = Number.POSITIVE_INFINITY;
  private inbox: Inbox<Fields> | undefined;
  /** The requests of a bidirectional call that wait for the handler. `null` stands for the end of the input. */
  private requests: (Uint8Array | null)[] | undefined;
  private requestBytes = 0;
  /** The responses that are not yet flushed. */
  private responses: { readonly slices: Slices; readonly bytes: number }[] | undefined;
  private responseBytes = 0;
  private flushing: Promise<void> | undefined;
  /** Ends the wait for the write that is in progress. */
  private wake: (() => void) | undefined;
  private isCharged = false;
  private state: 'open' | 'ended' | 'closed' = 'open';

  constructor(
    dispatcher: Dispatcher,
    route: Route,
    input: Readable,
    output: Writable,
    reader: MessageReader,
    requiresLeader: boolean,
  ) {
    this.dispatcher = dispatcher;
    this.route = route;
    this.input = input;
    this.output = output;
    this.reader = reader;
    this.requiresLeader = requiresLeader;
  }

  /** Decompresses a request when its turn has come, so that a call holds at most one expanded request. */
  protected expand(message: Uint8Array): Uint8Array {
    return message;
  }

  /** Decodes a request. `null` means that the body was empty. */
  protected abstract parse(message: Uint8Array | null): Fields;
  /** Sends the response headers if that has not happened yet, and encodes a message of this protobuf size. */
  protected abstract serialize(message: Fields, bytes: number): Slices;
  /** Sends the only message of a call, which is small, and the status OK. */
  protected abstract reply(message: Fields): void;
  /** Sends the status. */
  protected abstract finish(error: GrpcError | null): void;
  /** Closes the stream without waiting for the client. */
  protected abstract destroy(): void;

  /** From now on, the transport must report its stream's events to `read`, `readEnd` and `closed`. */
  start(timeoutMs: number | undefined, metadata?: LazyCall['metadata']): void {
    this.call = new LazyCall(
      timeoutMs === undefined ? undefined : Math.max(1, Math.min(timeoutMs, MAX_TIMER_MS)),
      metadata,
    );
    this.route.metrics.started.value++;

    try {
      this.dispatcher.admit(this);
      if (timeoutMs !== undefined) {
        this.deadlineMs = performance.now() + timeoutMs - 1; // Timers can fire up to a millisecond early.
        this.timer = setTimeout(() => this.expire(), this.call.timeoutMs);
      }
      if (this.route.kind === 'duplex') {
        this.inbox = (this.route.handler as (outbox: Outbox<Fields>, call: Call) => Inbox<Fields>)(this, this.call);
      }
    } catch (error) {
      this.end(error);
    }
  }

  get isFull(): boolean {
    return this.responseBytes > SLICE_BYTES;
  }

  send(message: Fields): void {
    if (this.state !== 'open') return;

    const bytes = sizeOf(this.route.response, message);
    if (bytes > MAX_RESPONSE_BYTES) {
      return this.end(
        new GrpcError(
          Status.RESOURCE_EXHAUSTED,
          `grpc: trying to send message larger than max (${bytes} vs. ${MAX_RESPONSE_BYTES})`,
        ),
      );
    }

    this.dispatcher.metrics.sentBytes.value += bytes;
    (this.responses ??= []).push({ slices: this.serialize(message, bytes), bytes: bytes + QUEUED_MESSAGE_BYTES });
    this.responseBytes += bytes + QUEUED_MESSAGE_BYTES;
    this.flushing ??= this.flush();
    this.charge();
  }

  async drained(): Promise<void> {
    await this.flushing;
  }

  end(error?: unknown): void {
    if (this.state !== 'open') return;

    const failure = error === undefined ? null : this.statusOf(error);
    this.stop('ended', failure?.status ?? Status.OK);

    const finish = (): void => {
      if (this.state === 'ended') this.finish(failure);
    };

    if (this.flushing === undefined) {
      finish();
    } else {
      void this.flushing.then(finish);
    }
  }

  reset(status: number = Status.RESOURCE_EXHAUSTED): void {
    this.closed(status);
    // This may run while nghttp2 is parsing, and destroying the stream then can crash the process (decision 82).
    setImmediate(() => this.destroy());
  }

  /** `status` is what the metrics record if the call was still open. */
  closed(status: number = Status.CANCELLED): void {
    this.responses = undefined;
    this.responseBytes = 0;
    this.stop('closed', status);
    this.wake?.();
    this.dispatcher.remove(this);
    clearTimeout(this.timer);
  }

  private stop(state: 'ended' | 'closed', status: number): void {
    if (this.state === 'open') this.route.metrics.handled(status, performance.now() - this.startedMs);
    this.state = state;
    this.reader = null;
    this.requests = undefined;
    this.requestBytes = 0;
    this.call.abort();
    this.charge();
  }

  private expire(): void {
    // A status cannot overtake the rest of a message.
    if (this.responseBytes > 0) {
      this.reset(Status.DEADLINE_EXCEEDED);
    } else {
      this.end(deadlineExceeded());
    }
  }

  /** The store has the same timeout as the call, and on a busy server it may notice before the call's timer fires. */
  private statusOf(error: unknown): GrpcError {
    const isTimeout = (error as { code?: unknown } | null)?.code === 'timeout';
    return isTimeout && performance.now() >= this.deadlineMs ? deadlineExceeded() : toGrpcError(error);
  }

  private charge(): void {
    const bytes = (this.reader?.pendingBytes ?? 0) + this.requestBytes + this.responseBytes;
    if (bytes <= FREE_BYTES && !this.isCharged) return;
    this.isCharged = bytes > FREE_BYTES;
    const paused = this.requestBytes > FREE_BYTES ? PAUSED_STREAM_BYTES : 0;
    this.dispatcher.buffers.update(this, this.isCharged ? bytes + paused : 0);
  }

  read(chunk: Uint8Array): void {
    if (this.reader === null) return;

    this.dispatcher.metrics.receivedBytes.value += chunk.length;
    try {
      const messages = this.reader.push(chunk);
      if (this.inbox !== undefined) {
        for (const message of messages) this.enqueue(message);
      } else if (messages.length > 0) {
        void this.run(this.expand(messages[0]!));
      }
      this.charge();
    } catch (error) {
      this.end(error);
    }
  }

  readEnd(): void {
    if (this.reader === null) return;
    if (this.reader.pendingBytes > 0) {
      this.end(new GrpcError(Status.INVALID_ARGUMENT, 'unexpected EOF'));
    } else if (this.inbox !== undefined) {
      this.enqueue(null);
    } else {
      void this.run(null);
    }
  }

  /** Runs a call that has one request. */
  private async run(message: Uint8Array | null): Promise<void> {
    this.reader = null;
    const bytes = message?.length ?? 0;
    try {
      this.dispatcher.beginRequest(this.route, bytes);
    } catch (error) {
      return this.end(error);
    }

    try {
      const result = (this.route.handler as (request: Fields, call: Call) => unknown)(this.parse(message), this.call);
      if (this.route.kind === 'unary') {
        this.respond((await result) as Fields);
      } else {
        await this.sendAll(result as AsyncIterable<Fields>);
      }
    } catch (error) {
      this.end(error);
    } finally {
      this.dispatcher.endRequest(this.route, bytes);
    }
  }

  private respond(message: Fields): void {
    if (this.state !== 'open') return;
    const bytes = sizeOf(this.route.response, message);
    if (bytes <= FREE_BYTES) {
      this.dispatcher.metrics.sentBytes.value += bytes;
      this.stop('ended', Status.OK);
      this.reply(message);
    } else {
      this.send(message);
      this.end();
    }
  }

  private async sendAll(messages: AsyncIterable<Fields>): Promise<void> {
    for await (const message of messages) {
      this.send(message);
      if (this.isFull) await this.drained();
      if (this.state !== 'open') return;
    }
    this.end();
  }

  private enqueue(message: Uint8Array | null): void {
    if (this.state !== 'open') return;
    this.requestBytes += (message?.length ?? 0) + QUEUED_MESSAGE_BYTES;
    if (this.requestBytes > FREE_BYTES) this.input.pause();
    if (this.requests !== undefined) {
      this.requests.push(message);
    } else {
      void this.deliver((this.requests = [message]));
    }
  }

  /** Hands requests to the handler one at a time, and only while the client reads the responses. */
  private async deliver(requests: (Uint8Array | null)[]): Promise<void> {
    try {
      for (const message of requests) {
        while (this.isFull) await this.drained();
        if (this.state !== 'open') return;
        if (message === null) {
          this.inbox!.halfClose();
        } else {
          await this.inbox!.receive(this.parse(this.expand(message)));
        }
      }

      this.requests = undefined;
      this.requestBytes = 0;
      this.charge();
    } catch (error) {
      this.end(error);
    } finally {
      this.input.resume();
    }
  }

  /** Writes the queued responses. It waits for the client after each slice's worth, and lets other work run. */
  private async flush(): Promise<void> {
    // The responses that are ready in this turn share a write.
    await undefined;
    try {
      while (this.responses !== undefined) {
        const responses = this.responses;
        this.responses = undefined;
        let parts: (Uint8Array | string)[] = [];
        let length = 0;
        for (const { slices } of responses) {
          for (const slice of slices) {
            parts.push(slice);
            length += slice.length;
            if (length < SLICE_BYTES) continue;
            await this.write(parts);
            await nextTurn();
            if (this.state === 'closed') return;
            [parts, length] = [[], 0];
          }
        }

        if (parts.length > 0) await this.write(parts);
        if (this.state === 'closed') return;

        for (const { bytes } of responses) this.responseBytes -= bytes;
        this.charge();
      }
    } catch {
      this.reset(Status.CANCELLED);
    } finally {
      this.flushing = undefined;
    }
  }

  /** Resolves once the parts have left the process, or the stream has closed. */
  private async write(parts: readonly (Uint8Array | string)[]): Promise<void> {
    if (this.state === 'closed') return;
    await new Promise<void>((resolve, reject) => {
      this.wake = resolve;
      this.output.cork();
      for (const part of parts.slice(0, -1)) this.output.write(part);
      this.output.write(parts.at(-1)!, (error) => (error ? reject(error) : resolve()));
      this.output.uncork();
    });
    this.charge();
  }
}
