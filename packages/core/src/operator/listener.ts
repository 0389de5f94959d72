import { type AdminOptions, configurable, createAccessCheck } from './access.ts';
import { isLoopbackAddress } from './host-check.ts';
import { checkRoutes, type Reply, type Routes, replyTo } from './routes.ts';

/** The part of `node:http`'s `IncomingMessage` that is used here. */
export interface IncomingRequest extends AsyncIterable<Uint8Array> {
  /** The HTTP method. */
  readonly method?: string | undefined;
  /** The request's path and query. */
  readonly url?: string | undefined;
  /** The HTTP headers, with lowercase names. */
  readonly headers: {
    readonly 'content-type'?: string | undefined;
    readonly host?: string | undefined;
    readonly authorization?: string | undefined;
    readonly origin?: string | undefined;
    readonly 'sec-fetch-site'?: string | readonly string[] | undefined;
  };
  /** The connection. Its `localAddress`, `encrypted` and `authorized` properties determine which checks apply. */
  readonly socket?: unknown;
}

/** The part of `node:http`'s `ServerResponse` that is used here. */
export interface OutgoingReply {
  /** Whether the connection is closed. */
  readonly destroyed: boolean;
  /** Sends the status and headers. */
  writeHead(status: number, headers: Record<string, string>): unknown;
  /** Writes a chunk. Returns false if the caller must wait for `drain`. */
  write(chunk: Uint8Array): boolean;
  /** Finishes the response. */
  end(text?: string): unknown;
  /** Aborts the connection, so that the client can tell that the response is incomplete. */
  destroy(error?: Error): unknown;
  /** Adds a listener. `close` is also emitted when the client disconnects. */
  on(event: 'close' | 'drain', listener: () => void): unknown;
  /** Removes a listener. */
  off(event: 'close' | 'drain', listener: () => void): unknown;
}

/**
 * Returns a request listener that serves these routes, for `createServer` from `node:http` or `node:https`.
 *
 * On a plaintext loopback connection, the `Host` header must be `localhost`, an IP address or one of `allowedHosts`.
 * Other requests get status 421, except for the `live` and `ready` probes. This prevents DNS rebinding attacks.
 * Set `token` to authenticate requests. Without it, requests from web pages get status 403, and so do requests beyond
 * loopback, unless the server has verified a client certificate or `insecure` is set.
 *
 * @example
 * ```ts
 * import { createServer } from 'node:http';
 * import { jsonReply, listenerFor } from '@dsys/core/operator';
 *
 * const listener = listenerFor({ status: { GET: () => jsonReply(200, { role: 'leader' }) } });
 * createServer(listener).listen(9001, '127.0.0.1');
 * ```
 */
export function listenerFor(
  routes: Routes,
  options: AdminOptions = {},
): (request: IncomingRequest, response: OutgoingReply) => void {
  checkRoutes(routes);
  const checkAccess = createAccessCheck('listenerFor', options);

  const listener = (request: IncomingRequest, response: OutgoingReply): void => {
    const left = new AbortController();
    response.on('close', () => left.abort());
    const { method = 'GET', url = '/', headers } = request;
    const path = url.replace(/[?#].*$/s, '');
    const contentType = headers['content-type'] ?? null;

    // Browsers always send Host, so a request without it does not come from a web page.
    const socket = (request.socket ?? {}) as Connection;
    const host = isPlaintextLoopback(socket) ? (headers.host ?? null) : null;
    const { authorization = null } = headers;
    const denial = checkAccess(
      { method, path },
      { host, authorization, browser: headers, isTrusted: isTrusted(socket) },
    );
    void replyTo(routes, { method, path, contentType, body: request, signal: left.signal }, denial)
      .then((reply) => send(reply, response, left.signal))
      // Abort the connection, so that a partial response cannot look complete.
      .catch((error: Error) => response.destroy(error));
  };

  return configurable(listener, options, (changed) => listenerFor(routes, changed));
}

/** The part of a `net.Socket` or `tls.TLSSocket` that is used here. */
interface Connection {
  readonly localAddress?: string;
  readonly encrypted?: boolean;
  readonly authorized?: boolean;
  readonly destroyed?: boolean;
}

/** An open socket without an address is a Unix domain socket. A closed one may have had any address. */
function isTrusted({ localAddress, authorized, destroyed }: Connection): boolean {
  if (authorized === true) return true;
  return localAddress === undefined ? destroyed === false : isLoopbackAddress(localAddress);
}

function isPlaintextLoopback({ localAddress, encrypted, destroyed }: Connection): boolean {
  if (encrypted === true) return false;
  // Asynchronous middleware can pass on a request after its socket has closed, when the address is no longer known.
  return localAddress === undefined ? destroyed === true : isLoopbackAddress(localAddress);
}

async function send({ status, headers, body }: Reply, response: OutgoingReply, left: AbortSignal): Promise<void> {
  response.writeHead(status, headers);
  if (typeof body === 'string') return void response.end(body);
  for await (const chunk of body) {
    if (left.aborted) return;
    if (!response.write(chunk)) await drained(response);
  }
  response.end();
}

/** Resolves when more may be written, or when the client has gone. */
function drained(response: OutgoingReply): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      response.off('drain', done);
      response.off('close', done);
      resolve();
    };
    response.on('drain', done);
    response.on('close', done);
    if (response.destroyed) done();
  });
}
