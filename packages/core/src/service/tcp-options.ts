/** The options that concern sockets and files, and the rule that traffic off this machine must be secured. */
import { outOfRange, wrongType } from '@dsys/codec';
import { checkCredentials, isLoopbackHost } from '@dsys/transport';
import { parseAddress, type Security } from '@dsys/transport/port';
import type { Credentials } from '@dsys/transport/tcp';
import type { AdminOptions } from '../operator/index.ts';
import type { ClientTelemetryOptions, MemberOptions } from './types.ts';

/** How connections are authenticated and encrypted. One option is required unless all addresses are loopback. */
export interface SecurityOptions {
  /**
   * A random string of at least 32 characters, such as the output of `openssl rand -hex 32`. It gives mutually
   * authenticated TLS without certificates. In an array, the first secret is used for dialing and all are accepted, which
   * allows rotation. A client passes the members' `clientSecret` here.
   *
   * @defaultValue none
   */
  readonly secret?: string | readonly string[] | undefined;
  /**
   * Certificates that encrypt and authenticate the traffic between nodes with mutual TLS, in place of `secret`. A
   * member's certificate must name its ID. A client may use any other certificate from the same CA.
   *
   * @defaultValue none
   */
  readonly tls?: Credentials | undefined;
  /**
   * Whether to allow plaintext on addresses other than loopback. Anyone who can reach the port then has full control.
   *
   * @defaultValue `false`
   */
  readonly insecure?: boolean;
}

/** The address and access rules of the admin API. */
export interface AdminServerOptions extends Omit<AdminOptions, 'insecure'> {
  /**
   * The address to bind and listen on, as `host:port`. An address other than loopback requires `token`, and should be
   * on a private network.
   */
  readonly listen: string;
}

/** Options of `replicate`, in addition to the service's definition. */
export interface ReplicateOptions<NodeOptions = object> extends MemberOptions<NodeOptions>, SecurityOptions {
  /**
   * The directory in which this node stores its data on disk. It is created if necessary, and each node needs its own.
   */
  readonly dir: string | undefined;
  /**
   * The address to listen on, as `host:port`. The port serves members, clients, and the HTTP probes `/live` and `/ready`.
   *
   * @defaultValue this node's port in `members`, on all interfaces unless its address is loopback
   */
  readonly listen?: string | undefined;
  /**
   * A secret for `connect`, or several during a rotation. It allows commands and queries, but not acting as a member.
   *
   * @defaultValue none: clients need `secret`
   */
  readonly clientSecret?: string | readonly string[] | undefined;
  /**
   * With `tls`, a pattern that the certificate names of all members match and those of clients do not, such as
   * `'shop-*'`. `*` matches any text, so `'*'` states that the CA signs only members. A member that was down during a
   * membership change then accepts the new members even if none of those that it knows is left to confirm them.
   * `members.invite` requires it.
   *
   * @defaultValue none: a certificate does not prove that its holder is a member
   */
  readonly memberNames?: string | readonly string[] | undefined;
  /**
   * Address of the HTTP admin API that the `dsys` command uses, such as `{ listen: '127.0.0.1:9101', token }`. With
   * `secret`, `tls` or `transport`, and on PBFT, it serves only probes and metrics unless it has a `token`.
   *
   * @defaultValue none
   */
  readonly admin?: string | AdminServerOptions | undefined;
}

/** Options of `connect`. */
export interface ConnectOptions extends SecurityOptions, ClientTelemetryOptions {
  /** The cluster name. */
  readonly name: string;
  /**
   * Addresses by node ID. The client prefers these members, and learns the others and later changes from them every 10
   * seconds. If all members are replaced in less time, it loses the cluster, and must be opened again with the new ones.
   */
  readonly members: Readonly<Record<string, string>>;
  /**
   * Timeout for connecting, and the default timeout of calls, in milliseconds.
   *
   * @defaultValue 30,000
   */
  readonly timeoutMs?: number;
  /**
   * Maximum memory of the calls that wait to be sent, in bytes. A call counts as its serialized arguments plus about 1 kB.
   * At the limit, new calls are rejected with `NotApplied` and the code `overloaded`.
   *
   * @defaultValue 40 % of the heap limit, shared by the members and clients of the process
   */
  readonly maxQueuedBytes?: number;
  /**
   * Whether to refuse a cluster that replaces the one to which the client first connected, as when all members start on
   * empty disks. Calls are then rejected with `NotApplied`, and the client is not ready until its own cluster returns.
   * A command that may have reached the old cluster waits for its timeout instead. With `false`, the client moves to the new
   * cluster, logs an error, and warns with `cluster-replaced`.
   *
   * @defaultValue `true`
   */
  readonly pinCluster?: boolean | undefined;
  /**
   * Aborts connecting. It has no effect afterwards.
   *
   * @defaultValue none
   */
  readonly signal?: AbortSignal;
}

const MIN_SECRET_LENGTH = 32;
const MIN_DISTINCT_CHARACTERS = 8;

/** Surrounding whitespace is ignored, because a secret that was read from a file often ends in a line break. */
function secretsOf(option: string, given: SecurityOptions['secret']): string[] {
  if (given === undefined) return [];
  const all: readonly unknown[] = Array.isArray(given) && given.length > 0 ? given : [given];
  return all.map((each) => {
    const secret = typeof each === 'string' ? each.trim() : '';
    if (secret.length >= MIN_SECRET_LENGTH && new Set(secret).size >= MIN_DISTINCT_CHARACTERS) return secret;
    // The error reports only the length, to keep the secret out of logs.
    const found =
      typeof each === 'string' ? `${secret.length} characters, ${new Set(secret).size} of them distinct` : typeof each;
    throw outOfRange(option, `${MIN_SECRET_LENGTH} or more random characters (run openssl rand -hex 32)`, found);
  });
}

export function securityOf(options: SecurityOptions & Pick<ReplicateOptions, 'clientSecret'>): Security {
  const { tls, insecure = false } = options;
  const secrets = secretsOf('secret', options.secret);
  const clientSecrets = secretsOf('clientSecret', options.clientSecret);
  if (typeof insecure !== 'boolean') throw wrongType('insecure', 'a boolean', insecure);
  if (clientSecrets.length > 0 && secrets.length === 0) throw outOfRange('secret', 'set if clientSecret is', undefined);
  if (clientSecrets.some((secret) => secrets.includes(secret))) {
    throw outOfRange('clientSecret', 'different from secret, or clients could act as members', 'the same value');
  }
  if (tls === undefined) return secrets.length === 0 ? null : { secrets, clientSecrets };
  if (secrets.length > 0) throw outOfRange('tls', 'omitted if secret is set', tls);

  checkCredentials(tls, ['cert', 'ca']);
  return { certificates: tls };
}

/** Throws if the address is malformed, or would carry plaintext off this machine without the `insecure` option. */
export function checkAddress(option: string, address: string, security: Security, { insecure }: SecurityOptions): void {
  const { host } = parseAddress(option, address, { lowestPort: 1 });
  if (option !== 'listen' && /^(?:0\.0\.0\.0|::)$/.test(host)) {
    throw outOfRange(option, 'an address that other machines can dial (set listen to bind a wildcard)', address);
  }
  if (security === null && !insecure && !isLoopbackHost(host.toLowerCase())) {
    throw outOfRange(
      option,
      'a loopback address, unless secret or tls is set (or insecure: true on a trusted network)',
      address,
    );
  }
}

/** A host name can resolve to either address family, and `[::]` accepts both. */
export function defaultListenAddress(address: string): string {
  const { host, port } = parseAddress('members', address, { lowestPort: 1 });
  return isLoopbackHost(host.toLowerCase()) ? address : `${/^[\d.]+$/.test(host) ? '0.0.0.0' : '[::]'}:${port}`;
}
