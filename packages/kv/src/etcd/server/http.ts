/** Routes every request that is not gRPC: the JSON gateway, and pages such as `/metrics`. */
import { isFromWebPage } from '@dsys/core/operator';
import type { Dispatcher } from './dispatcher.ts';
import { JSON_TYPE, serveGateway } from './gateway.ts';
import { ETCD_VERSION } from './handlers.ts';
import { type HttpPeer, respondWith } from './http-peer.ts';

export const TEXT_TYPE = 'text/plain; charset=utf-8';
/** etcd 3.5 also accepts the prefix of 3.3. */
const GATEWAY_PATH = /^\/v3(?:beta)?\/(.*)$/;

/** Answers a GET request. */
export type Page = (query: URLSearchParams) => Promise<{ status: number; type: string; body: string }>;

/** What one port serves. */
export interface Site {
  /** By their path. */
  readonly pages: ReadonlyMap<string, Page>;
  /** It is null on a port for metrics, which gives no access to keys. */
  readonly dispatcher: Dispatcher | null;
  readonly isAllowedHost: (host: string) => boolean;
}

export const versionPage: Page = async () => ({
  status: 200,
  type: JSON_TYPE,
  body: JSON.stringify({ etcdserver: ETCD_VERSION, etcdcluster: ETCD_VERSION.replace(/\d+$/, '0') }),
});

export function serveHttp({ pages, dispatcher, isAllowedHost }: Site, peer: HttpPeer): void {
  const { method, headers } = peer;

  const refuse = (status: number, text: string, allow?: string): void => {
    respondWith(peer, status, TEXT_TYPE, `${text}\n`, allow === undefined ? {} : { allow });
    peer.input.resume();
  };

  if (isFromWebPage(headers)) return refuse(403, 'This server does not accept requests from web pages.');

  const host = (headers[':authority'] as string | undefined) ?? headers.host;
  if (host !== undefined && !isAllowedHost(host)) {
    return refuse(
      421,
      `Host ${JSON.stringify(host.slice(0, 260))} is not allowed. Use localhost or an IP address, or add the name to the allowedHosts option.`,
    );
  }

  const [path = '', query] = peer.url.split('?', 2);
  const call = GATEWAY_PATH.exec(path)?.[1];
  if (call !== undefined && dispatcher !== null) {
    return method === 'POST' ? serveGateway(dispatcher, peer, call) : refuse(405, 'Method Not Allowed', 'POST');
  }

  const page = pages.get(path);
  if (page === undefined) return refuse(404, 'Not Found');
  if (method !== 'GET' && method !== 'HEAD') return refuse(405, 'Method Not Allowed', 'GET, HEAD');

  peer.input.resume();
  page(new URLSearchParams(query)).then(
    ({ status, type, body }) => respondWith(peer, status, type, body),
    (error: Error) => refuse(500, error.message),
  );
}
