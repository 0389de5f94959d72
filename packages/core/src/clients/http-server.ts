/**
 * A node's door over HTTP. On this machine anybody may ask; from elsewhere only clients that show a certificate, or that the
 * service itself lets in:
 *
 *     connection ──► certificate, or authorize(request) ──► POST, octet-stream, bounded ──► door ──► 200 and the reply
 */
import { outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { readAtMost } from './body.js';
import { type ClientHandlerOptions, HANDLER_OPTION_NAMES, handlerOf, type NodeForClients } from './handler.js';
import { type ClientCredentials, CONTENT_TYPE, checkCredentials, nodeModule } from './http.js';
import { encodeReply, HEAD_BYTES } from './wire-format.js';

/** A request that asks to be let in. */
export interface ClientRequest {
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The address that it comes from. */
  readonly address: string;
}

/** How a node listens for clients. */
export interface ListenOptions extends ClientHandlerOptions {
  readonly node: NodeForClients;
  /** `host:port`; port 0 takes a free one. Default `127.0.0.1:0`. */
  readonly listen?: string;
  /**
   * The node's certificate, and the authorities that sign clients' certificates. A client without such a certificate is
   * refused.
   */
  readonly tls?: ClientCredentials;
  /**
   * Whether to answer this request. In plain HTTP, tokens can be read on the way.
   *
   * This function replaces the listener's check of the `Host` header. Do not accept a request by its `address` alone,
   * because a web page can send requests from a loopback address through DNS rebinding.
   */
  readonly authorize?: (request: ClientRequest) => boolean | Promise<boolean>;
  /** Most questions that are answered at a time. Further clients are told to ask later. Default 1,024. */
  readonly maxOpen?: number;
}

/** A door that is open. */
export interface ClientListener {
  /** `host:port`. */
  readonly address: string;
  readonly url: string;
  /** Takes no new questions, and resolves once those under way are answered. Silent connections are ended. */
  close(): Promise<void>;
}

const TEXT = { 'content-type': 'text/plain; charset=utf-8' };

/**
 * Listens for clients. Rejects with a `RangeError` for an address that others reach without `tls` or `authorize`, and with
 * Node's error where the address can't be had. Needs Node.
 */
export async function listenForClients(options: ListenOptions): Promise<ClientListener> {
  const names = {
    ...HANDLER_OPTION_NAMES,
    node: true,
    listen: true,
    tls: true,
    authorize: true,
    maxOpen: true,
  } as const;
  const given = resolveOptions('listenForClients', options, names, { suggestions: { port: 'listen', host: 'listen' } });
  const { node, listen = '127.0.0.1:0', tls, authorize, maxOpen = 1024, maxRequestBytes = 1 << 20 } = given;
  const { host, port } = parse(listen);
  const isOpenToOthers = tls === undefined && authorize === undefined;
  if (isOpenToOthers && !isLoopback(host))
    throw outOfRange(
      'listen',
      'an address of this machine alone, such as 127.0.0.1:8001, without tls or authorize',
      listen,
    );
  if (authorize !== undefined && typeof authorize !== 'function') throw wrongType('authorize', 'a function', authorize);
  if (tls !== undefined) checkCredentials(tls);
  if (!Number.isSafeInteger(maxOpen) || maxOpen < 1) throw outOfRange('maxOpen', 'an integer from 1', maxOpen);
  const handler = handlerOf(node, given, options);
  /** TCP connections. Under TLS some of them never get so far as to ask. */
  const sockets = new Set<Socket>();
  let open = 0;
  /** Whole questions whose replies are not sent yet. */
  let answering = 0;
  let isClosing = false;

  /** Closing waits for answers alone: half a question may never become a whole one. */
  const maybeEndAll = (): void => {
    if (isClosing && answering === 0) for (const socket of sockets) socket.destroy();
  };

  const serve = async (request: Incoming, response: Outgoing): Promise<void> => {
    const left = new AbortController();
    let isAnswering = false;
    response.on('close', () => {
      left.abort();
      if (isAnswering) answering--;
      maybeEndAll();
    });
    const say = (status: number, text: string): void => void response.writeHead(status, TEXT).end(`${text}\n`);
    // A web page can make its own host name resolve to this machine, and its browser would let it read the replies.
    if (isOpenToOthers && !isLoopback(hostIn(request.headers.host)))
      return say(421, 'this address serves clients that call it by its own name');
    if (request.method !== 'POST') return say(405, 'questions are sent by POST');
    if (request.headers['content-type'] !== CONTENT_TYPE) return say(415, `content-type must be ${CONTENT_TYPE}`);
    const { headers, socket } = request;
    if (authorize !== undefined && !(await authorize({ headers, address: socket.remoteAddress ?? '' })))
      return say(403, 'not let in');
    const most = maxRequestBytes + HEAD_BYTES;
    const tooLong = `a question has at most ${maxRequestBytes} bytes`;
    if (Number(headers['content-length'] ?? 0) > most) return say(413, tooLong);
    const reply = (bytes: Uint8Array): void =>
      void response.writeHead(200, { 'content-type': CONTENT_TYPE, 'content-length': `${bytes.length}` }).end(bytes);
    // These refusals are ordinary replies: a client can't tell a status of 5xx from that of a proxy which had handed
    // the question on.
    if (isClosing) return reply(encodeReply({ type: 'elsewhere', leader: null, url: null }));
    if (open >= maxOpen)
      return reply(encodeReply({ type: 'later', reason: `${maxOpen} questions are being answered` }));
    open++;
    try {
      const question = await readAtMost(request, most);
      if (question === null) return say(413, tooLong);
      if (left.signal.aborted) return;
      isAnswering = true;
      answering++;
      reply(await handler(question, { signal: left.signal }));
    } finally {
      open--;
    }
  };

  const onRequest = (request: Incoming, response: Outgoing): void => {
    // A reply that fails half way must not look like an answer.
    serve(request, response).catch(() => request.socket.destroy());
  };
  const server =
    tls === undefined
      ? nodeModule<Http>('node:http').createServer(onRequest)
      : nodeModule<Http>('node:https').createServer(
          { ...tls, requestCert: true, rejectUnauthorized: true, minVersion: 'TLSv1.3' },
          onRequest,
        );
  const onConnection = (socket: Socket): void => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
  };
  server.on('connection', onConnection as never);
  await new Promise<void>((resolve, reject) => {
    server.on('error', reject as never);
    server.listen({ host, port }, resolve);
  });
  const address = `${host.includes(':') ? `[${host}]` : host}:${server.address().port}`;
  return {
    address,
    url: `${tls === undefined ? 'http' : 'https'}://${address}/`,
    close() {
      isClosing = true;
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      maybeEndAll();
      return closed;
    },
  };
}

/** Without `ca` Node trusts every public authority, and anybody can have a certificate by one of those. */
function parse(listen: string): { readonly host: string; readonly port: number } {
  const [, host = '', port = ''] = /^(.+):(\d{1,5})$/.exec(String(listen)) ?? [];
  if (host === '' || Number(port) > 65_535) throw outOfRange('listen', 'host:port', listen);
  return { host: host.replace(/^\[(.*)\]$/, '$1'), port: Number(port) };
}

/** The host name in a `host` header, without the port. */
const hostIn = (header: string | undefined): string => (header ?? '').replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');

const isLoopback = (host: string): boolean =>
  host === 'localhost' || host === '::1' || /^127(\.\d{1,3}){3}$/.test(host);

// ---- The parts of Node's http that are used here ----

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
  writeHead(status: number, headers: Readonly<Record<string, string>>): Outgoing;
  end(body: string | Uint8Array): unknown;
  on(event: 'close', listener: () => void): unknown;
}

interface Server {
  on(event: string, listener: never): unknown;
  listen(where: { readonly host: string; readonly port: number }, listening: () => void): unknown;
  address(): { readonly port: number };
  close(closed: () => void): unknown;
}

interface Http {
  createServer(onRequest: (request: Incoming, response: Outgoing) => void): Server;
  createServer(options: object, onRequest: (request: Incoming, response: Outgoing) => void): Server;
}
