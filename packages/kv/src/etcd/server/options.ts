/** The options of the server, and the rule that a port other than loopback must be secured. */
import { maskArgument, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkInteger } from '@dsys/codec/schema';
import { createHostCheck } from '@dsys/core/operator';
import { checkCredentials, isLoopbackHost, type PemCredentials } from '@dsys/transport';
import { parseAddress } from '@dsys/transport/port';

/** The server's certificate, and the certificates that it accepts from clients. All are in PEM format. */
export interface EtcdServerTls {
  /** The server's certificate, followed by any intermediate certificates. */
  readonly cert: string | Uint8Array;
  /** The certificate's private key. */
  readonly key: string | Uint8Array;
  /**
   * The CAs that sign client certificates. If it is set, every client needs such a certificate, and has full access.
   *
   * @defaultValue none: clients are not authenticated
   */
  readonly ca?: string | Uint8Array | readonly (string | Uint8Array)[] | undefined;
  /**
   * Revocation lists for client certificates, one for each CA in `ca`.
   *
   * @defaultValue none
   */
  readonly crl?: string | Uint8Array | readonly (string | Uint8Array)[] | undefined;
  /**
   * Passphrase of an encrypted `key`.
   *
   * @defaultValue none
   */
  readonly passphrase?: string | undefined;
}

/** Options of {@link serveEtcd}. */
export interface EtcdServerOptions {
  /**
   * The address to listen on, as `host:port`. Port 0 selects a free port. An address other than loopback requires
   * `tls` with a `ca`, or `insecure`.
   *
   * @defaultValue `'127.0.0.1:2379'`
   */
  readonly listen?: string | undefined;
  /**
   * The URLs at which clients reach this server, such as `'https://kv1.internal:2379'`. They appear in the member list,
   * and some clients switch to them. It is required if `listen` is a wildcard address.
   *
   * @defaultValue the URL of `listen`
   */
  readonly advertise?: string | readonly string[] | undefined;
  /**
   * Further URLs to listen on, such as `'http://0.0.0.0:2381'`. They serve only `/metrics`, `/health`, `/livez` and
   * `/readyz`, to anyone who can reach them. An `https://` URL uses the certificate in `tls`, and requires none from
   * clients.
   *
   * @defaultValue none
   */
  readonly listenMetrics?: string | readonly string[] | undefined;
  /**
   * Certificates for TLS.
   *
   * @defaultValue none: plaintext
   */
  readonly tls?: EtcdServerTls | undefined;
  /**
   * Whether to accept clients without certificates on an address other than loopback. Anyone who can reach the port
   * then has full control.
   *
   * @defaultValue `false`
   */
  readonly insecure?: boolean | undefined;
  /**
   * Further host names that plaintext HTTP requests may use. IP addresses, `localhost` and the hosts of `listen` and
   * `advertise` are always allowed. The check prevents DNS rebinding, and does not apply to gRPC.
   *
   * @defaultValue none
   */
  readonly allowedHosts?: readonly string[] | undefined;
  /**
   * Interval of progress notifications for quiet watches that request them, in milliseconds.
   *
   * @defaultValue 600,000, as in etcd
   */
  readonly progressIntervalMs?: number | undefined;
  /**
   * Maximum number of connections to each port. Further ones are closed at once.
   *
   * @defaultValue 8,192
   */
  readonly maxConnections?: number | undefined;
  /**
   * Maximum number of open calls, over all connections. Further calls fail with "too many requests". It applies
   * separately to brief calls such as reads and writes, to streams of renewals, and to other streams and waits for a
   * lock. Renewals and releases of locks may exceed it by a quarter.
   *
   * @defaultValue 8,192
   */
  readonly maxCalls?: number | undefined;
  /**
   * Maximum number of watches, over all streams. A watch counts once more for each KiB in the keys of its range.
   *
   * @defaultValue 100,000
   */
  readonly maxWatches?: number | undefined;
  /**
   * Maximum size of incomplete requests and unread responses, in bytes. Above half of it, large reads wait, and calls
   * that make no progress for 2 seconds are reset. Running requests may take another quarter of it.
   *
   * @defaultValue 512 MiB
   */
  readonly maxBufferedBytes?: number | undefined;
}

export interface Limits {
  readonly maxConnections: number;
  readonly maxCalls: number;
  readonly maxWatches: number;
  readonly maxBufferedBytes: number;
  /** The store's limit for the keys and values of a request. */
  readonly maxRequestBytes: number;
  /** The limit for an encoded request. */
  readonly maxMessageBytes: number;
}

export interface MetricsAddress {
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
  readonly isAllowedHost: (host: string) => boolean;
}

export interface Settings {
  readonly host: string;
  readonly port: number;
  readonly advertise: readonly string[];
  readonly metricsAddresses: readonly MetricsAddress[];
  readonly tls: PemCredentials | undefined;
  readonly isAllowedHost: (host: string) => boolean;
  readonly progressIntervalMs: number;
  readonly limits: Limits;
}

const OPTION_NAMES: OptionNames<EtcdServerOptions> = {
  listen: true,
  advertise: true,
  listenMetrics: true,
  tls: true,
  insecure: true,
  allowedHosts: true,
  progressIntervalMs: true,
  maxConnections: true,
  maxCalls: true,
  maxWatches: true,
  maxBufferedBytes: true,
};
/** What etcd adds to its request limit for gRPC, so that a slightly larger request gets etcd's error and not gRPC's. */
const MESSAGE_OVERHEAD_BYTES = 512 * 1024;

export function settingsOf(given: EtcdServerOptions, maxRequestBytes: number): Settings {
  const options = resolveOptions('serveEtcd', given, OPTION_NAMES);
  const { listen = '127.0.0.1:2379', insecure = false, allowedHosts = [] } = options;
  const { host, port } = parseAddress('listen', listen, { lowestPort: 0 });
  const tls = options.tls === undefined ? undefined : tlsOf(options.tls);
  if (typeof insecure !== 'boolean') throw wrongType('insecure', 'a boolean', insecure);
  if (!isLoopbackHost(host.toLowerCase()) && tls?.ca === undefined && !insecure) {
    throw outOfRange(
      'listen',
      'a loopback address, unless tls has a ca for client certificates or insecure is true',
      maskArgument(listen),
    );
  }

  const advertise = options.advertise === undefined ? [] : [options.advertise].flat().map(clientUrlOf);
  if (advertise.length === 0 && isWildcard(host)) {
    throw outOfRange('advertise', `the URL at which clients reach this server, because listen is ${listen}`, undefined);
  }

  const isListed = createHostCheck(allowedHosts);
  const isOwn = createHostCheck([
    ...advertise.map((url) => new URL(url).hostname),
    ...(host.includes(':') ? [] : [host]),
  ]);

  return {
    host,
    port,
    advertise,
    metricsAddresses: [options.listenMetrics ?? []]
      .flat()
      .map((url) => metricsAddressOf(url, tls !== undefined, isListed)),
    tls,
    // With TLS, a browser checks the name against the certificate.
    isAllowedHost: (name) => tls !== undefined || isOwn(name) || isListed(name),
    progressIntervalMs: checkInteger('progressIntervalMs', options.progressIntervalMs ?? 600_000, 1, 2 ** 31 - 1),
    limits: {
      maxConnections: checkInteger('maxConnections', options.maxConnections ?? 8192, 1, 2 ** 31 - 1),
      maxCalls: checkInteger('maxCalls', options.maxCalls ?? 8192, 1, 2 ** 31 - 1),
      maxWatches: checkInteger('maxWatches', options.maxWatches ?? 100_000, 1),
      maxBufferedBytes: checkInteger('maxBufferedBytes', options.maxBufferedBytes ?? 2 ** 29, 2 ** 20, 2 ** 40),
      maxRequestBytes,
      maxMessageBytes: maxRequestBytes + MESSAGE_OVERHEAD_BYTES,
    },
  };
}

const isWildcard = (host: string): boolean => /^(?:0\.0\.0\.0|\[?[0:]+\]?)$/.test(host);

function metricsAddressOf(url: string, hasTls: boolean, isListed: (host: string) => boolean): MetricsAddress {
  const match = typeof url === 'string' ? /^(https?):\/\/([^/@]+:\d+)\/?$/.exec(url) : null;
  if (match === null) {
    throw outOfRange(
      'listenMetrics',
      "a URL with a port and without a path, such as 'http://0.0.0.0:2381'",
      maskArgument(url),
    );
  }

  const isSecure = match[1] === 'https';
  if (isSecure && !hasTls) {
    throw outOfRange('listenMetrics', 'an http:// URL, because the server has no certificate', maskArgument(url));
  }

  const { host, port } = parseAddress('listenMetrics', match[2]!, { lowestPort: 0 });
  // Scrapers on other machines use whatever name their service discovery returns.
  return {
    host,
    port,
    isSecure,
    isAllowedHost: (name) => isSecure || !isLoopbackHost(host.toLowerCase()) || isListed(name),
  };
}

function clientUrlOf(text: string): string {
  const url = typeof text === 'string' && URL.canParse(text) ? new URL(text) : null;
  if (url === null || !/^https?:$/.test(url.protocol) || url.href !== `${url.origin}/` || isWildcard(url.hostname)) {
    throw outOfRange('advertise', "a URL that clients can dial, without a path, such as 'http://10.0.0.1:2379'", text);
  }
  // `origin` would drop port 80 or 443, which etcd's clients do not assume.
  return `${url.protocol}//${url.hostname}:${url.port || (url.protocol === 'https:' ? 443 : 80)}`;
}

export function tlsOf(given: EtcdServerTls): PemCredentials {
  const credentials = checkCredentials(given, ['cert']);
  if (credentials.crl !== undefined && credentials.ca === undefined) {
    throw wrongType('tls.ca', 'set, because a revocation list applies to client certificates', undefined);
  }
  return credentials;
}
