/**
 * Sends `POST` requests over the keep-alive connections of `node:http` and `node:https`. A body is never sent twice.
 *
 * A request counts as unsent until its body is written, whatever the error. In two cases, the body waits for
 * `100 Continue` (RFC 9110 §10.1.1), because a failure would otherwise look like a lost reply:
 *
 * - The connection has been idle, so the server may just have closed it
 *   (https://nodejs.org/api/http.html#requestreusedsocket).
 * - The connection is new and uses mutual TLS. In TLS 1.3, the client finishes the handshake before the server checks
 *   the client's certificate (RFC 8446 §2).
 *
 * A Node.js server sends `100 Continue` by default (https://nodejs.org/api/http.html#event-checkcontinue).
 */
import { joinBytes } from '@dsys/codec';
import { checkCredentials, dnsDelayOf, sharedLookup } from '@dsys/transport';
import { systemClock } from '../driver/time/clock.ts';
import type { ClientCredentials } from './credentials.ts';
import type { HeaderMap } from './headers.ts';
import { MAX_REPLY_BYTES, replyTooLarge, resultOf } from './http-response.ts';
import { describeError } from './network-errors.ts';
import { nodeModule } from './runtime.ts';
import type { AttemptResult } from './transport.ts';

/** The status and headers of a response. */
export interface ResponseHead {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
}

/** An HTTP request, and the callbacks for its response. */
export interface Post {
  readonly id: string;
  readonly url: string;
  readonly contentType: string;
  readonly body: Uint8Array;
  /**
   * May return a function that consumes the response body chunk by chunk, so that the result has no bytes. If that
   * function throws, the request fails.
   */
  readonly onHead?: (head: ResponseHead) => ((chunk: Uint8Array) => void) | undefined;
  /** Called for each chunk of the response body. */
  readonly onProgress?: (() => void) | undefined;
  /** Called once, asynchronously. `head` is null unless a complete response has arrived. */
  readonly onResult: (result: AttemptResult, head: ResponseHead | null) => void;
}

/** An HTTP request in progress. */
export interface Exchange {
  /** Whether the body has been written. */
  isSent(): boolean;
  /** Closes the connection, unless the response is complete. Neither callback is called afterwards. */
  cancel(): void;
}

/** The connections of one client. Idle connections do not keep the process alive. */
export interface ConnectionPool {
  post(post: Post): Exchange;
  /** Returns a message if a connection to this URL is waiting for DNS. */
  dnsDelayOf(url: string): string | null;
  /** Uses new connections with these credentials. The old ones finish their requests, and get no others. */
  setCredentials(tls: ClientCredentials): void;
  close(): void;
}

/** Time after which an idle connection is closed, unless the server announces a shorter one. */
const IDLE_TIMEOUT_MS = 5_000;
/**
 * An agent closes an idle connection a second before the server's `Keep-Alive: timeout` hint, but only if its `timeout`
 * option is set. See `agentKeepAliveTimeoutBuffer` in https://nodejs.org/api/http.html#new-agentoptions.
 */
const KEEP_ALIVE = { keepAlive: true, timeout: IDLE_TIMEOUT_MS };
/** Time after its last reply for which a connection is assumed to be open. */
export const RECENTLY_USED_MS = 1_000;
/** Timeout for `100 Continue`, which a proxy may never send (RFC 9110 §10.1.1). */
const CONTINUE_TIMEOUT_MS = 1_000;
const CERTIFICATE_HINT = ' (check that the client certificate is valid and that the node trusts its CA)';

/** Creates a pool whose requests have these validated headers. With `tls`, it only accepts HTTPS URLs. */
export function connectionPool(tls: ClientCredentials | undefined, extraHeaders: HeaderMap): ConnectionPool {
  let secure = secureSchemeOf(tls);
  const plain = tls === undefined ? schemeOf('node:http') : null;
  const lastReplyMs = new WeakMap<Socket, number>();

  /** Connections that have sent `100 Continue`. If one stays silent later, its server is down, so the body is withheld. */
  const supportsContinue = new WeakSet<Socket>();
  const clock = systemClock();

  // The `node:https` of Deno 2.9 never sends a body that is written after `100 Continue`.
  const canExpect = !('Deno' in globalThis);

  let lastTarget: { readonly url: string; readonly options: Target } | undefined;

  /** Parses a URL only when it changes, because a client sends most requests to the same node. */
  function targetOf(url: string): Target {
    if (lastTarget?.url !== url) {
      const { URL, urlToHttpOptions } = nodeModule<Urls>('node:url');
      const { protocol, hostname, port, path, auth } = urlToHttpOptions(new URL(url));
      lastTarget = { url, options: { protocol, hostname, port, path, auth } };
    }
    return lastTarget.options;
  }

  function start(post: Post, mayExpect: boolean): Exchange {
    const { id, url, contentType, body } = post;
    const scheme = plain === null || /^https:/i.test(url) ? secure : plain;
    const headers = { ...extraHeaders, 'content-type': contentType, 'content-length': `${body.length}` };
    let outgoing: Outgoing | undefined;
    let state: 'waiting' | 'sent' | 'withheld' = 'waiting';
    let isOver = false;

    /** The second request, if the server has rejected `Expect`. */
    let repeated: Exchange | undefined;
    /** Whether the mutual TLS handshake of a new connection has finished, but the server has sent nothing since. */
    let isUnconfirmed = false;
    let cancelTimer = (): void => undefined;

    const send = (): void => {
      if (state !== 'waiting') return;
      state = 'sent';
      cancelTimer();
      outgoing!.end(body);
    };

    const withhold = (): void => {
      if (state === 'waiting') state = 'withheld';
      cancelTimer();
    };

    const cancel = (): void => {
      if (isOver) return repeated?.cancel();
      isOver = true;
      withhold();
      outgoing?.destroy();
    };

    const fail = (error: unknown): void => {
      if (isOver) return;
      cancel();
      // A Node.js server rejects a client certificate by closing the connection, without an alert.
      const hint = isUnconfirmed && state !== 'sent' ? CERTIFICATE_HINT : '';
      post.onResult({ type: state === 'sent' ? 'lost' : 'unsent', reason: describeError(error) + hint }, null);
    };

    const onSocket = (socket: Socket): void => {
      if (state !== 'waiting') return;
      if (Date.now() - (lastReplyMs.get(socket) ?? 0) < RECENTLY_USED_MS) return send();

      const { reusedSocket } = outgoing!;
      const expects = mayExpect && (reusedSocket || tls !== undefined);
      if (expects) {
        outgoing!.on('continue', () => {
          supportsContinue.add(socket);
          send();
        });
        outgoing!.setHeader('expect', '100-continue');
        outgoing!.flushHeaders();
      }

      const onConnected = (): void => {
        if (state !== 'waiting') return;
        isUnconfirmed = tls !== undefined && !reusedSocket;
        if (!expects) {
          send();
        } else if (!supportsContinue.has(socket)) {
          cancelTimer = clock.wakeAfter(CONTINUE_TIMEOUT_MS, send);
        }
      };

      if (reusedSocket) {
        onConnected();
      } else {
        socket.once(scheme === plain ? 'connect' : 'secureConnect', onConnected);
      }
    };

    const onResponse = (response: Incoming): void => {
      withhold();
      isUnconfirmed = false;
      const { socket, statusCode } = response;
      const parts: Uint8Array[] = [];
      let length = 0;
      const consume =
        post.onHead?.(response) ??
        ((chunk: Uint8Array): void => {
          length += chunk.length;
          if (length > MAX_REPLY_BYTES) throw replyTooLarge();
          parts.push(chunk);
        });

      response.on('error', fail);
      response.on('data', (chunk) => {
        post.onProgress?.();
        try {
          if (!isOver) consume(chunk);
        } catch (error) {
          fail(error);
        }
      });

      response.on('end', () => {
        if (isOver) return;

        isOver = true;
        const isWithheld = state === 'withheld';

        // The server may still expect the withheld body, so the connection cannot be reused.
        if (isWithheld) {
          outgoing!.destroy();
        } else {
          lastReplyMs.set(socket, Date.now());
        }

        // 417 comes from a proxy that does not support `Expect`.
        if (statusCode === 417 && mayExpect) {
          repeated = start(post, false);
          return;
        }

        const result = resultOf(statusCode, parts.length === 1 ? parts[0]! : joinBytes(parts));
        post.onResult(result.type === 'lost' && isWithheld ? { ...result, type: 'unsent' } : result, response);
      });
    };

    try {
      outgoing = scheme.request({
        method: 'POST',
        headers,
        lookup: sharedLookup,
        ...targetOf(url),
        ...scheme.optionsFor(id),
      });
      outgoing.on('error', fail);
      outgoing.on('socket', onSocket);
      outgoing.on('response', onResponse);
    } catch (error) {
      // The URL is invalid. It may come from a redirect.
      queueMicrotask(() => fail(error));
    }

    return { isSent: () => repeated?.isSent() ?? state === 'sent', cancel };
  }

  return {
    post: (post) => start(post, canExpect),
    dnsDelayOf: (url) => (URL.canParse(url) ? dnsDelayOf(`${targetOf(url).hostname}`) : null),
    setCredentials(next) {
      secure = secureSchemeOf(next);
    },
    close() {
      secure.close();
      plain?.close();
    },
  };
}

/** The connections for one URL scheme. */
interface Scheme extends Pick<Http, 'request'> {
  /** Returns the request options that select a connection to this node. */
  optionsFor(id: string): { readonly agent: Agent; readonly servername?: string };
  close(): void;
}

function schemeOf(module: string): Scheme {
  const { Agent, request } = nodeModule<Http>(module);
  const agent = new Agent(KEEP_ALIVE);
  return { request, optionsFor: () => ({ agent }), close: () => agent.destroy() };
}

/**
 * With mutual TLS, a certificate is verified against the node's ID, not against the URL's host. Node.js does that if
 * the ID is the server name (SNI), but an IP address must not be one (RFC 6066 §3).
 *
 * Such an ID gets its own agent, which checks the certificate. A shared agent would reuse a connection or TLS session
 * that was verified for another ID, or none at all (https://nodejs.org/api/https.html#new-agentoptions).
 */
function secureSchemeOf(tls: ClientCredentials | undefined): Scheme {
  if (tls === undefined) return schemeOf('node:https');

  const { cert, key, ca, crl, passphrase } = tls;
  const options = { ...KEEP_ALIVE, cert, key, ca, ...checkCredentials({ crl, passphrase }, []), minVersion: 'TLSv1.3' };
  const { Agent, request } = nodeModule<Http>('node:https');
  const { isIP } = nodeModule<Net>('node:net');
  const sharedAgent = new Agent(options);
  const agentsByIp = new Map<string, Agent>();

  return {
    request,
    optionsFor(id) {
      if (isIP(id) === 0) return { agent: sharedAgent, servername: id };
      if (!agentsByIp.has(id)) {
        const checkServerIdentity = (_host: string, certificate: object) =>
          nodeModule<Tls>('node:tls').checkServerIdentity(id, certificate);
        agentsByIp.set(id, new Agent({ ...options, checkServerIdentity }));
      }
      return { agent: agentsByIp.get(id)!, servername: '' };
    },
    close() {
      for (const agent of [sharedAgent, ...agentsByIp.values()]) agent.destroy();
    },
  };
}

// ---- The parts of Node.js's modules that are used here ----

interface Net {
  readonly isIP: (text: string) => number;
}

interface Tls {
  checkServerIdentity(host: string, certificate: object): Error | undefined;
}

interface Http {
  readonly Agent: new (options: object) => Agent;
  readonly request: (options: object) => Outgoing;
}

type Target = Readonly<Record<'protocol' | 'hostname' | 'port' | 'path' | 'auth', unknown>>;

interface Urls {
  readonly URL: new (url: string) => object;
  readonly urlToHttpOptions: (url: object) => Target;
}

interface Agent {
  destroy(): void;
}

interface Outgoing {
  readonly reusedSocket: boolean;
  on(event: 'error' | 'continue', listener: (error: unknown) => void): unknown;
  on(event: 'socket', listener: (socket: Socket) => void): unknown;
  on(event: 'response', listener: (response: Incoming) => void): unknown;
  setHeader(name: string, value: string): unknown;
  flushHeaders(): void;
  end(body: Uint8Array): unknown;
  destroy(): unknown;
}

interface Incoming extends ResponseHead {
  readonly socket: Socket;
  on(event: 'data', listener: (chunk: Uint8Array) => void): unknown;
  on(event: 'end' | 'error', listener: (error: unknown) => void): unknown;
}

interface Socket {
  once(event: 'connect' | 'secureConnect', listener: () => void): unknown;
}
