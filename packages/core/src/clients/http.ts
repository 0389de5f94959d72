/**
 * Chooses the HTTP transport. Node.js uses its own HTTP client and batches concurrent requests, because its `fetch`
 * costs several times more CPU time than a write does. Other runtimes use `fetch`, except for mutual TLS, because
 * `fetch` cannot present a client certificate.
 */
import { outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkCredentials } from '@dsys/transport';
import { batchingTransport } from './batching.ts';
import { connectionPool } from './connection-pool.ts';
import type { ClientCredentials } from './credentials.ts';
import { type ClientFetch, fetchTransport } from './fetch-transport.ts';
import { checkHeaders } from './headers.ts';
import { isNodeJs } from './runtime.ts';
import type { ClientTransport } from './transport.ts';

/** Options of {@link httpTransport}. */
export interface HttpTransportOptions {
  /**
   * HTTP headers to send with every request, such as the credential that the listener's `authorize` checks.
   *
   * @defaultValue none
   */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /**
   * Function that sends every request, such as a `fetch` that uses a proxy. Requests are then not batched. Not allowed
   * with mutual TLS.
   *
   * @defaultValue `node:http` in Node.js, and the global `fetch` elsewhere
   */
  readonly fetch?: ClientFetch | undefined;
}

/**
 * Returns the HTTP transport that {@link openClient} uses, for building another kind of client.
 *
 * @param tls - Credentials for mutual TLS, which requires Node.js.
 * @throws TypeError or RangeError if the credentials are incomplete or an option is invalid.
 */
export function httpTransport(tls?: ClientCredentials, options: HttpTransportOptions = {}): ClientTransport {
  resolveOptions('httpTransport', options, { headers: true, fetch: true });
  if (tls !== undefined) checkCredentials(tls, ['cert', 'ca']);
  return transportFor(tls, options);
}

/** Like {@link httpTransport}, but accepts partial credentials, as `openClient` does. */
export function transportFor(tls: ClientCredentials | undefined, options: HttpTransportOptions): ClientTransport {
  const { fetch } = options;
  if (tls !== undefined && (typeof tls !== 'object' || tls === null)) {
    throw wrongType('tls', 'an object with cert, key and ca', tls);
  }
  if (tls !== undefined) resolveOptions('tls', tls, { cert: true, key: true, ca: true, crl: true, passphrase: true });

  const headers = checkHeaders(options.headers);
  if (fetch !== undefined) {
    if (typeof fetch !== 'function') throw wrongType('fetch', 'a function', fetch);
    if (tls !== undefined) {
      throw outOfRange('fetch', 'omitted with tls, because it cannot present a certificate', fetch);
    }
    return fetchTransport(fetch, headers);
  }

  if (tls === undefined && !isNodeJs()) {
    return fetchTransport((globalThis as unknown as { readonly fetch: ClientFetch }).fetch, headers);
  }

  const pool = connectionPool(tls, headers);
  return {
    ...batchingTransport(pool, isNodeJs()),
    isAuthenticated: tls !== undefined,
    ...(tls && { setCredentials: pool.setCredentials }),
  };
}
