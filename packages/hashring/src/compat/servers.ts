import { wrongType } from '../errors.ts';
import { checkTrimmed, type RingNodeObject } from '../node.ts';

/** A server in the configuration of a client or proxy. */
export interface Server {
  /** Hostname, IP address or Unix socket path. */
  readonly host?: string | undefined;
  /** Port number. */
  readonly port?: number | undefined;
  /**
   * Relative weight.
   *
   * @defaultValue 1
   */
  readonly weight?: number | undefined;
  /** A name that the client hashes in place of the address (twemproxy, Envoy's hostname). */
  readonly name?: string | undefined;
  /** An explicit ID for clients that hash neither the name nor the address, such as HAProxy's numeric `id`. */
  readonly id?: string | number | undefined;
}

/** The given server, with the id that a ring needs. */
export type ServerNode<S extends Server> = Omit<S, 'id'> & { readonly id: string };

/**
 * Converts servers to ring nodes. A node's ID is the first of these that is defined: `id`, `name`, `host:port`, `host`.
 * The clients use the same precedence.
 *
 *     { host: '10.0.0.1', port: 11211, weight: 2 }      id '10.0.0.1:11211'
 *     { host: '10.0.0.1', port: 11211, name: 'a' }      id 'a'
 *     { host: '10.0.0.1', port: 80, id: 7 }             id '7'
 *     { host: 'fe80::1', port: 11211 }                  id '[fe80::1]:11211'
 *
 * The nodes are copies that keep all other fields. A list of IDs, such as `['10.0.0.1:11211']`, needs no conversion.
 * Throws `TypeError` for a server without an ID, name or host.
 */
export function nodesOf<S extends Server>(servers: Iterable<S>): ServerNode<S>[] {
  if (typeof servers?.[Symbol.iterator] !== 'function' || typeof servers === 'string') {
    throw wrongType('servers', 'a list of servers', servers);
  }
  return Array.from(servers, (server) => ({ ...server, id: idOf(server) }));
}

function idOf({ id, name, host, port, allowWhitespace }: Server & Pick<RingNodeObject, 'allowWhitespace'>): string {
  if (id !== undefined) return String(id);
  if (name !== undefined) return name;
  if (typeof host !== 'string' || host === '') throw new TypeError('a server needs an id, a name or a host');
  if (allowWhitespace !== true) checkTrimmed('host', host);
  if (port === undefined || host.startsWith('/')) return host;
  return host.includes(':') && !host.startsWith('[') ? `[${host}]:${port}` : `${host}:${port}`;
}
