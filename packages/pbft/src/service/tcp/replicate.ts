/** Assembles a member from a directory, one port and the system clock. */

import { maskArgument, resolveOptions } from '@dsys/codec';
import type { Log } from '@dsys/core/driver';
import { systemClock } from '@dsys/core/driver';
import { type AdminOptions, listenerFor, metricsRoute } from '@dsys/core/operator';
import type { SynchronousCommands } from '@dsys/core/service';
import { checkSignal, hasLog, PoisonDetector, withClusterName } from '@dsys/core/service/internal';
import type { ReplicateOptions } from '@dsys/core/service-tcp';
import {
  checkAdmin,
  defaultListenAddress,
  listenError,
  listenForAdmin,
  noteFileIn,
  requiringToken,
} from '@dsys/core/service-tcp/internal';
import { acceptClients, Port } from '@dsys/transport/port';
import { openLog } from '@dsys/wal/file';
import { FIRST_SERVICE_VERSION } from '../../codec/limits.ts';
import { routesOf } from '../../operator/routes.ts';
import { startMember } from '../member.ts';
import { MEMBER_OPTION_NAMES, memberSettingsOf } from '../options.ts';
import type { PbftDefinition, PbftFunctions } from '../replicated/types.ts';
import type { PbftMember, PbftMemberOptions } from '../types.ts';
import { openChecksumFile } from './checksum-file.ts';
import { type CheckedClusterFile, type ClusterFile, clientWithKey, memberWithKey } from './cluster-file.ts';
import { consentExchangeOf } from './consent-exchange.ts';
import { Directory, readClusterFile } from './directory.ts';
import { historyReply } from './history-exchange.ts';
import { identifyMember } from './identity.ts';
import { openPathsFile } from './paths-file.ts';
import { peerUpdater } from './peers.ts';
import { PEER_PROTOCOL } from './protocol.ts';

/** Options of {@link replicate}, in addition to the service's definition. */
export interface PbftReplicateOptions extends PbftMemberOptions, Pick<ReplicateOptions, 'admin' | 'signal'> {
  /** The path of `cluster.json`, or its parsed contents. */
  readonly cluster: string | ClusterFile;
  /** This member's directory, from `dsys pbft init`. Its key determines the member's ID. */
  readonly dir: string | undefined;
  /**
   * The address to listen on, as `host:port`. The port serves members, clients, and the HTTP probes `/live` and `/ready`.
   *
   * @defaultValue the port of this member's address, on all interfaces unless that address is loopback
   */
  readonly listen?: string | undefined;
}

const OWN_OPTION_NAMES = { cluster: true, dir: true, listen: true, admin: true, signal: true } as const;
const SUGGESTIONS = {
  id: 'dir',
  tls: 'dir',
  secret: 'dir',
  members: 'cluster',
  name: 'cluster',
  port: 'listen',
  maxFormatLevel: 'maxFormatVersion',
};

/** The name of a connection that may only fetch the history. No client has an empty name. */
const NOT_A_CLIENT = '';

/**
 * Starts a member of a Byzantine fault-tolerant service. The same call serves the first start, a restart, a replacement
 * and a restored directory. It resolves once the member listens, without waiting for the others. A replacement first
 * waits for its approval. A new cluster runs its first call only after all members have run at the same time.
 *
 * @typeParam C - The commands, by name.
 * @typeParam Async - Inferred, so that the compiler can report an `async` command.
 * @throws StartupFailed if the directory is not a member's, its log is lost, the port is in use, or changed code
 * replays the log differently.
 * @throws WalError if the log cannot be opened, for example because its directory is in use.
 * @throws RangeError or TypeError if an option or the cluster file is invalid.
 * @example
 * ```ts
 * import { replicate } from '@dsys/pbft/service';
 *
 * const member = await replicate({
 *   cluster: 'cluster.json',
 *   dir: 'data',
 *   state: { count: 0 },
 *   commands: { add: (state, n: number) => (state.count += n) },
 *   accept: (_caller, _name, [n]) => Number.isSafeInteger(n),
 * });
 * console.log(member.id, member.health());
 * ```
 */
export async function replicate<S extends object, C extends PbftFunctions<S>, Q = unknown, Async = unknown>(
  options: PbftReplicateOptions & PbftDefinition<S, C, Q> & SynchronousCommands<Async>,
): Promise<PbftMember> {
  const names = { ...MEMBER_OPTION_NAMES, ...OWN_OPTION_NAMES };
  resolveOptions('replicate', maskArgument(options) as object, names, { suggestions: SUGGESTIONS });
  const settings = memberSettingsOf(options);
  const { signal } = options;
  checkSignal(signal);
  // A replacement binds its admin port only after its approval, which can take days.
  if (options.admin !== undefined) checkAdmin(options.admin);

  const file = await readClusterFile(options.cluster);
  const log = withClusterName(settings.log, file.cluster.name);
  const directory = await Directory.open(options.dir);
  const clock = systemClock();
  const { id, address, history } = await identifyMember(file, directory, { clock, log, signal });
  const { cluster, clusterId, clients } = file;

  let member: PbftMember | undefined;
  const opened: { close(): Promise<unknown> }[] = [];

  const release = async (): Promise<void> => {
    for (const each of opened.splice(0)) await each.close().catch(() => undefined);
  };

  try {
    const listenerOf = requiringToken(adminListener, log, id);
    const admin = options.admin === undefined ? null : await listenForAdmin(options.admin, listenerOf);
    if (admin !== null) opened.push(admin);
    const listen = options.listen ?? defaultListenAddress(address);
    const { port, clientTransport, consents } = await openPort(file, directory, { id, listen, log }, () => member);
    opened.push(clientTransport, port);

    const storage = await openLog(directory.pathOf('log'));
    const poison = hasLog(storage) ? new PoisonDetector(noteFileIn(directory.path), id, log) : undefined;
    opened.push({ close: async () => poison?.close() }, storage);

    // Only the log knows the current members, so the transport has no peers until the node has started.
    const handshake = { clusterId, incarnation: 1, boot: storage.boot, protocol: PEER_PROTOCOL };
    const transport = await port.openTransport({ ...handshake, peers: new Map() });
    member = await startMember(settings, {
      ...{ id, cluster, clients, history, storage, transport, clientTransport, clock, signal, release },
      consents,
      poison,
      initialFormatVersion: FIRST_SERVICE_VERSION,
      key: directory.key,
      checksumFile: await openChecksumFile(directory, log, storage),
      pathsFile: await openPathsFile(directory.path),
      isKeyUsed: await directory.isKeyUsed(),
      markKeyUsed: () => directory.markKeyUsed(),
      credentials: directory.monitor({ owner: id, role: 'member', log }, (pair) => port.setCredentials(pair as never)),
    });

    const { node } = member;
    const updatePeers = peerUpdater(transport, (_, position) => file.addresses[position]!);
    node.on('reconfigured', () => {
      updatePeers(node.configuration());
      port.closeUnpinned();
    });
    updatePeers(node.configuration());
    admin?.serve(member);
    return member;
  } catch (error) {
    await member?.close().catch(() => undefined);
    await release();
    throw error;
  }
}

/** Members and clients have separate pins, so that neither can act as the other. */
async function openPort(
  file: CheckedClusterFile,
  directory: Directory,
  { id: self, listen, log }: { readonly id: string; readonly listen: string; readonly log: Log },
  member: () => PbftMember | undefined,
) {
  const { certificate } = directory;

  const memberPins = (publicKey: string): string | undefined => {
    const current = member()?.node.configuration();
    return current && memberWithKey(current, publicKey);
  };

  const clientPins = (publicKey: string): string | undefined => {
    const current = member()?.node.configuration();
    // A member that is starting serves nothing, and must not report a valid key as unlisted.
    if (current === undefined || memberPins(publicKey) !== undefined) return NOT_A_CLIENT;
    return clientWithKey(file, current, publicKey);
  };

  const clients = acceptClients({ self, clusterId: file.clusterId });
  const consents = consentExchangeOf(file.addresses, directory);
  const port = await Port.open({
    self,
    listen,
    security: { policy: certificate.policy(memberPins), requestPolicy: certificate.policy(clientPins) },
    onRequest: async (request) => consents.replyTo(request) ?? historyReply(request, member()?.node.history()),
    onStream: (socket, name) => (name === NOT_A_CLIENT ? void socket.destroy() : clients.onStream?.(socket, name)),
    // A member that is starting has no pins yet, so both sides would report a valid key as wrong.
    acceptsPeers: () => member() !== undefined,
    probe: () => member()?.health() ?? { live: true, ready: false },
    warn: (message, fields) => log('warn', message, { node: self, ...fields }),
  }).catch((error: unknown) => Promise.reject(listenError(error, 'the cluster file or listen', listen)));
  return { port, clientTransport: clients.transport, consents };
}

const adminListener = (member: PbftMember, options: AdminOptions) =>
  listenerFor({ ...routesOf(member.node, member), ...metricsRoute(member.metricsText) }, options);
