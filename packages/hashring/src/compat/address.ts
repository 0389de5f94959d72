/**
 * A server address as memcached clients parse it. The clients hash host and port as text, so two ways of writing one address give different points.
 *
 *     10.0.0.1:11212      host 10.0.0.1, port 11212
 *     10.0.0.1            host 10.0.0.1, port 11211, the default of memcached
 *     10.0.0.1:0          the same: libmemcached treats port 0 as the default
 *     [fe80::1]:11212     host fe80::1, port 11212
 *     fe80::1             host fe80::1, port 11211: with two colons or more and no brackets, all of it is the host
 *     [[fe80::1]]:11212   host [fe80::1]: libmemcached hashes brackets that it finds in its list (`memcached_servers_parse`)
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

/** Returns `host`, or `host:port` when the port is not 11211. libmemcached begins its labels with it. */
export function shortAddress(id: string): string {
  const { host, port } = addressOf(id);
  return port === MEMCACHED_PORT ? host : `${host}:${port}`;
}

/** `host:port`, always. */
export function fullAddress(id: string): string {
  const { host, port } = addressOf(id);
  return `${host}:${port}`;
}
