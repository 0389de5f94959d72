/** Assembles the server from its services and transports. */
import { wrongType } from '@dsys/codec';
import { isFromWebPage } from '@dsys/core/operator';
import type { KvMember } from '../../driver/kv-member.ts';
import { authHandlers } from './auth.ts';
import { BufferBudget } from './buffer-budget.ts';
import { clusterHandlers, publishClientUrls } from './cluster.ts';
import { concurrencyHandlers } from './concurrency.ts';
import { monitorOf, withoutClientAuth } from './credentials.ts';
import { Dispatcher } from './dispatcher.ts';
import { serveGrpc } from './grpc-exchange.ts';
import { healthHandlers } from './grpc-health.ts';
import type { ServerContext } from './handlers.ts';
import { type Site, serveHttp, versionPage } from './http.ts';
import { http1Peer, http2Peer } from './http-peer.ts';
import { kvHandlers } from './kv.ts';
import { leaseHandlers } from './lease.ts';
import { ignoreError, Listener, type Protocols } from './listener.ts';
import { maintenanceHandlers } from './maintenance.ts';
import { metricsPage } from './metrics.ts';
import { type EtcdServerOptions, type EtcdServerTls, settingsOf } from './options.ts';
import { probePages } from './probes.ts';
import { watchHandlers } from './watch.ts';

/** A running server. */
export interface EtcdServer {
  /** The URL for clients: the first of `advertise`, or else that of the port, such as `'http://127.0.0.1:2379'`. */
  readonly url: string;
  /** The URLs of `listenMetrics`, with their actual ports. */
  readonly metricsUrls: readonly string[];
  /**
   * Replaces the `tls` option, also on the ports of `listenMetrics`. It closes the connections that the new `ca` and `crl`
   * would refuse, and no others.
   *
   * @throws RangeError or TypeError if the credentials are invalid, if they add or omit `ca`, or if the server has no
   * `tls` option. Nothing changes.
   */
  setCredentials(credentials: EtcdServerTls): void;
  /**
   * Ends all streams, gives running reads and writes 2 seconds to finish, and closes the ports. The member keeps running.
   * Call it before the member's `close`, which would leave the outcome of those writes unknown.
   */
  close(): Promise<void>;
  /** Closes the server. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Serves etcd's v3 API from a member. One port serves gRPC, the JSON gateway, `/version`, `/metrics` and probes.
 * Every member of a cluster can have a server, and each accepts writes. The server closes when its member does.
 *
 * @param member - The member that runs the requests.
 * @returns The server, once it listens and its URLs are in the member list.
 * @throws RangeError if `listen` is not a loopback address and clients would not be authenticated.
 * @throws StartupFailed with the code `address-in-use` if the port is taken.
 * @example
 * ```ts
 * import { openKv } from '@dsys/kv';
 * import { serveEtcd } from '@dsys/kv/etcd-server';
 *
 * const kv = await openKv();
 * const server = await serveEtcd(kv, { listen: '127.0.0.1:2379' });
 * console.log(`etcdctl --endpoints ${server.url} put greeting hello`);
 * ```
 */
export async function serveEtcd(member: KvMember, options: EtcdServerOptions = {}): Promise<EtcdServer> {
  if (typeof member?.memberId !== 'bigint') throw wrongType('member', 'the result of await openKv()', member);

  const settings = settingsOf(options, member.maxRequestBytes);
  const { host, tls, limits } = settings;
  const credentials = monitorOf(tls, member.log, (next) => {
    for (const each of listeners) each.setCredentials(each === listener ? next : withoutClientAuth(next));
  });
  const { backend, clusterId, memberId } = member;
  const clientUrls = [...settings.advertise];

  // `status()` is too slow to call for every response.
  let { term } = member.node.status();
  const context: ServerContext = {
    member,
    clientUrls,
    header: (revision = backend.revision) => ({
      cluster_id: clusterId,
      member_id: memberId,
      revision,
      raft_term: term,
    }),
  };

  const buffers = new BufferBudget(limits.maxBufferedBytes);
  const handlers = {
    ...kvHandlers(context, buffers),
    ...watchHandlers(context, limits, settings.progressIntervalMs),
    ...leaseHandlers(context),
    ...clusterHandlers(context),
    ...maintenanceHandlers(context),
    ...authHandlers(context),
    ...concurrencyHandlers(context, limits),
    ...healthHandlers(context),
  };

  const dispatcher = new Dispatcher(member, handlers, limits, buffers);
  const monitoring = new Map(probePages(member)).set('/metrics', metricsPage(dispatcher));
  const pages = new Map(monitoring).set('/version', versionPage);
  const listener = new Listener(settings, protocolsOf({ pages, dispatcher, isAllowedHost: settings.isAllowedHost }));
  const listeners = [listener];
  const metricsUrls: string[] = [];

  const subscriptions = [
    member.node.on('role', (event) => (term = event.term)),
    member.on('closed', () => void close()),
    member.addWarnings(() => credentials.warnings()),
  ];
  credentials.start();

  let closing: Promise<void> | undefined;

  function close(): Promise<void> {
    for (const unsubscribe of subscriptions.splice(0)) unsubscribe();
    credentials.close();
    return (closing ??= dispatcher.close().then(() => closeAll(listeners)));
  }

  const setCredentials = (given: EtcdServerTls): void => credentials.replace(given);

  try {
    const port = await listener.listen(host, settings.port);
    if (clientUrls.length === 0) clientUrls.push(urlOf(tls !== undefined, host, port));
    for (const address of settings.metricsAddresses) {
      if (closing !== undefined) break;
      const { isSecure, isAllowedHost } = address;
      const further = new Listener(
        { ...settings, tls: isSecure ? tls && withoutClientAuth(tls) : undefined },
        protocolsOf({ pages: monitoring, dispatcher: null, isAllowedHost }),
      );
      listeners.push(further);
      metricsUrls.push(
        urlOf(isSecure, address.host, await further.listen(address.host, address.port, 'listenMetrics')),
      );
    }
    await publishClientUrls(member, clientUrls);
  } catch (error) {
    await close();
    throw error;
  }

  return { url: clientUrls[0]!, metricsUrls, setCredentials, close, [Symbol.asyncDispose]: close };
}

const urlOf = (isSecure: boolean, host: string, port: number): string =>
  `${isSecure ? 'https' : 'http'}://${host.includes(':') ? `[${host}]` : host}:${port}`;

async function closeAll(listeners: readonly Listener[]): Promise<void> {
  await Promise.all(listeners.map((listener) => listener.close()));
}

const protocolsOf = (site: Site): Protocols => ({
  http1: (request, response) => serveHttp(site, http1Peer(request, response.on('error', ignoreError))),
  http2(stream, headers) {
    stream.on('error', ignoreError);
    const isGrpc = headers['content-type']?.startsWith('application/grpc') && !isFromWebPage(headers);
    if (isGrpc && site.dispatcher !== null) {
      serveGrpc(site.dispatcher, stream, headers);
    } else {
      serveHttp(site, http2Peer(stream, headers));
    }
  },
});
