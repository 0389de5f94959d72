/**
 * Questions over HTTP: a `POST` whose body is the question. `fetch` sends it in every runtime. Where nodes ask for a
 * certificate, Node's own client sends it, since `fetch` can't show one.
 */
import { wrongType } from '@dsys/codec';
import { readAtMost } from './body.js';
import type { AttemptResult, ClientTransport } from './transport.js';
import { encodeReply } from './wire-format.js';

/** A certificate with its key, and the authorities that its owner trusts: PEM, as text or bytes. */
export interface ClientCredentials {
  readonly cert: string | Uint8Array;
  readonly key: string | Uint8Array;
  /** The authorities that sign the nodes' certificates, each of which names its node's id. */
  readonly ca: string | Uint8Array | readonly (string | Uint8Array)[];
}

/**
 * The content type of every question and reply. A browser sends it for a page of another site only if the node has
 * allowed that.
 */
export const CONTENT_TYPE = 'application/octet-stream';
/** Larger replies are given up. */
const MAX_REPLY_BYTES = 64 << 20;

/** The part of `fetch` that is used here. */
type Fetch = (
  url: string,
  init: {
    readonly method: string;
    readonly headers: Readonly<Record<string, string>>;
    readonly body: Uint8Array;
    readonly signal: AbortSignal;
    readonly redirect: 'error';
  },
) => Promise<{ readonly status: number; readonly body: ReadableStream<Uint8Array> | null }>;

/**
 * A line over HTTP, for a client of another kind than `openClient` makes. With `tls` it shows a certificate, which needs Node.
 * Throws `TypeError` for credentials that are none.
 */
export function httpTransport(tls?: ClientCredentials): ClientTransport {
  if (tls === undefined) return fetchTransport();
  checkCredentials(tls);
  return tlsTransport(tls);
}

export function checkCredentials(tls: ClientCredentials): void {
  for (const name of ['cert', 'key', 'ca'] as const)
    if (!tls?.[name]?.length) throw wrongType(`tls.${name}`, 'PEM, as text or bytes', tls?.[name]);
}

/** A line over `fetch`. */
export function fetchTransport(): ClientTransport {
  const { fetch } = globalThis as unknown as { readonly fetch: Fetch };
  return {
    isAuthenticated: false,
    async request(_id, url, body, signal) {
      const headers = { 'content-type': CONTENT_TYPE };
      try {
        const response = await fetch(url, { method: 'POST', headers, body, signal, redirect: 'error' });
        return heard(response.status, await readAll(chunksOf(response.body)));
      } catch (error) {
        return missed(error);
      }
    },
  };
}

/** A line over TLS that shows the client's certificate. Needs Node, or a runtime that has its `node:https`. */
export function tlsTransport({ cert, key, ca }: ClientCredentials): ClientTransport {
  const { Agent, request } = nodeModule<Https>('node:https');
  const agent = new Agent({ keepAlive: true, cert, key, ca, minVersion: 'TLSv1.3' });
  return {
    isAuthenticated: true,
    request: (id, url, body, signal) =>
      new Promise((resolve) => {
        const fail = (error: unknown): void => resolve(missed(error));
        const headers = { 'content-type': CONTENT_TYPE, 'content-length': `${body.length}` };
        // The certificate names the node, wherever the node is reached.
        const asked = request(url, { method: 'POST', agent, headers, signal, servername: id }, (response) => {
          readAll(response).then((bytes) => resolve(heard(response.statusCode, bytes)), fail);
        });
        asked.on('error', fail);
        asked.end(body);
      }),
    close: () => agent.destroy(),
  };
}

function heard(status: number, bytes: Uint8Array): AttemptResult {
  if (status === 200) return { type: 'reply', bytes };
  const reason = `HTTP ${status} ${new TextDecoder().decode(bytes.subarray(0, 200)).trim()}`;
  // A question that is too long is so for every node, and however often it is sent.
  if (status === 413) return { type: 'reply', bytes: encodeReply({ type: 'refused', reason }) };
  // With 4xx the question was turned away. With 502 or 504 a proxy may have handed it on before it gave up.
  return { type: status >= 400 && status < 500 ? 'unsent' : 'lost', reason };
}

/** Only a connection that was never opened proves that the node has not seen the question. */
function missed(error: unknown): AttemptResult {
  const { cause } = error as { readonly cause?: unknown };
  const { code, syscall = '' } = { ...(cause as Failure | undefined), ...(error as Failure) };
  const reason = [error, cause].flatMap((each) => (each instanceof Error ? [each.message] : [])).join(': ');
  // A connection that breaks later can give the same codes, from `read` or `write`.
  const wasThere = syscall === 'read' || syscall === 'write';
  return { type: NEVER_THERE.has(code) && !wasThere ? 'unsent' : 'lost', reason: reason || String(error) };
}

/** The fields of Node's network errors. */
interface Failure {
  readonly code?: string;
  readonly syscall?: string;
}

const NEVER_THERE: ReadonlySet<unknown> = /* @__PURE__ */ new Set(['ECONNREFUSED', 'ENOTFOUND', 'EHOSTUNREACH']);

async function readAll(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const bytes = await readAtMost(chunks, MAX_REPLY_BYTES);
  if (bytes === null) throw new Error(`a reply has at most ${MAX_REPLY_BYTES} bytes`);
  return bytes;
}

async function* chunksOf(stream: ReadableStream<Uint8Array> | null): AsyncGenerator<Uint8Array> {
  if (stream === null) return;
  const reader = stream.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value!;
  } finally {
    await reader.cancel().catch(() => undefined);
  }
}

/** The part of `node:https` that is used here. */
interface Https {
  readonly Agent: new (options: object) => { destroy(): void };
  readonly request: (
    url: string,
    options: object,
    onResponse: (response: AsyncIterable<Uint8Array> & { readonly statusCode: number }) => void,
  ) => { on(event: 'error', listener: (error: unknown) => void): unknown; end(body: Uint8Array): unknown };
}

/**
 * Loads a module of Node's when it is needed, so that browsers can load this file (`process.getBuiltinModule`, Node
 * 20.16).
 */
export function nodeModule<M>(name: string): M {
  const { process } = globalThis as { readonly process?: { getBuiltinModule?(name: string): unknown } };
  const found = process?.getBuiltinModule?.(name);
  if (found === undefined) throw new Error(`this runtime has no ${name}: TLS with certificates needs Node`);
  return found as M;
}
