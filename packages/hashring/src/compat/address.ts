/**
 * A server address as memcached clients parse it. The clients hash the host and port as text, so two notations for the
 * same address produce different points.
 *
 *     10.0.0.1:11212      host 10.0.0.1, port 11212
 *     10.0.0.1            host 10.0.0.1, port 11211, the default of memcached
 *     10.0.0.1:0          the same: libmemcached treats port 0 as the default
 *     [fe80::1]:11212     host fe80::1, port 11212
 *     fe80::1             host fe80::1, port 11211: without brackets, a string with two or more colons is a host
 *     [[fe80::1]]:11212   host [fe80::1]: libmemcached's `memcached_servers_parse` keeps the brackets in the host
 *     /run/mc.sock        a Unix socket, port 0
 *     /run/mc.sock:11211  a socket added by `memcached_server_add` or PHP's `addServer`, with the default port
 */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The port that memcached clients leave out of their labels. */
export const MEMCACHED_PORT = 11_211;

/** Parses a node ID into a host and a port. */
export function addressOf(id: string): Address {
  if (id.startsWith('/')) {
    const host = id.replace(/:11211$/, '');
    return { host, port: host === id ? 0 : MEMCACHED_PORT };
  }
  const [, bracketed, bracketedPort] = /^\[(.*)\](?::(\d{1,5}))?$/.exec(id) ?? [];
  if (bracketed !== undefined) return { host: bracketed, port: Number(bracketedPort) || MEMCACHED_PORT };
  const [, host, port] = /^([^:]*):(\d{1,5})$/.exec(id) ?? [];
  return host === undefined ? { host: id, port: MEMCACHED_PORT } : { host, port: Number(port) || MEMCACHED_PORT };
}

/**
 * Returns `host`, or `host:port` if the port is not 11211. libmemcached uses this as the prefix of its point labels.
 */
export function shortAddress(id: string): string {
  const { host, port } = addressOf(id);
  return port === MEMCACHED_PORT ? host : `${host}:${port}`;
}

/** Returns `host:port`, even for the default port. */
export function fullAddress(id: string): string {
  const { host, port } = addressOf(id);
  return `${host}:${port}`;
}
