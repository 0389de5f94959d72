/** The HTTP transport for runtimes other than Node.js. Each request is one call of `fetch`. */
import { readAtMost } from './body.ts';
import type { HeaderMap } from './headers.ts';
import { CONTENT_TYPE, MAX_REPLY_BYTES, replyTooLarge, resultOf } from './http-response.ts';
import { describeError, isConnectError } from './network-errors.ts';
import type { ClientTransport } from './transport.ts';

/** The part of `fetch` that a client uses. The global `fetch` has this type. */
export type ClientFetch = (
  url: string,
  init: {
    readonly method: string;
    readonly headers: Readonly<Record<string, string>>;
    readonly body: Uint8Array<ArrayBuffer>;
    readonly signal: AbortSignal;
    readonly redirect: 'error';
  },
) => Promise<{ readonly status: number; readonly body: ReadableStream<Uint8Array> | null }>;

/** Returns a transport that calls `fetch` with these validated headers. */
export function fetchTransport(fetch: ClientFetch, extraHeaders: HeaderMap): ClientTransport {
  const headers = { ...extraHeaders, 'content-type': CONTENT_TYPE };
  return {
    isAuthenticated: false,
    async request(_id, url, request, signal, onProgress) {
      const body = request as Uint8Array<ArrayBuffer>;
      let hasResponse = false;
      try {
        const response = await fetch(url, { method: 'POST', headers, body, signal, redirect: 'error' });
        hasResponse = true;
        const bytes = await readAtMost(chunksOf(response.body, onProgress), MAX_REPLY_BYTES);
        if (bytes === null) throw replyTooLarge();
        return resultOf(response.status, bytes);
      } catch (error) {
        return { type: !hasResponse && isConnectError(error) ? 'unsent' : 'lost', reason: describeError(error) };
      }
    },
  };
}

async function* chunksOf(
  stream: ReadableStream<Uint8Array> | null,
  onProgress?: () => void,
): AsyncGenerator<Uint8Array> {
  if (stream === null) return;
  const reader = stream.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      onProgress?.();
      yield next.value!;
    }
  } finally {
    await reader.cancel().catch(() => undefined);
  }
}
