/** A call in gRPC's encoding, on an HTTP/2 stream (grpc/grpc, doc/PROTOCOL-HTTP2.md). */
import { Buffer } from 'node:buffer';
import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { ACCEPTED_ENCODINGS, decompress } from '../grpc/compression.ts';
import { CompressedMessage, PREFIX_BYTES, writePrefix } from '../grpc/framing.ts';
import { encodeStatusMessage, FrameReader, frame, GrpcError, parseTimeout, Status } from '../grpc/index.ts';
import { IMPLICIT_LEASE, STATUS_OF } from '../grpc/metadata.ts';
import { encodeInSlices, SLICE_BYTES } from '../proto/encode.ts';
import { decode, type MessageName } from '../proto/index.ts';
import type { Fields } from '../proto/schema.ts';
import type { Dispatcher, Route } from './dispatcher.ts';
import { Exchange, MAX_REQUEST_ITEMS, type Slices } from './exchange.ts';

const HEADERS = { ':status': 200, 'content-type': 'application/grpc' };
/** Every header costs time on both sides, and only a client that compresses must get this one (doc/compression.md). */
const HEADERS_WITH_ENCODINGS = { ...HEADERS, 'grpc-accept-encoding': ACCEPTED_ENCODINGS };
const WITH_TRAILERS = { waitForTrailers: true, sendDate: false };
const OK = { 'grpc-status': '0' };

export function serveGrpc(dispatcher: Dispatcher, stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
  const route = headers[':method'] === 'POST' ? dispatcher.grpcRoutes.get(headers[':path']!) : undefined;
  if (route === undefined) {
    return sendOnlyStatus(
      stream,
      new GrpcError(Status.UNIMPLEMENTED, `This server does not implement ${headers[':path']}.`),
    );
  }

  const timeout = headers['grpc-timeout'] as string | undefined;
  const timeoutMs = timeout === undefined ? undefined : parseTimeout(timeout);
  if (timeoutMs === null) {
    return sendOnlyStatus(stream, new GrpcError(Status.INTERNAL, `malformed grpc-timeout: ${timeout}`));
  }

  const exchange = new GrpcExchange(dispatcher, route, stream, headers);
  (stream as CallStream).exchange = exchange;
  exchange.start(timeoutMs, { isImplicitLease: headers[IMPLICIT_LEASE] === 'true', statusOf: headers[STATUS_OF] });
  stream.on('data', onData).on('end', onEnd).on('close', onClose);
}

/**
 * Node.js keeps closed streams alive until a full garbage collection. With closures as listeners, their calls would
 * survive too, so all streams share these functions.
 */
type CallStream = ServerHttp2Stream & { exchange?: GrpcExchange | undefined };

function onData(this: CallStream, chunk: Uint8Array): void {
  this.exchange?.read(chunk);
}

function onEnd(this: CallStream): void {
  this.exchange?.readEnd();
}

function onClose(this: CallStream): void {
  this.exchange?.closed();
  this.exchange = undefined;
}

class GrpcExchange extends Exchange {
  private readonly stream: ServerHttp2Stream;
  private readonly encoding: string | undefined;

  constructor(dispatcher: Dispatcher, route: Route, stream: ServerHttp2Stream, headers: IncomingHttpHeaders) {
    const reader = new FrameReader(dispatcher.limits.maxMessageBytes, { acceptsCompressed: true });
    super(dispatcher, route, stream, stream, reader, headers['hasleader'] === 'true');
    this.stream = stream;
    this.encoding = headers['grpc-encoding'] as string | undefined;
  }

  protected override expand(message: Uint8Array): Uint8Array {
    if (!(message instanceof CompressedMessage)) return message;
    return decompress(message, this.encoding, this.dispatcher.limits.maxMessageBytes);
  }

  protected parse(message: Uint8Array | null): Fields {
    if (message === null) throw new GrpcError(Status.INTERNAL, 'grpc: the request has no message');
    return decode(this.route.request, message, MAX_REQUEST_ITEMS);
  }

  protected serialize(message: Fields, bytes: number): Slices {
    if (!isOpen(this.stream)) return [];
    if (!this.stream.headersSent) this.sendHeaders();
    const { response } = this.route;
    return bytes <= SLICE_BYTES ? [frame(response, message)] : frameInSlices(response, message, bytes);
  }

  protected reply(message: Fields): void {
    if (!isOpen(this.stream)) return;
    this.sendHeaders();
    this.stream.on('wantTrailers', sendOk);
    this.stream.end(frame(this.route.response, message));
  }

  protected finish(error: GrpcError | null): void {
    const { stream } = this;
    if (!stream.headersSent) return sendOnlyStatus(stream, error);
    if (!isOpen(stream)) return;
    stream.on('wantTrailers', () => {
      stream.sendTrailers(trailersOf(error));
      stopClient(stream);
    });
    stream.end();
  }

  protected destroy(): void {
    // `close` alone would wait for the pending writes if the stream is already ending.
    this.stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
    this.stream.destroy();
  }

  private sendHeaders(): void {
    this.stream.respond(this.encoding === undefined ? HEADERS : HEADERS_WITH_ENCODINGS, WITH_TRAILERS);
  }
}

const isOpen = (stream: ServerHttp2Stream): boolean => !stream.destroyed && !stream.closed;

function sendOk(this: ServerHttp2Stream): void {
  this.sendTrailers(OK);
}

const trailersOf = (error: GrpcError | null): Record<string, string> =>
  error === null ? OK : { 'grpc-status': `${error.status}`, 'grpc-message': encodeStatusMessage(error.message) };

/** Sends a "Trailers-Only" response. */
function sendOnlyStatus(stream: ServerHttp2Stream, error: GrpcError | null): void {
  if (!isOpen(stream)) return;
  stream.respond({ ...HEADERS_WITH_ENCODINGS, ...trailersOf(error) }, { endStream: true });
  stopClient(stream);
}

/** After the status has been submitted, tells a client that is still sending to stop (RFC 9113, section 8.1). */
function stopClient(stream: ServerHttp2Stream): void {
  stream.resume();
  setImmediate(() => isOpen(stream) && !stream.state.remoteClose && stream.close());
}

function* frameInSlices(name: MessageName, message: Fields, bytes: number): Generator<Uint8Array> {
  yield writePrefix(Buffer.allocUnsafe(PREFIX_BYTES), bytes);
  yield* encodeInSlices(name, message);
}
