/**
 * Access control for the admin API: the host check, then the bearer token. Without a token, requests from web pages and
 * from unknown callers on other machines are refused. A browser never adds a token by itself. The probes are exempt.
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { optionsOrIndex } from '../protocol/options-or-index.ts';
import { createTokenCheck } from './bearer-token.ts';
import { type BrowserHeaders, isFromWebPage } from './cross-site.ts';
import { createHostCheck } from './host-check.ts';
import { type AdminRequest, problem, type Reply, routeNameOf } from './routes.ts';

/** Options of `listenerFor` and `handlerFor`, and of each protocol's `operatorListener` and `operatorHandler`. */
export interface AdminOptions {
  /**
   * Host names that the `Host` header may contain in addition to `localhost` and IP addresses, such as the name that a
   * reverse proxy forwards. Names have no scheme, port or wildcard, and case is ignored.
   *
   * @defaultValue none
   */
  readonly allowedHosts?: readonly string[];
  /**
   * Secret that every request except the probes must send as `Authorization: Bearer TOKEN`. Other requests get status
   * 401. It has at least 16 characters, such as the output of `openssl rand -hex 32`. An explicit `undefined` throws, so
   * that an unset environment variable cannot disable authentication.
   *
   * @defaultValue none: requests from web pages get status 403, as do those beyond loopback without a client certificate
   */
  readonly token?: string;
  /**
   * Bearer token for a scraper. It allows only `GET /metrics`, and gets status 403 on other routes. It requires `token`,
   * has the same form, and must differ from it.
   *
   * @defaultValue none: `/metrics` requires `token`
   */
  readonly metricsToken?: string | undefined;
  /**
   * Whether to serve requests without `token` on any address. Set it only if your server authenticates the callers, or
   * strangers cannot reach it, because any caller can download all data and change the membership.
   *
   * @defaultValue `false`
   */
  readonly insecure?: boolean;
}

/** The options that a service's `admin` also has. */
export const ADMIN_OPTION_NAMES = { allowedHosts: true, token: true, metricsToken: true } as const;

/** What the server knows about the origin of a request. */
interface Caller {
  /** The `Host` header, or null if it need not be checked. */
  readonly host: string | null;
  readonly authorization: string | null;
  readonly browser: BrowserHeaders;
  /** Whether the caller is on this machine, or has a verified client certificate. */
  readonly isTrusted: boolean;
}

/** Returns the response to a request that may not be served, or null. */
type AccessCheck = (request: Pick<AdminRequest, 'method' | 'path'>, caller: Caller) => Reply | null;

const UNTRUSTED =
  'Beyond loopback, this server requires the token option or client certificates (or insecure: true on a trusted network).';

/** Validates the options. An unknown one throws, because a misspelled `token` would leave the API open. */
export function createAccessCheck(caller: string, given: AdminOptions): AccessCheck {
  const options = optionsOrIndex(caller, given, { ...ADMIN_OPTION_NAMES, insecure: true });
  const { insecure = false } = options;
  if (typeof insecure !== 'boolean') throw wrongType('insecure', 'a boolean', insecure);

  const isAllowed = createHostCheck(options.allowedHosts);
  const isAuthorized = 'token' in options ? createTokenCheck(options.token) : null;
  const isScraper = createScraperCheck(options);

  return ({ method, path }, { host, authorization, browser, isTrusted }) => {
    if (host !== null && !isAllowed(host)) {
      return problem(
        421,
        `Host ${JSON.stringify(host.slice(0, 260))} is not allowed. Use localhost or an IP address, or add the name to the allowedHosts option.`,
      );
    }
    if (isAuthorized === null) {
      if (!isTrusted && !insecure) return problem(403, UNTRUSTED);
      return isFromWebPage(browser)
        ? problem(403, 'This server does not accept requests from web pages, unless the token option is set.')
        : null;
    }
    if (isAuthorized(authorization)) return null;
    if (isScraper(authorization)) {
      return method === 'GET' && routeNameOf(path) === 'metrics'
        ? null
        : problem(403, 'The metrics token allows only GET /metrics. Send the admin token.');
    }

    const refusal = problem(401, 'The token is missing or wrong. Send the header "Authorization: Bearer TOKEN".');
    return { ...refusal, headers: { ...refusal.headers, 'www-authenticate': 'Bearer realm="dsys"' } };
  };
}

function createScraperCheck({ token, metricsToken }: AdminOptions): (authorization: string | null) => boolean {
  if (metricsToken === undefined) return () => false;
  if (token === undefined || token === metricsToken) {
    throw outOfRange(
      'metricsToken',
      'set together with a different admin token, which protects the other routes',
      '(hidden)',
    );
  }
  return createTokenCheck(metricsToken, 'metricsToken');
}

/** A registered symbol, so that {@link withAllowedHosts} also works across two installed copies of this package. */
const RECREATE: unique symbol = /* @__PURE__ */ Symbol.for('@dsys/core recreate admin API');

/** Records how {@link withAllowedHosts} creates this listener or handler with other allowed hosts. */
export function configurable<T extends object>(
  serve: T,
  options: AdminOptions,
  create: (options: AdminOptions) => T,
): T {
  // Read by name, because a spread would drop an inherited token.
  const { token, metricsToken, insecure = false } = options;
  const recreate = (changed: AdminOptions): T =>
    create(token === undefined ? { ...changed, insecure } : { ...changed, token, metricsToken });
  return Object.defineProperty(serve, RECREATE, { value: recreate });
}

/**
 * Returns a copy of an admin API listener or handler that accepts these host names in addition to `localhost` and IP
 * addresses. It has the same effect as the `allowedHosts` option.
 *
 * @param serve - The result of a protocol's `operatorListener` or `operatorHandler`, or of `listenerFor` or `handlerFor`.
 * @param allowedHosts - See {@link AdminOptions.allowedHosts}. Replaces the previous list. The other options stay in effect.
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
