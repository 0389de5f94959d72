/**
 * Starts a node of the store in one call, with typed values, TLS and a log on disk. It requires Node.js.
 *
 * @module
 */
import { resolveOptions } from '@dsys/codec';
import type { Health } from '@dsys/core/driver';
import { type AdminOptions, listenerFor, metricsRoute } from '@dsys/core/operator';
import type { ReplicateOptions, WithIo } from '@dsys/core/service-tcp';
import * as sharedTcp from '@dsys/core/service-tcp/internal';
import type { QuorumNode } from '../driver/quorum-node.ts';
import { routesOf } from '../operator/routes.ts';
import { Member } from '../service/member.ts';
import { STORE_OPTION_NAMES, settingsOf } from '../service/options.ts';
import { storeOf } from '../service/store.ts';
import type { QuorumStore, QuorumTuningOptions, StoreDefinition } from '../service/types.ts';

export { joinMetrics, NotApplied, OutcomeUnknown, StartupFailed } from '@dsys/core/service';
export type * from '../service/types.ts';

/** Options of {@link openQuorum}. Those that `replicate` from `@dsys/raft/service` has too mean the same here. */
export interface OpenQuorumOptions<V = unknown>
  extends Omit<
      ReplicateOptions<QuorumTuningOptions>,
      | 'maxCommandBytes'
      | 'allowReplayMismatch'
      | 'checkIntervalMs'
      | 'maxFormatLevel'
      | 'activation'
      | 'avoidLeadership'
      | 'pauseAlarm'
      | 'clientSecret'
    >,
    StoreDefinition<V> {}

/**
 * Starts a node of a Dynamo-style store. The same call serves the first start, a restart, a new node and an emptied
 * disk. It resolves when the node is ready, and logs what it is waiting for until then:
 *
 * - The first start waits for all listed members.
 * - A restart needs no other node.
 * - A new node waits for `members.add` on a member.
 * - An emptied disk waits until the other members have admitted and refilled it.
 *
 * @typeParam V - The type of the values. It is not checked at run time.
 * @throws StartupFailed if waiting cannot help, for example with a wrong secret or a port that is in use.
 * @throws WalError if the log cannot be opened, for example because its directory is in use.
 * @throws `ClusterConfigMismatch` if `n` or `prefixes` differ from those of the data directory.
 * @throws RangeError or TypeError if an option is unknown or invalid.
 * @example
 * ```ts
 * import { openQuorum } from '@dsys/quorum/service';
 *
 * const db = await openQuorum<{ name: string }>({
 *   name: 'shop',
 *   id: process.env.NODE_ID,
 *   dir: './data',
 *   secret: process.env.CLUSTER_SECRET,
 *   members: { n1: 'a.example:7000', n2: 'b.example:7000', n3: 'c.example:7000' },
 *   prefixes: { 'user/': 'last-write-wins', 'cart/': 'set' },
 * });
 * await db.put('user/7', { name: 'Ada' });
 * await db.getSet<string>('cart/7').add('milk');
 * console.log((await db.get('user/7'))?.name);
 * ```
 */
export function openQuorum<V = unknown>(options: WithIo<OpenQuorumOptions<V>>): Promise<QuorumStore<V>> {
  return sharedTcp.startWithIo(options, startMember<V>);
}

async function startMember<V>(options: OpenQuorumOptions<V>): Promise<QuorumStore<V>> {
  const names = {
    ...STORE_OPTION_NAMES,
    ...sharedTcp.HOST_OPTION_NAMES,
    ...sharedTcp.IO_OPTION_NAMES,
    id: true,
  } as const;

  const suggestions = { ...sharedTcp.SUGGESTIONS, replicationFactor: 'n', replicas: 'n', ranges: 'prefixes' };
  resolveOptions('openQuorum', options, names, { suggestions });
  const settings = settingsOf(options);
  const healthOf = (node: QuorumNode) => (): Health =>
    (host.credentials?.addTo(node.health()) as Health | undefined) ?? node.health();
  const adminListener = (node: QuorumNode, access: AdminOptions): ReturnType<typeof listenerFor> =>
    listenerFor(
      { ...routesOf(node, healthOf(node), host.checkAddress), ...metricsRoute(() => member.metrics.text()) },
      access,
    );
  const host = await sharedTcp.openHost(settings, options, adminListener);
  const member: Member = new Member(settings, host);
  host.reportHealth(() => member.health());
  await member.start(host.serveAdmin);
  return storeOf(member, options.resolve, host.checkAddress);
}
