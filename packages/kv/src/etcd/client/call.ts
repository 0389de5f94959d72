/** One gRPC call on an HTTP/2 stream (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md). */
import { type ClientHttp2Stream, constants, type IncomingHttpHeaders, sensitiveHeaders } from 'node:http2';
import { decodeStatusMessage, FrameReader, formatTimeout, frame, GrpcError, Status } from '../grpc/index.ts';
import { decode, grpcPathOf, METHODS, type MethodName, type RequestInitOf, type ResponseOf } from '../proto/index.ts';
import type { Connection, OpenCall } from './connection.ts';
import { Failure, failureOfStatus } from './failure.ts';

export interface CallSettings {
  /** Whether the call has no effect that a second one would duplicate. */
  readonly isRepeatable: boolean;
  /** Whether a member without a leader must refuse or end the call. */
  readonly requiresLeader: boolean;
  readonly metadata?: Readonly<Record<string, string>>;
  readonly token: string | null;
  /** The time after which the server may abandon the call. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A decoded item takes about this much memory, however short its encoding is. */
export const ITEM_BYTES = 100;

export const encodeRequest = <M extends MethodName>(method: M, request: RequestInitOf<M>): Uint8Array =>
  frame<(typeof METHODS)[M][1]>(METHODS[method][1], request);

export class Call<M extends MethodName> implements OpenCall {
  readonly isRepeatable: boolean;
  /** Whether the server has started its response. */
  hasResponded = false;
  private readonly connection: Connection;
  private readonly method: M;
  private readonly signal: AbortSignal | undefined;
  private readonly stream: ClientHttp2Stream;
  private readonly reader: FrameReader;
  /** Complete messages, the oldest last. The stream is paused while there are any. */
  private messages: Uint8Array[] = [];
  private trailers: IncomingHttpHeaders = {};
  private outcome: Failure | 'ok' | null = null;
  private wake: (() => void) | null = null;
  private readonly onAbort = (): void => this.fail(new Failure('interrupted', 'no response'));

  /** @throws Failure of the kind `unavailable` if the connection has closed. */
  constructor(connection: Connection, method: M, settings: CallSettings) {
    const { requiresLeader, token, timeoutMs, signal } = settings;
    if (signal?.aborted) throw new Failure('unavailable', 'the request was not sent');

    this.isRepeatable = settings.isRepeatable;
    this.connection = connection;
    this.method = method;
    this.signal = signal;
    this.reader = new FrameReader(connection.maxResponseBytes);

    this.stream = connection.request(this, {
      ':method': 'POST',
      ':path': grpcPathOf(method),
      'content-type': 'application/grpc',
      te: 'trailers',
      ...settings.metadata,
      // The names `hasleader` and `token` are etcd's (api/v3rpc/rpctypes, md.go and metadatafields.go).
      ...(requiresLeader && { hasleader: 'true' }),
      ...(token !== null && { token, [sensitiveHeaders]: ['token'] }),
      ...(timeoutMs !== undefined && { 'grpc-timeout': formatTimeout(timeoutMs) }),
    });

    signal?.addEventListener('abort', this.onAbort);
    this.stream.on('response', (headers) => this.onHeaders(headers));
    this.stream.on('data', (chunk: Buffer) => this.onData(chunk));
    this.stream.on('trailers', (trailers) => {
      this.trailers = trailers;
    });

    // `close` follows an error, and `rstCode` has its reason.
    this.stream.on('error', () => undefined);
    this.stream.on('end', () => this.onEnd());
    this.stream.on('close', () => this.onEnd());
  }

  /** Sends an encoded request. `isLast` half-closes the stream. */
  send(request: Uint8Array, isLast = false): void {
    if (this.outcome !== null || !this.stream.writable) return;
    if (isLast) {
      this.stream.end(request);
    } else {
      this.stream.write(request);
    }
  }

  /**
   * Resolves with the next message, or with `null` if the call has ended successfully.
   *
   * @throws Failure if it has failed.
   */
  async next(): Promise<ResponseOf<M> | null> {
    while (this.messages.length === 0) {
      if (this.outcome === 'ok') return null;
      if (this.outcome !== null) throw this.outcome;
      await new Promise<void>((resolve) => {
        this.wake = resolve;
        this.stream.resume();
      });
    }

    const message = this.messages.pop()!;
    // Decoded fields are views, which must not keep a socket buffer with other messages alive.
    const bytes = message.buffer.byteLength > message.length + 64 ? new Uint8Array(message) : message;
    try {
      const maxItems = Math.max(1_000, this.connection.maxResponseBytes / ITEM_BYTES);
      return checkRevision(decode<(typeof METHODS)[M][2]>(METHODS[this.method][2], bytes, maxItems));
    } catch (error) {
      const { code, message: problem } = error as Error & { code?: string };
      throw this.reject(code === 'too-complex' ? this.tooLarge() : `the response is invalid: ${problem}`);
    }
  }

  /** Sends the only request, and resolves with the only response. */
  async exchange(request: Uint8Array): Promise<ResponseOf<M>> {
    this.send(request, true);
    const response = await this.next();
    if (response === null || (await this.next()) !== null) {
      throw this.reject('the server did not send exactly one response');
    }
    return response;
  }

  /** Ends the call, unless it has ended already. */
  fail(failure: Failure): void {
    this.finish(failure);
  }

  cancel(): void {
    this.messages = [];
    this.finish(new Failure('interrupted', 'the call was cancelled'));
  }

  private reject(problem: string): Failure {
    const failure = new Failure('unreadable', problem);
    this.finish(failure);
    return failure;
  }

  private tooLarge(): string {
    return `the response exceeds maxResponseBytes, ${this.connection.maxResponseBytes} (read fewer keys at once, or raise it)`;
  }

  private onHeaders(headers: IncomingHttpHeaders): void {
    this.hasResponded = true;
    this.connection.noteResponse();
    // A response without messages has its status in the headers.
    this.trailers = headers;
    const status = Number(headers[':status']);
    if (headers['grpc-status'] !== undefined) return;
    if (status === 200 && headers['content-type']?.startsWith('application/grpc')) return;
    const problem = `the server responded with HTTP status ${status} instead of gRPC (check the port, and any proxy)`;
    this.finish(new Failure(status >= 500 || status === 429 ? 'interrupted' : 'unreadable', problem));
  }

  private onData(chunk: Uint8Array): void {
    if (this.outcome !== null) return;

    this.connection.noteResponse();
    try {
      this.messages = [...this.reader.push(chunk).reverse(), ...this.messages];
    } catch (error) {
      const isTooLarge = error instanceof GrpcError && error.status === Status.RESOURCE_EXHAUSTED;
      this.reject(isTooLarge ? this.tooLarge() : `the response is invalid: ${(error as Error).message}`);
    }

    if (this.messages.length === 0) return;

    this.stream.pause();
    this.wake?.();
  }

  private onEnd(): void {
    if (this.outcome !== null) return;

    const { 'grpc-status': status, 'grpc-message': message = '' } = this.trailers;
    if (status !== undefined && status !== '0') {
      this.finish(failureOfStatus(Number(status), decodeStatusMessage(String(message))));
    } else if (status === '0' && this.stream.readableEnded && this.reader.pendingBytes === 0) {
      this.finish('ok');
    } else if (this.stream.rstCode === constants.NGHTTP2_REFUSED_STREAM && !this.hasResponded) {
      // The server has not processed such a stream (RFC 9113, section 8.7).
      this.finish(new Failure('unavailable', 'the server refused the stream'));
    } else {
      this.finish(new Failure('interrupted', 'the connection or stream ended before the response was complete'));
    }
  }

  private finish(outcome: Failure | 'ok'): void {
    if (this.outcome !== null) return;
    this.outcome = outcome;
    this.signal?.removeEventListener('abort', this.onAbort);
    const { closed, readableEnded, writableFinished } = this.stream;
    if (!closed && !(readableEnded && writableFinished)) this.connection.reset(this.stream);
    // A stream with unread data is never destroyed.
    this.stream.resume();
    this.connection.release(this);
    this.wake?.();
  }
}

/** The decoder clamps large integers, which would give different writes one fencing token. The header has the highest revision. */
function checkRevision<Response extends object>(response: Response): Response {
  const { header } = response as { readonly header?: { readonly revision: number } };
  if ((header?.revision ?? 0) < Number.MAX_SAFE_INTEGER) return response;
  throw new RangeError(
    'its revision is 2^53 - 1 or more, which this client cannot represent (was it raised too far in a restore?)',
  );
}
