/**
 * The client API. Any node serves reads, and followers redirect writes to the leader:
 *
 *     GET  /keys/x                    → 200 {"value":7}, or 404: linearizable on any node
 *     PUT  /keys/x {"value":7}        → 200 {"value":7}, or 307 to the leader
 *     POST /keys/x {"value":1}        the same, and adds it to what is there
 *     POST /client                    binary requests from `client.ts`
 *
 * 503 means that the request was not applied, and 504 that the outcome is unknown. The client in `client.ts` handles
 * both.
 */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { TLSSocket } from 'node:tls';
import { type ClientHandler, createClientHandler } from '@dsys/core/clients';
import { isLocalAddress } from '@dsys/raft';
import type { Node } from './protocols.ts';
import { type Command, decode, encode, type Store } from './store.ts';

const MAX_BODY_BYTES = 1000;
const BYTES = 'application/octet-stream';
const TIMEOUT_MS = 5000;
const PAUSE_MS = 20;

interface Reply {
  readonly status: number;
  readonly body?: object;
  /** The leader, if it is another node. */
  readonly leader?: string | null;
}

/** `urlOf` returns another node's client URL, given the `Host` header of the request. */
export function clientsFace(
  node: Node,
  store: Store,
  urlOf: (id: string, askedHost: string | undefined) => string | null,
): RequestListener {
  const clientHandler = createClientHandler(node, {
    maxRequestBytes: MAX_BODY_BYTES,
    query: (key) => encode(store.get(new TextDecoder().decode(key)) ?? null),
  });

  return (request, response) => {
    if (isFromWebPage(request)) return void response.writeHead(403).end();
    if (request.url === '/client' && request.headers['content-type'] === BYTES)
      return void serveBinaryRequest(clientHandler, request, response).catch(() => request.socket.destroy());
    void answer(request)
      .catch((error: Error): Reply => ({ status: 503, body: { problem: error.message } })) // the node is closing or has failed
      .then(({ status, body = {}, leader }) => {
        const url = leader == null ? null : urlOf(leader, request.headers.host);
        if (url !== null) response.writeHead(307, { location: `${url}${request.url}` }).end();
        else response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`);
      });
  };

  async function answer(request: IncomingMessage): Promise<Reply> {
    const { method, url = '/' } = request;
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    if (url === '/ready') return { status: node.health().ready ? 200 : 503, body: node.health() };
    const segment = /^\/keys\/([^/?]+)$/.exec(url)?.[1];
    if (segment === undefined) return { status: 404 };
    const key = keyIn(segment);
    if (key === null) return { status: 400, body: { problem: 'the key is not percent-encoded UTF-8' } };
    if (method === 'GET') return read(key, signal);
    const op = method === 'PUT' ? 'put' : method === 'POST' ? 'add' : null;
    if (op === null) return { status: 405 };
    const value = await valueIn(request);
    return value === null ? { status: 400 } : write({ op, key, value }, signal);
  }

  async function read(key: string, signal: AbortSignal): Promise<Reply> {
    const point = await led(() => node.read({ signal }), signal);
    if (point.outcome !== 'readable') return { status: 503, body: point };
    const value = store.get(key); // read synchronously, before any other command is applied
    return value === undefined ? { status: 404 } : { status: 200, body: { value } };
  }

  async function write(command: Command, signal: AbortSignal): Promise<Reply> {
    const result = await led(() => node.propose(encode(command), { signal }), signal);
    return result.outcome === 'applied' ? { status: 200, body: { value: decode(result.answer) } } : refusal(result);
  }
}

/** A page in a local browser can reach loopback. It sends `Origin` or, after DNS rebinding, its own name as `Host`. */
const isFromWebPage = ({ headers, socket }: IncomingMessage): boolean =>
  headers.origin !== undefined || (!(socket instanceof TLSSocket) && !isLocalAddress(headers.host ?? ''));

async function serveBinaryRequest(
  clientHandler: ClientHandler,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const left = new AbortController();
  response.once('close', () => left.abort());
  const question = await bodyOf(request);
  if (question === null) return void response.writeHead(413).end();
  response.writeHead(200, { 'content-type': BYTES }).end(await clientHandler(question, { signal: left.signal }));
}

/** Retries while there is no leader, because elections are short. */
async function led<T extends { readonly outcome: string; readonly hint?: string | null }>(
  ask: () => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  for (;;) {
    const result = await ask();
    if (result.outcome !== 'not-leader' || result.hint !== null || signal.aborted) return result;
    await sleep(PAUSE_MS);
  }
}

const refusal = (result: { readonly outcome: string; readonly hint?: string | null }): Reply => ({
  status: result.outcome === 'unknown' ? 504 : 503,
  body: result,
  leader: result.hint ?? null,
});

/** Decodes a path segment, so that it names the same key as in `client.ts`. Returns null if it is malformed. */
function keyIn(segment: string): string | null {
  try {
    return decodeURIComponent(segment);
  } catch {
    return null;
  }
}

async function valueIn(request: IncomingMessage): Promise<number | null> {
  const body = await bodyOf(request);
  try {
    const { value } = decode<{ value?: unknown }>(body ?? new Uint8Array(0));
    return typeof value === 'number' && Number.isFinite(value) ? value : null;
  } catch {
    return null;
  }
}

/** Returns null if the body is too large. */
async function bodyOf(request: IncomingMessage): Promise<Uint8Array | null> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of request as AsyncIterable<Uint8Array>) {
    if ((bytes += part.length) > MAX_BODY_BYTES) return null;
    parts.push(part);
  }
  return Buffer.concat(parts);
}
