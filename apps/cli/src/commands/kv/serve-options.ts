/** The flags of `dsys kv serve`, and the library options that they stand for. */
import type { KvOptions } from '@dsys/kv';
import type { EtcdServerOptions, EtcdServerTls } from '@dsys/kv/etcd-server';
import { Option } from 'commander';
import { grouped, integerOption, listOption } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { usageError } from '../../shared/exit.ts';
import { showAddress, showText } from '../../shared/key.ts';
import { checkSingleMember } from '../../shared/member-text.ts';
import { TOKEN_VARIABLE } from '../../shared/operators.ts';
import { readPemFiles } from '../../shared/pem-files.ts';
import { secretsIn } from '../../shared/secret-file.ts';
import { readText } from '../../shared/text-file.ts';
import { DEFAULT_ENDPOINT } from './connection.ts';
import type { Flags } from './errors.ts';

export interface ServeOptions {
  readonly cluster: string;
  readonly id: string;
  readonly dir: string;
  readonly members: readonly string[];
  readonly create?: 'if-all-empty' | 'never';
  readonly replaceDisk: boolean;
  readonly electionTimeoutMs?: number;
  readonly avoidLeadership?: true;
  readonly maxFormatLevel?: number;
  readonly admin?: string;
  readonly peerListen?: string;
  readonly secretFile?: string;
  readonly peerCert?: string;
  readonly peerKey?: string;
  readonly peerCa?: string;
  readonly peerCrl?: string;
  readonly memberNames?: readonly string[];
  readonly insecurePeers?: true;
  readonly listen: string;
  readonly advertise?: readonly string[];
  readonly listenMetricsUrls?: readonly string[];
  readonly cert?: string;
  readonly key?: string;
  readonly ca?: string;
  readonly crl?: string;
  readonly insecureClients?: true;
  readonly allowedHosts?: readonly string[];
  readonly maxConnections?: number;
  readonly maxCalls?: number;
  readonly maxWatches?: number;
  readonly progressIntervalMs?: number;
  readonly quotaBytes?: number;
  readonly maxRequestBytes?: number;
  readonly maxTxnOps?: number;
  readonly historySeconds?: number;
  readonly historyBytes?: number;
  readonly manualCompaction?: true;
}

export const SECRET_VARIABLE = 'DSYS_KV_SECRET';
const METRICS_TOKEN_VARIABLE = 'DSYS_METRICS_TOKEN';
const ANY = Number.MAX_SAFE_INTEGER;
const MAX_INT32 = 2 ** 31 - 1;

export const serveOptions = (): Option[] => [
  ...grouped('The member:', [
    new Option('--cluster <name>', 'the cluster name').makeOptionMandatory(),
    new Option('--id <id>', 'this member’s ID in --members').makeOptionMandatory(),
    new Option('--dir <folder>', 'its data folder').makeOptionMandatory(),
    listOption(
      '--members <list>',
      'comma-separated ID=HOST:PORT of the members, including this one',
    ).makeOptionMandatory(),
    new Option(
      '--create <when>',
      'whether to create a cluster (default: if-all-empty, for two or more members)',
    ).choices(['if-all-empty', 'never']),
    new Option('--no-replace-disk', 'fail on an empty folder instead of copying the data from the other members'),
    integerOption(
      '--election-timeout-ms <n>',
      'minimum election timeout; the maximum is twice that (default: 1000)',
      50,
      60_000,
    ),
    new Option('--avoid-leadership', 'pass leadership on to a healthy voter without this flag; for distant members'),
    integerOption(
      '--max-format-level <n>',
      'highest format level to allow, at least 8; it keeps a rollback possible if a release adds a level (default: 8)',
      1,
      8,
    ),
    new Option(
      '--admin <address>',
      `address of the admin API for dsys raft; off loopback or with a secret or --peer-cert, it requires ${TOKEN_VARIABLE}; ${METRICS_TOKEN_VARIABLE} allows only /metrics`,
    ),
  ]),
  ...grouped('Connections between members:', [
    new Option('--peer-listen <address>', 'address to listen on (default: this member’s port in --members)'),
    new Option(
      '--secret-file <file>',
      `file with the shared secret, or one per line during a rotation (default: ${SECRET_VARIABLE})`,
    ),
    new Option('--peer-cert <file>', 'certificate that names this member’s ID, in place of a secret'),
    new Option('--peer-key <file>', 'private key for --peer-cert'),
    new Option('--peer-ca <file>', 'CA certificates that sign the members’ certificates'),
    new Option('--peer-crl <file>', 'revocation lists for the members’ certificates'),
    listOption('--member-names <patterns>', 'certificate names that only members have, such as shop-*'),
    new Option('--insecure-peers', 'allow plaintext between machines'),
  ]),
  ...grouped('The etcd endpoint:', [
    new Option('--listen <address>', 'address to listen on; off loopback, it requires --ca').default(DEFAULT_ENDPOINT),
    listOption('--advertise <urls>', 'the URLs at which clients reach it (default: that of --listen)'),
    listOption(
      '--listen-metrics-urls <urls>',
      'further URLs for only /metrics and probes, without client certificates',
    ),
    new Option('--cert <file>', 'server certificate'),
    new Option('--key <file>', 'private key for --cert'),
    new Option('--ca <file>', 'CA certificates that sign the clients’ certificates, which are then required'),
    new Option('--crl <file>', 'revocation lists for the clients’ certificates'),
    new Option('--insecure-clients', 'accept clients without certificates from other machines'),
    listOption('--allowed-hosts <names>', 'further host names that plaintext HTTP requests may use'),
    integerOption('--max-connections <n>', 'maximum number of connections (default: 8192)', 1, MAX_INT32),
    integerOption(
      '--max-calls <n>',
      'maximum number of open calls, and separately of streams (default: 8192)',
      1,
      MAX_INT32,
    ),
    integerOption('--max-watches <n>', 'maximum number of watches (default: 100000)', 1, ANY),
    integerOption(
      '--progress-interval-ms <n>',
      'interval of progress notifications for watches (default: 600000)',
      1,
      MAX_INT32,
    ),
  ]),
  ...grouped('The store (use the same values on all members):', [
    integerOption('--quota-bytes <n>', 'maximum size, including the history (default: 1 GiB)', 1024, ANY),
    integerOption('--max-request-bytes <n>', 'maximum size of a request (default: 1.5 MiB)', 1024, 3 * 2 ** 20),
    integerOption('--max-txn-ops <n>', 'maximum number of operations in a transaction (default: 128)', 128, 10_240),
    integerOption('--history-seconds <n>', 'age at which old versions are compacted (default: 3600)', 1, 2 ** 32),
    integerOption('--history-bytes <n>', 'maximum size of old versions (default: 32 MiB)', 0, ANY),
    new Option('--manual-compaction', 'keep all history until a client compacts it, as Kubernetes does').conflicts([
      'historySeconds',
      'historyBytes',
    ]),
  ]),
];

const PEER_HINT = `Between machines, set --secret-file or ${SECRET_VARIABLE}, --peer-cert, or --insecure-peers.`;

export const MEMBER_FLAGS: Flags = {
  name: '--cluster',
  id: '--id',
  dir: '--dir',
  maxFormatLevel: '--max-format-level',
  members: ['an address in --members', PEER_HINT],
  listen: ['--peer-listen', PEER_HINT],
  secret: 'the secret',
  admin: ['--admin', `Off loopback, set ${TOKEN_VARIABLE}.`],
  token: TOKEN_VARIABLE,
  metricsToken: METRICS_TOKEN_VARIABLE,
  memberNames: ['--member-names', 'It requires --peer-cert, and must match --id.'],
  'tls.cert': '--peer-cert',
  'tls.key': '--peer-key',
  'tls.ca': '--peer-ca',
  'tls.crl': '--peer-crl',
  tls: '--peer-cert, --peer-key and --peer-ca',
};

export const ENDPOINT_FLAGS: Flags = {
  listen: ['--listen', 'For clients on other machines, add --cert, --key and --ca, or --insecure-clients.'],
  advertise: '--advertise',
  listenMetrics: '--listen-metrics-urls',
  allowedHosts: '--allowed-hosts',
  'tls.cert': '--cert',
  'tls.key': '--key',
  'tls.ca': '--ca',
  'tls.crl': '--crl',
  tls: '--cert and --key',
};

/** The library distinguishes an absent option from an undefined one. */
const defined = <T extends object>(options: { readonly [K in keyof T]: T[K] | undefined }): T =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as T;

export function memberOptionsOf(context: Context, options: ServeOptions): KvOptions {
  const { id, dir, create, replaceDisk, quotaBytes, maxRequestBytes, electionTimeoutMs: min, historySeconds } = options;
  const { admin } = options;
  const secret =
    options.secretFile === undefined
      ? context.io.env[SECRET_VARIABLE]?.trim().split(/\s*\n\s*/)
      : secretsIn(options.secretFile);
  const tls = peerTlsOf(options);
  if (secret !== undefined && tls !== undefined) {
    throw usageError(
      '--peer-cert cannot be combined with a secret',
      `Omit --secret-file, and unset ${SECRET_VARIABLE}.`,
    );
  }

  const token = context.io.env[TOKEN_VARIABLE];
  const metricsToken = context.io.env[METRICS_TOKEN_VARIABLE] || undefined;
  const history = { maxAgeMs: historySeconds && historySeconds * 1000, maxBytes: options.historyBytes };
  return defined<KvOptions>({
    name: options.cluster,
    id,
    dir,
    members: addressesOf(options.members),
    create,
    replaceDisk,
    listen: options.peerListen,
    secret,
    tls,
    memberNames: options.memberNames,
    insecure: options.insecurePeers,
    admin: admin === undefined ? undefined : { listen: admin, ...(token && { token }), metricsToken },
    nodeOptions: min === undefined ? undefined : { electionTimeoutMs: { min, max: 2 * min } },
    avoidLeadership: options.avoidLeadership,
    maxFormatLevel: options.maxFormatLevel,
    quotaBytes,
    maxRequestBytes,
    maxTxnOperations: options.maxTxnOps,
    history: options.manualCompaction ? 'manual' : defined<{ maxAgeMs?: number; maxBytes?: number }>(history),
  });
}

export function endpointOptionsOf(options: ServeOptions): EtcdServerOptions {
  const { listen, advertise, allowedHosts, insecureClients: insecure } = options;
  return {
    listen,
    advertise,
    listenMetrics: options.listenMetricsUrls,
    allowedHosts,
    insecure,
    tls: endpointTlsOf(options),
    maxConnections: options.maxConnections,
    maxCalls: options.maxCalls,
    maxWatches: options.maxWatches,
    progressIntervalMs: options.progressIntervalMs,
  };
}

export function peerTlsOf({ peerCert: cert, peerKey: key, peerCa: ca, peerCrl }: ServeOptions): KvOptions['tls'] {
  return withCrl(readPemFiles({ cert, key, ca }, ['cert', 'ca'], '--peer-'), peerCrl, '--peer-') as KvOptions['tls'];
}

export function endpointTlsOf(options: ServeOptions): EtcdServerTls | undefined {
  return withCrl(readPemFiles(options, ['cert']), options.crl, '--') as EtcdServerTls | undefined;
}

function withCrl(files: ReturnType<typeof readPemFiles>, path: string | undefined, prefix: string): object | undefined {
  if (path === undefined) return files;
  if (files?.ca === undefined) throw usageError(`${prefix}crl requires ${prefix}ca`);
  const crl = readText(path);
  if (!crl.includes('-----BEGIN X509 CRL-----')) {
    throw usageError(
      `${prefix}crl must be a revocation list in PEM format`,
      'Convert DER with openssl crl -inform DER.',
    );
  }
  return { ...files, crl };
}

/** It also accepts etcd's form, `n1=http://host:2380`, which `etcdctl member add` prints. */
function addressesOf(items: readonly string[]): Record<string, string> {
  const addresses = new Map<string, string>();
  for (const item of items) {
    checkSingleMember(item, 'comma');
    const [, id, address] = /^(.+)=(?:https?:\/\/)?([^=]+)$/.exec(item) ?? [];
    if (id === undefined || address === undefined) {
      throw usageError(
        `${showAddress(item)} is not of the form ID=HOST:PORT`,
        'Write each member as n1=10.0.0.1:2380, with commas between them.',
      );
    }
    if (addresses.has(id)) throw usageError(`--members lists ${showText(id)} twice`);
    addresses.set(id, address);
  }
  return Object.fromEntries(addresses);
}
