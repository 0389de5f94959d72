/** Assembles a client from a directory and connections to the members' ports. */
import { maskArgument, resolveOptions } from '@dsys/codec';
import { type Clock, systemClock } from '@dsys/core/driver';
import { type DefinitionOption, type MemberOptions, NotApplied, StartupFailed } from '@dsys/core/service';
import {
  checkSignal,
  DEFAULT_TIMEOUT_MS,
  type Deadline,
  deadlineIn,
  logOf,
  MetricSet,
  maxQueuedBytesOf,
  messageOf,
  onAbort,
  pause,
  timeoutOf,
  withClusterName,
  withSignal,
} from '@dsys/core/service/internal';
import type { ConnectOptions } from '@dsys/core/service-tcp';
import type { WatchedTransport } from '@dsys/transport';
import { dialPorts } from '@dsys/transport/port';
import { PbftClient } from '../../clients/client.ts';
import { serviceClientOf } from '../client.ts';
import { pbftHandlersOf } from '../replicated/definition.ts';
import type { PbftServiceClient } from '../types.ts';
import { type CheckedClusterFile, type ClusterFile, clientWithKey, memberWithKey } from './cluster-file.ts';
import { Directory, readClusterFile, type VerifiedHistory } from './directory.ts';
import { surveyHistory } from './history-exchange.ts';
import { peerUpdater } from './peers.ts';

/** Options of {@link connect}. */
export interface PbftConnectOptions
  extends Pick<ConnectOptions, 'timeoutMs' | 'maxQueuedBytes' | 'signal'>,
    Pick<MemberOptions, 'log' | 'metrics'> {
  /** The path of `cluster.json`, or its parsed contents. */
  readonly cluster: string | ClusterFile;
  /** This client's directory, from `dsys pbft init`. Each process needs its own, because a newer one disconnects it. */
  readonly dir: string | undefined;
}

const OPTION_NAMES = {
  cluster: true,
  dir: true,
  definition: true,
  timeoutMs: true,
  maxQueuedBytes: true,
  signal: true,
  log: true,
  metrics: true,
} as const;

const RETRY_MS = 200;

/**
 * Connects to a running service. The client signs its calls, accepts only results on which f + 1 members agree, and
 * follows replacements of members.
 *
 * @typeParam Definition - The type of the service's definition, from which the calls get their types.
 * @throws StartupFailed if the members reject the key, or have another cluster file.
 * @throws NotApplied if too few members are reachable before the timeout.
 * @example
 * ```ts
 * import { connect, defineService } from '@dsys/pbft/service';
 *
 * const counter = defineService({ state: { count: 0 }, commands: { add: (state, n: number) => (state.count += n) } });
 * const db = await connect<typeof counter>({ cluster: 'cluster.json', dir: 'clerk' });
 * console.log(await db.call.add(1));
 * await db.close();
 * ```
 */
export async function connect<Definition extends { readonly commands: unknown; readonly queries?: unknown }>(
  options: PbftConnectOptions & DefinitionOption<Definition>,
): Promise<PbftServiceClient<Definition['commands'], NonNullable<Definition['queries']>>> {
  resolveOptions('connect', maskArgument(options) as object, OPTION_NAMES);
  checkSignal(options.signal);
  const timeoutMs = timeoutOf(options.timeoutMs ?? DEFAULT_TIMEOUT_MS);
  const maxQueuedBytes = maxQueuedBytesOf(options.maxQueuedBytes);
  const handlers = options.definition === undefined ? undefined : pbftHandlersOf(options.definition);
  const ownLog = logOf(options.log);
  const file = await readClusterFile(options.cluster);
  const log = withClusterName(ownLog, file.cluster.name);
  const metrics = new MetricSet(options.metrics, { 'dsys.cluster': file.cluster.name });
  const directory = await Directory.open(options.dir);
  const { key, certificate } = directory;
  const credentials = directory.monitor({ owner: 'this client', role: 'client', log }, (pair) =>
    certificate.replace(pair),
  );
  const clock = systemClock();
  const deadline = deadlineIn(clock, timeoutMs, options.signal);
  const { name, history } = await identifyClient(file, directory, clock, deadline);

  const pins = (publicKey: string): string | undefined => memberWithKey(client.configuration(), publicKey);
  const transport = dialPorts({ self: name, clusterId: file.clusterId }, certificate.policy(pins));
  const updatePeers = peerUpdater(transport, (id, position) => `${id}@${file.addresses[position]}`);
  let saving = Promise.resolve();

  const onReconfigured = (): void => {
    updatePeers(client.configuration());
    if (client.history().length === 0) return;
    // With the saved history, a later start does not trust the retired keys.
    saving = saving
      .then(() => directory.writeHistory(client.history()))
      .catch((error: unknown) => log('warn', 'the history could not be saved', { error: messageOf(error) }));
  };

  const client: PbftClient = PbftClient.open({ cluster: file.cluster, history, key, transport, clock, onReconfigured });
  onReconfigured();
  try {
    await withSignal(clock, deadline, (signal) => untilConnected(client, transport, signal, deadline));
  } catch (error) {
    await client.close();
    throw error;
  }

  await saving;
  return serviceClientOf({ client, handlers, clock, timeoutMs, maxQueuedBytes, log, metrics, credentials });
}

async function identifyClient(
  file: CheckedClusterFile,
  directory: Directory,
  clock: Clock,
  deadline: Deadline,
): Promise<VerifiedHistory & { readonly name: string }> {
  const { path, publicKey } = directory;
  const { f } = file.cluster;
  return withSignal(clock, deadline, async (signal) => {
    let lastProblems = '';
    do {
      const { longest, answered, rejected, problems } = await surveyHistory(file, directory, clock, signal);
      const member = memberWithKey(longest.current, publicKey);
      if (member !== undefined) {
        throw new StartupFailed(
          'wrong-directory',
          `${path} belongs to the member ${member}. Pass a client's directory.`,
        );
      }

      const name = clientWithKey(file, longest.current, publicKey);
      if (name !== undefined && longest.current.ids.includes(name)) {
        throw new StartupFailed('duplicate-id', `The client ${name} has a member's ID. Add it under another name.`);
      }
      if (answered > f && name !== undefined) return { ...longest, name };
      if (answered > f || rejected > f) {
        throw new StartupFailed(
          'wrong-secret',
          `The key in ${path} is not authorized (public key ${publicKey}). List it under clients in every copy of the cluster file, or add it with dsys pbft approve --add-client.`,
        );
      }

      if (!signal.aborted || lastProblems === '') lastProblems = problems;
      await pause(clock, RETRY_MS, signal);
    } while (!signal.aborted);
    throw notConnected(deadline, lastProblems);
  });
}

/** Waits for f + 1 connections. It fails once so many members have been rejected that too few are left. */
function untilConnected(
  client: PbftClient,
  transport: WatchedTransport,
  signal: AbortSignal,
  deadline: Deadline,
): Promise<void> {
  const { f, ids } = client.configuration();
  const [connected, rejected] = [new Set<string>(), new Set<string | null>()];
  const subscriptions: (() => void)[] = [];
  return new Promise<void>((resolve, reject) => {
    subscriptions.push(
      transport.on('up', ({ peer }) => {
        if (connected.add(peer).size > f) resolve();
      }),
      transport.on('rejected', ({ peer, reason }) => {
        if (reason === 'hello-timeout' || rejected.add(peer).size < ids.length - f) return;
        const message = `${client.connectionProblem()}. Check that the cluster file equals that of the members.`;
        reject(new StartupFailed('wrong-cluster', message));
      }),
      onAbort(signal, () => reject(notConnected(deadline, client.connectionProblem() ?? 'no response'))),
    );
  }).finally(() => {
    for (const unsubscribe of subscriptions) unsubscribe();
  });
}

const notConnected = ({ signal }: Deadline, problems: string): NotApplied =>
  signal?.aborted
    ? new NotApplied('aborted', 'Connecting was aborted.')
    : new NotApplied('timeout', `Too few members are reachable (${problems}). Check that they run at these addresses.`);
