/**
 * Protects the admin API against DNS rebinding.
 *
 * A web page can make its own host name resolve to 127.0.0.1. The browser then treats a server on that address as the
 * page's own origin, so the page can send it any request and read the response. Such a request still has the page's
 * host name in its `Host` header. The server therefore accepts only names that a page's author cannot control.
 */
import { outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { optionsOrIndex } from '../options-or-index.js';

/** Options of `listenerFor` and `handlerFor`. */
export interface AdminOptions {
  /**
   * Host names that the `Host` header may contain in addition to `localhost` and IP addresses, such as the name that a
   * reverse proxy forwards. Names have no scheme, port or wildcard, and case is ignored.
   *
   * @defaultValue none
   */
  readonly allowedHosts?: readonly string[];
}

/** Returns whether a request with this `Host` header may be served. */
export type HostCheck = (host: string) => boolean;

const HOST_NAME = /^[\w-]+(?:\.[\w-]+)*\.?$/;
const IP_LITERAL = /^(?:\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:.]+\])$/;

/** Validates the options and returns the check that they describe. */
export function createHostCheck(caller: string, options: AdminOptions): HostCheck {
  const { allowedHosts = [] } = resolveOptions(caller, optionsOrIndex(options), { allowedHosts: true });
  if (!Array.isArray(allowedHosts)) throw wrongType('allowedHosts', 'an array of host names', allowedHosts);
  for (const name of allowedHosts) {
    if (typeof name !== 'string') throw wrongType('allowedHosts', 'an array of host names', name);
    if (!HOST_NAME.test(name) && !IP_LITERAL.test(normalize(name)))
      throw outOfRange('allowedHosts', 'host names without a scheme, port or wildcard', name);
  }
  const allowed = new Set(['localhost', ...allowedHosts.map(normalize)]);
  return (host) => {
    const name = normalize(host.replace(/:\d*$/, ''));
    return IP_LITERAL.test(name) || allowed.has(name);
  };
}

const normalize = (name: string): string => name.toLowerCase().replace(/\.$/, '');

/** Returns whether this is a loopback address. A dual-stack socket reports IPv4 addresses as `::ffff:a.b.c.d`. */
export const isLoopbackAddress = (address = ''): boolean => address === '::1' || /^(?:::ffff:)?127\./i.test(address);

/** A registered symbol, so that {@link withAllowedHosts} also works across two installed copies of this package. */
const RECREATE: unique symbol = /* @__PURE__ */ Symbol.for('@dsys/core recreate admin API');

/** Records how {@link withAllowedHosts} creates this listener or handler with other options. */
export function configurable<T extends object>(serve: T, recreate: (options: AdminOptions) => T): T {
  return Object.defineProperty(serve, RECREATE, { value: recreate });
}

/**
 * Returns a copy of an admin API listener or handler that accepts these host names in addition to `localhost` and IP
 * addresses. Use it if a reverse proxy on the same machine forwards its own host name.
 *
 * @param serve - The result of a protocol's `operatorListener` or `operatorHandler`, or of `listenerFor` or `handlerFor`.
 * @param allowedHosts - See {@link AdminOptions.allowedHosts}. Replaces the previous list.
 * @throws TypeError if `serve` is any other value.
 * @throws RangeError if a name has a scheme, port or wildcard.
 * @typeParam T - The type of the listener or handler.
 * @example
 * ```ts
 * import { listenerFor, probes, withAllowedHosts } from '@dsys/core/operator';
 *
 * const listener = listenerFor(probes({ health: () => ({ live: true, ready: true }) }));
 * const behindProxy = withAllowedHosts(listener, ['admin.example.com']);
 * ```
 */
export function withAllowedHosts<T extends (...args: never[]) => unknown>(
  serve: T,
  allowedHosts: readonly string[],
): T {
  const recreate = (serve as { readonly [RECREATE]?: (options: AdminOptions) => T } | null)?.[RECREATE];
  if (recreate === undefined) throw wrongType('serve', 'an admin API listener or handler', serve);
  if (allowedHosts === undefined) throw wrongType('allowedHosts', 'an array of host names', allowedHosts);
  return recreate({ allowedHosts });
}
