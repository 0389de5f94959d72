import { checkTrimmed } from '../node.ts';

/**
 * The servers that npm `hashring` accepts: a list of strings or objects, one string, or an object from server to
 * weight. Parsing matches its dependency connection-parse 0.0.7, including every quirk that affects key placement.
 *
 *     ['10.0.0.1:11211', '10.0.0.2:11211']
 *     { '10.0.0.1:11211': 200, '10.0.0.2:11211': { weight: 100, vnodes: 50 } }
 *     [{ host: '10.0.0.1', port: 11211 }]
 */
export type NpmServers =
  string | readonly (string | NpmServerObject)[] | Readonly<Record<string, number | string | NpmServerOptions>>;

/** A server object in the array form of npm `hashring`'s server list. */
export interface NpmServerObject extends NpmServerOptions {
  /** Name or address. */
  readonly host: string;
  /** The port. The default port is not hashed. */
  readonly port: number | string;
}

/** The options of a server in npm `hashring`. */
export interface NpmServerOptions {
  /**
   * Relative weight. 0 and non-numeric values count as 1.
   *
   * @defaultValue 1
   */
  readonly weight?: number | string | undefined;
  /** The number of digests for this server. If it is omitted or 0, it is derived from the weight. */
  readonly vnodes?: number | string | undefined;
}

/** A server in the ring. `string` is its name, which is also hashed. */
export interface NpmServer {
  /** The server's name, usually `host:port`. */
  string: string;
  /** Hostname or address. */
  host: string;
  /** Port number. */
  port: number | string;
  /** Relative weight. */
  readonly weight: number;
  /** Explicit number of digests, or 0 to derive it from the weight. */
  readonly vnodes: number;
}

export function parseServers(servers: NpmServers | undefined): NpmServer[] {
  if (Array.isArray(servers)) return servers.map((server: string | NpmServerObject) => parseServer(server));
  if (typeof servers === 'object') {
    if (servers === null) throw new TypeError('servers must be a string, an array or an object, got null');
    return Object.entries(servers as Record<string, unknown>).map(([server, value]) => parseServer(server, value));
  }
  return servers ? [parseServer(servers as string)] : [];
}

function parseServer(server: string | NpmServerObject, value?: unknown): NpmServer {
  if (typeof server !== 'string') {
    if (typeof server !== 'object' || server === null) {
      throw new TypeError(`a server must be a string or an object, got ${server}`);
    }

    for (const part of [server.host, server.port]) checkTrimmed('address', String(part));

    // npm hashring throws if an object has a weight, and modifies the object otherwise. Here the weight is used.
    return {
      string: `${server.host}:${server.port}`,
      host: server.host,
      port: server.port,
      weight: Number(server.weight) || 1,
      vnodes: Number(server.vnodes) || 0,
    };
  }

  checkTrimmed('address', server);
  const [host, port] = server.split(':');
  const options = typeof value === 'object' && value !== null ? (value as NpmServerOptions) : { weight: value };
  return {
    string: server,
    host: host!,
    port: Number(port),
    weight: Number(options.weight) || 1,
    vnodes: Array.isArray(value) ? 0 : Number((options as NpmServerOptions).vnodes) || 0,
  };
}

/**
 * Merges the existing and the added servers for `add`, without duplicates. The result is in JavaScript object key
 * order.
 */
export function mergeServers(present: readonly NpmServer[], added: readonly NpmServer[]): NpmServer[] {
  const byString: Record<string, NpmServer> = Object.create(null);
  for (const server of present) byString[server.string] = server;
  for (const server of added) byString[server.string] ??= server;
  // Parse the host and port from the name again, as connection-parse does.
  return Object.values(byString).map((server) => parseServer(server.string, server));
}

/** Returns the explicit digest counts by server name. */
export function vnodesOf(servers: readonly NpmServer[]): Record<string, number | undefined> {
  const vnodes: Record<string, number | undefined> = Object.create(null);
  for (const { string, vnodes: own } of servers) vnodes[string] = own;
  return vnodes;
}
