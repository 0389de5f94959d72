/** Both ends of a simulated `fetch`, with the runtime's own `Request` and `Response`. Bodies are sent whole. */
import { wrongType } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { type HttpEndpoint, networkError } from './http-endpoint.ts';
import { bodyOf, contentOf, type RequestData, type ResponseData, type WebMessage } from './http-messages.ts';

declare const Request: new (
  input: unknown,
  init?: object,
) => WebMessage & { url: string; method: string; redirect: string; signal: AbortSignal };
declare const Response: new (body: unknown, init: object) => WebMessage & { status: number; statusText: string };

const MAX_REDIRECTS = 20;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];

/** Node.js loads its fetch classes on first use. That must not consume the random numbers or timers of a process. */
export function loadFetchClasses(): void {
  void Response;
}

/** @param resolve - Returns the node with a host name, or throws. */
export function fetchOf(
  endpoint: HttpEndpoint,
  resolve: (hostname: string) => NodeId,
): (input: unknown, init?: object) => Promise<unknown> {
  // Node.js forwards an abort to a Request through a weak reference, so a pending Request must stay reachable.
  const pending = new Set<unknown>();

  async function follow(original: InstanceType<typeof Request>): Promise<unknown> {
    let to = resolve(new URL(original.url).hostname);
    let request: RequestData = { method: original.method, url: original.url, ...(await contentOf(original)) };
    for (let redirects = 0; ; redirects++) {
      const response = await endpoint.exchange(to, request, original.signal);
      const next = original.redirect === 'manual' ? null : redirected(request, response);
      if (next === null) {
        return Object.defineProperties(new Response(request.method === 'HEAD' ? null : bodyOf(response), response), {
          url: { value: request.url },
          redirected: { value: redirects > 0 },
        });
      }
      if (original.redirect === 'error' || redirects === MAX_REDIRECTS) {
        throw networkError('ERR_REDIRECT', `the redirect to ${next.url} is not allowed, or exceeds ${MAX_REDIRECTS}`);
      }

      request = next;
      to = resolve(new URL(next.url).hostname);
    }
  }

  return async (input, init) => {
    const call = { input, request: new Request(input, init) };
    pending.add(call);
    return follow(call.request).finally(() => pending.delete(call));
  };
}

/** Returns the request that follows a redirect, or null for any other response. */
function redirected(request: RequestData, { status, headers }: ResponseData): RequestData | null {
  const location = headers.find(([name]) => name === 'location')?.[1];
  if (location === undefined || !REDIRECT_STATUSES.includes(status)) return null;
  const { href, origin } = new URL(location, request.url);
  const isCrossOrigin = origin !== new URL(request.url).origin;
  const kept = request.headers.filter(([name]) => !isCrossOrigin || !['authorization', 'cookie'].includes(name));
  const becomesGet = status === 303 ? request.method !== 'HEAD' : status < 303 && request.method === 'POST';
  if (!becomesGet) return { ...request, url: href, headers: kept };
  return { method: 'GET', url: href, headers: kept.filter(([name]) => !name.startsWith('content-')), body: null };
}

/** V8's message when a `(req, res)` listener uses its missing second argument. */
const MISSING_RES = /of undefined \(\w+ '(?:end|writeHead|setHeader|statusCode)'\)/;

/**
 * Passes a request to a service that is a handler or has a `fetch` method. Returns null for other services.
 *
 * @param refuse - Called with the description of a service that needs `node:http`.
 */
export function serve(
  service: unknown,
  request: RequestData,
  refuse: (what: string) => void,
): Promise<ResponseData> | null {
  const handler = (service as { fetch?: unknown } | null)?.fetch ?? service;
  const isServer = typeof (handler as { listen?: unknown } | null)?.listen === 'function';
  if (isServer) refuse(typeof handler === 'function' ? 'an Express app' : 'a server, such as Fastify or Koa,');
  if (isServer || typeof handler !== 'function') return null;
  const respond = async (): Promise<ResponseData> =>
    dataOf(await handler.call(service, new Request(request.url, { ...request, body: bodyOf(request) })));
  return respond().catch((error: unknown) => {
    if (handler.length > 1 && MISSING_RES.test(String(error))) refuse('a (req, res) listener');
    return dataOf(new Response(String(error), { status: 500 }));
  });
}

async function dataOf(response: unknown): Promise<ResponseData> {
  if (!(response instanceof Response)) throw wrongType('the result of a request handler', 'a Response', response);
  return { status: response.status, statusText: response.statusText, ...(await contentOf(response)) };
}
