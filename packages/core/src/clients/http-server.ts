/**
 * Serves clients over HTTP. A loopback listener accepts any local client. Any other listener requires a client
 * certificate or an `authorize` function.
 *
 *     connection ──► certificate, or authorize(request) ──► POST, content type, size limit ──► handler ──► 200 and the reply
 *
 * A body is one request or a batch of requests (`batch-format.ts`).
 */
import { isDecodeError, maskArgument, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkCredentials, isLoopbackHost, OpenConnections, type PemCredentials } from '@dsys/transport';
import type { Log } from '../driver/telemetry/hooks.ts';
import { type Logger, logOf } from '../driver/telemetry/logger.ts';
import { systemClock } from '../driver/time/clock.ts';
import {
  BATCH_CONTENT_TYPE,
  BATCH_VERSION,
  decodeBatch,
  MAX_BATCH_BODY_BYTES,
  VERSION_HEADER,
} from './batch-format.ts';
import { batchResponse } from './batch-response.ts';
import { readAtMost } from './body.ts';
import { RECENTLY_USED_MS } from './connection-pool.ts';
import { CredentialMonitor } from './credential-monitor.ts';
import type { ClientCredentials, Renewable } from './credentials.ts';
import { type ClientHandlerOptions, HANDLER_OPTION_NAMES, handlerOf, type NodeForClients } from './handler.ts';
import { CONTENT_TYPE } from './http-response.ts';
import { nodeModule } from './runtime.ts';
import { encodeReply, HEAD_BYTES } from './wire-format.ts';

/** The HTTP request that `authorize` receives. */
export interface ClientRequest {
  /** The HTTP headers, with lowercase names. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The client's IP address. */
  readonly address: string;
}

/** Options of {@link listenForClients}. */
export interface ListenOptions extends ClientHandlerOptions {
  /** The node that runs the requests. */
  readonly node: NodeForClients;
  /**
   * Address to listen on, as `host:port`. Port 0 picks a free port.
   *
   * @defaultValue `'127.0.0.1:0'`
   */
  readonly listen?: string;
  /**
   * The node's certificate and the CAs that sign client certificates. Clients without such a certificate are rejected.
   *
   * @defaultValue none: plain HTTP
   */
  readonly tls?: ClientCredentials;
  /**
   * Decides whether to serve a request. Without TLS, an eavesdropper can read any token in its headers. Clients
   * send the token with their `headers` option. The function is called once per HTTP request, which may carry a batch
   * of one client's requests.
   *
   * This function replaces the listener's check of the `Host` header. Do not accept a request by its `address` alone,
   * because a web page can send requests from a loopback address through DNS rebinding.
   *
   * @defaultValue none
   */
  readonly authorize?: (request: ClientRequest) => boolean | Promise<boolean>;
  /**
   * Maximum number of concurrent requests, counting each request of a batch. Further requests get a reply that makes
   * the client retry.
   *
   * @defaultValue 1,024
   */
  readonly maxOpen?: number;
  /**
   * Destination of the warnings about certificates: a pino or winston logger, or a callback.
   *
   * @defaultValue `console.error`
   */
  readonly log?: Log | Logger;
}

/** A running HTTP listener for clients. */
export interface ClientListener extends Renewable {
  /** The bound address, as `host:port`. */
  readonly address: string;
  /** The URL for the `nodes` option of {@link openClient}. */
  readonly url: string;
  /** Stops accepting requests, and resolves once those in flight are complete. Idle connections are closed. */
  close(): Promise<void>;
}

/** Time after a reply in which a client sends its next write without checking that the connection is still open. */
const LINGER_MS = RECENTLY_USED_MS + 500;
const TEXT = { 'content-type': 'text/plain; charset=utf-8' };
const REPLY_HEADERS = { 'content-type': CONTENT_TYPE, [VERSION_HEADER]: `${BATCH_VERSION}` };
/**
 * The second header makes nginx forward each reply at once
 * (https://nginx.org/en/docs/http/ngx_http_proxy_module.html#proxy_buffering).
 */
const BATCH_HEADERS = { 'content-type': BATCH_CONTENT_TYPE, 'x-accel-buffering': 'no' };

/**
 * Starts an HTTP server for clients created by {@link openClient}. Requires Node.js.
 *
 * @throws RangeError if `listen` is not a loopback address and neither `tls` nor `authorize` is set.
 * @throws Error from Node.js if the address cannot be bound.
 * @example
 * ```ts
 * import { listenForClients, type NodeForClients } from '@dsys/core/clients';
 *
 * declare const node: NodeForClients;
 * const listener = await listenForClients({ node, listen: '127.0.0.1:8001' });
 * console.log(listener.url);
 * await listener.close();
 * ```
 */
export async function listenForClients(options: ListenOptions): Promise<ClientListener> {
  const names = {
    ...HANDLER_OPTION_NAMES,
    node: true,
    listen: true,
    tls: true,
    authorize: true,
    maxOpen: true,
    log: true,
  } as const;

  const given = resolveOptions('listenForClients', options, names, { suggestions: { port: 'listen', host: 'listen' } });
  const { node, listen = '127.0.0.1:0', tls, authorize, maxOpen = 1024, maxRequestBytes = 1 << 20 } = given;
  const { host, port } = parse(listen);
  const isUnprotected = tls === undefined && authorize === undefined;
  if (isUnprotected && !isLoopbackHost(host)) {
    throw outOfRange(
      'listen',
      'a loopback address, such as 127.0.0.1:8001, unless tls or authorize is set',
      maskArgument(listen),
    );
  }
  if (authorize !== undefined && typeof authorize !== 'function') throw wrongType('authorize', 'a function', authorize);

  const verified = tls === undefined ? null : new OpenConnections(checkCredentials(tls, ['cert', 'ca']));

  const apply = (checked: PemCredentials, next: ClientCredentials): void => {
    server.setSecureContext(serverTlsOf(next));
    verified!.update(checked);
  };

  const log = logOf(given.log);
  const credentials = new CredentialMonitor({ owner: 'the client listener', role: 'server', tls, log, apply });
  if (!Number.isSafeInteger(maxOpen) || maxOpen < 1) throw outOfRange('maxOpen', 'an integer from 1', maxOpen);

  const handler = handlerOf(node, given);
  /** All TCP connections, including those that have not finished the TLS handshake. */
  const sockets = new Set<Socket>();
  let open = 0;

  /** Number of fully received requests whose replies have not been sent. */
  let pendingReplies = 0;
  let isClosing = false;
  let lastReplyMs = Number.NEGATIVE_INFINITY;

  /** Set while a closing listener keeps its connections open to redirect their requests. */
  let endLinger: (() => void) | null = null;

  /** Closing waits only for fully received requests, because a partial one may never complete. */
  const maybeEndAll = (): void => {
    if (isClosing && endLinger === null && pendingReplies === 0) for (const socket of sockets) socket.destroy();
  };

  const overloaded = encodeReply({ type: 'later', reason: `the limit of ${maxOpen} concurrent requests is reached` });
  const clock = systemClock();

  /** Runs the requests of a batch concurrently. Each counts toward `maxOpen`, and fails alone. */
  const serveBatch = (requests: readonly Uint8Array[], response: Outgoing, signal: AbortSignal): void => {
    const respond = batchResponse(response.writeHead(200, BATCH_HEADERS), requests.length, clock);
    for (const [index, request] of requests.entries()) {
      if (open >= maxOpen) {
        respond({ index, reply: overloaded });
        continue;
      }
      open++;
      const finish = (reply: Uint8Array): void => {
        open--;
        respond({ index, reply });
      };
      handler(request, { signal }).then(finish, () => finish(new Uint8Array(0)));
    }
  };

  const serve = async (request: Incoming, response: Outgoing): Promise<void> => {
    const left = new AbortController();
    let isReplyPending = false;
    response.on('close', () => {
      // An abort creates an error with a stack trace, which is too expensive for every completed request.
      if (!response.writableEnded) left.abort();
      if (isReplyPending) pendingReplies--;
      lastReplyMs = clock.now();
      maybeEndAll();
    });

    const respond = (status: number, text: string): void => void response.writeHead(status, TEXT).end(`${text}\n`);
    const { headers, socket } = request;

    // A web page can make its own host name resolve to this machine, and its browser would let it read the replies.
    if (isUnprotected && !isLoopbackHost(hostIn(headers.host))) {
      return respond(421, 'the Host header must be localhost or a loopback address');
    }
    if (request.method !== 'POST') return respond(405, 'the method must be POST');

    const isBatch = headers['content-type'] === BATCH_CONTENT_TYPE;
    if (!isBatch && headers['content-type'] !== CONTENT_TYPE) {
      return respond(415, `content-type must be ${CONTENT_TYPE}`);
    }
    if (authorize !== undefined && !(await authorize({ headers, address: socket.remoteAddress ?? '' }))) {
      return respond(403, 'the request is not authorized');
    }

    const maxBytes = isBatch ? MAX_BATCH_BODY_BYTES : maxRequestBytes + HEAD_BYTES;
    const tooLong = isBatch
      ? `a batch has at most ${maxBytes} bytes`
      : `a request has at most ${maxRequestBytes} bytes`;
    if (Number(headers['content-length'] ?? 0) > maxBytes) return respond(413, tooLong);

    const reply = (bytes: Uint8Array): void =>
      void response.writeHead(200, { ...REPLY_HEADERS, 'content-length': `${bytes.length}` }).end(bytes);

    // These rejections use status 200. A client cannot distinguish a 5xx from the node from a 5xx from a proxy that had
    // already forwarded the request.
    if (isClosing) return reply(encodeReply({ type: 'elsewhere', leader: null, url: null }));
    if (open >= maxOpen) return reply(overloaded);

    let body: Uint8Array | null;
    open++;
    try {
      body = await readAtMost(request, maxBytes);
      if (body === null) return respond(413, tooLong);
      if (left.signal.aborted) return;
      isReplyPending = true;
      pendingReplies++;
      if (!isBatch) return reply(await handler(body, { signal: left.signal }));
    } finally {
      open--;
    }

    try {
      serveBatch(decodeBatch(body), response, left.signal);
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      respond(400, `invalid batch: ${error.message}`);
    }
  };

  const onRequest = (request: Incoming, response: Outgoing): void => {
    // Destroy the socket, so that a partial reply cannot look complete.
    serve(request, response).catch(() => request.socket.destroy());
  };

  const server =
    tls === undefined
      ? nodeModule<Http>('node:http').createServer(onRequest)
      : nodeModule<Http>('node:https').createServer(serverTlsOf(tls), onRequest);
  verified?.addServer(server);

  const onConnection = (socket: Socket): void => {
    sockets.add(socket);
    socket.on('close', () => {
      sockets.delete(socket);
      if (sockets.size === 0) endLinger?.();
    });
  };

  server.on('connection', onConnection as never);
  await new Promise<void>((resolve, reject) => {
    server.on('error', reject as never);
    server.listen({ host, port }, resolve);
  });

  const address = `${host.includes(':') ? `[${host}]` : host}:${server.address().port}`;

  const close = async (): Promise<void> => {
    credentials.close();
    isClosing = true;
    const lingerMs = pendingReplies > 0 ? LINGER_MS : Math.ceil(lastReplyMs + LINGER_MS - clock.now());
    if (node.lacksDeduplication && sockets.size > 0 && lingerMs > 0) {
      const cancel = clock.wakeAfter(lingerMs, () => endLinger!());
      await new Promise<void>((resolve) => (endLinger = resolve));
      cancel();
      endLinger = null;
    }

    const closed = new Promise<void>((resolve) => server.close(() => resolve()));
    maybeEndAll();
    return closed;
  };

  let closing: Promise<void> | undefined;
  credentials.start();
  return {
    address,
    url: `${tls === undefined ? 'http' : 'https'}://${address}/`,
    setCredentials: (next) => credentials.replace(next),
    close: () => (closing ??= close()),
  };
}

const serverTlsOf = (tls: ClientCredentials): object => ({
  ...tls,
  ...checkCredentials(tls, ['cert', 'ca']),
  requestCert: true,
  rejectUnauthorized: true,
  minVersion: 'TLSv1.3',
  // A resumed session lacks the client's chain, which `OpenConnections` needs.
  secureOptions: nodeModule<Crypto>('node:crypto').constants.SSL_OP_NO_TICKET,
});

/** Parses `host:port`. An IPv6 host is in brackets. */
function parse(listen: string): { readonly host: string; readonly port: number } {
  const [, host = '', port = ''] = /^(.+):(\d{1,5})$/.exec(String(listen)) ?? [];
  if (host === '' || Number(port) > 65_535) throw outOfRange('listen', 'host:port', maskArgument(listen));
  return { host: host.replace(/^\[(.*)\]$/, '$1'), port: Number(port) };
}

/** The host name in a `host` header, without the port. */
const hostIn = (header: string | undefined): string => (header ?? '').replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');

// ---- The parts of Node.js that are used here ----

interface Socket {
  readonly remoteAddress?: string;
  destroy(): unknown;
  on(event: 'close', listener: () => void): unknown;
}

interface Incoming extends AsyncIterable<Uint8Array> {
  readonly method?: string;
  readonly headers: ClientRequest['headers'] & {
    readonly host?: string;
    readonly 'content-type'?: string;
    readonly 'content-length'?: string;
  };
  readonly socket: Socket;
}

interface Outgoing {
  readonly writableEnded: boolean;
  writeHead(status: number, headers: Readonly<Record<string, string>>): Outgoing;
  write(bytes: Uint8Array): unknown;
  end(body: string | Uint8Array): unknown;
  on(event: 'close', listener: () => void): unknown;
}

interface Server {
  on(event: string, listener: never): unknown;
  prependListener(event: string, listener: object): unknown;
  listen(address: { readonly host: string; readonly port: number }, listening: () => void): unknown;
  setSecureContext(options: object): void;
  address(): { readonly port: number };
  close(closed: () => void): unknown;
}

interface Crypto {
  readonly constants: { readonly SSL_OP_NO_TICKET: number };
}

interface Http {
  createServer(onRequest: (request: Incoming, response: Outgoing) => void): Server;
  createServer(options: object, onRequest: (request: Incoming, response: Outgoing) => void): Server;
}
