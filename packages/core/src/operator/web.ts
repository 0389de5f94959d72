import { outOfRange } from '@dsys/codec';
import { type AdminOptions, configurable, createAccessCheck } from './access.ts';
import { checkRoutes, type Routes, replyTo } from './routes.ts';

/**
 * Returns a handler that serves these routes on servers that use the Fetch API's `Request` and `Response`: Deno, Bun,
 * workers and many Node.js frameworks. The handler never rejects.
 *
 * A `Request` does not reveal whether it arrived on a loopback address, so the handler requires `token` or `insecure`.
 * It checks the host only if `allowedHosts` is set, and then for every `http:` request. With `insecure`, set that too, to
 * `[]` if there is no proxy, whenever the server listens on loopback without TLS. This prevents DNS rebinding attacks.
 *
 * @throws RangeError if neither `token` nor `insecure` is set.
 * @example
 * ```ts
 * import { handlerFor, jsonReply } from '@dsys/core/operator';
 *
 * const token = crypto.randomUUID();
 * const handler = handlerFor({ status: { GET: () => jsonReply(200, { role: 'leader' }) } }, { token });
 * const response = await handler(new Request('http://localhost/status', { headers: { authorization: `Bearer ${token}` } }));
 * ```
 */
export function handlerFor(routes: Routes, options: AdminOptions): (request: Request) => Promise<Response> {
  checkRoutes(routes);
  const checkAccess = createAccessCheck('handlerFor', options);
  if (options?.token === undefined && options?.insecure !== true) {
    const expected =
      'set, because a Request does not show who can reach the server (or insecure: true if strangers cannot)';
    throw outOfRange('token', expected, undefined);
  }

  const checksHost = options.allowedHosts !== undefined;

  const handler = async ({ method, url, headers, body, signal }: Request): Promise<Response> => {
    const path = url.replace(/^[a-z]+:\/\/[^/]*/i, '').replace(/[?#].*$/s, '');
    const contentType = headers.get('content-type');
    const host = headers.get('host') ?? /^[a-z]+:\/\/([^/?#]*)/i.exec(url)?.[1] ?? '';
    const browser = { origin: headers.get('origin'), 'sec-fetch-site': headers.get('sec-fetch-site') };
    const checkedHost = checksHost && !/^https:/i.test(url) ? host : null;
    const authorization = headers.get('authorization');
    const denial = checkAccess({ method, path }, { host: checkedHost, authorization, browser, isTrusted: false });

    const request = { method, path, contentType, body: body && chunksOf(body), signal };
    const reply = await replyTo(routes, request, denial);
    const sent = typeof reply.body === 'string' ? reply.body : streamOf(reply.body);
    return new Response(sent, { status: reply.status, headers: reply.headers });
  };

  return configurable(handler, options, (changed) => handlerFor(routes, changed));
}

async function* chunksOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = stream.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value!;
  } finally {
    // Stop the upload if the route has not read the whole body.
    await reader.cancel().catch(() => undefined);
  }
}

function streamOf(chunks: AsyncIterable<Uint8Array>): ReadableStream<Uint8Array> {
  const source = chunks[Symbol.asyncIterator]();
  return new ReadableStream({
    async pull(controller) {
      const next = await source.next();
      if (next.done) {
        controller.close();
      } else {
        controller.enqueue(next.value);
      }
    },
    async cancel() {
      await source.return?.();
    },
  });
}
