/**
 * Runs a store without sockets or files, for unit tests. It also works in browsers.
 *
 * @module
 */
import { outOfRange, resolveOptions } from '@dsys/codec';
import { nextUint32 } from '@dsys/core';
import { systemClock } from '@dsys/core/driver';
import type { TestClusterOptions } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { NodeId } from '@dsys/transport';
import { Member } from '../service/member.ts';
import { STORE_OPTION_NAMES, settingsOf } from '../service/options.ts';
import { storeOf } from '../service/store.ts';
import type { QuorumStore, QuorumTuningOptions, StoreDefinition } from '../service/types.ts';

export { NotApplied, OutcomeUnknown, StartupFailed } from '@dsys/core/service';
export type * from '../service/types.ts';

/** Options of {@link testCluster}. */
export interface QuorumTestClusterOptions<V = unknown>
  extends Omit<
      TestClusterOptions<QuorumTuningOptions>,
      | 'maxCommandBytes'
      | 'allowReplayMismatch'
      | 'checkIntervalMs'
      | 'maxFormatLevel'
      | 'activation'
      | 'avoidLeadership'
      | 'pauseAlarm'
      | 'strict'
      | 'intercept'
    >,
    StoreDefinition<V> {}

/** A store in one process, with in-memory disks and an in-memory network. */
export interface QuorumTestCluster<V = unknown> {
  /** Returns a running member. It throws if the member has crashed or is still starting. */
  member(id: NodeId): QuorumStore<V>;
  /** Cuts the network between these nodes and all others. */
  partition(...ids: NodeId[]): void;
  /** Removes all partitions. */
  heal(): void;
  /** Stops a node like a power failure. It keeps the data that it had flushed. */
  crash(id: NodeId): Promise<void>;
  /** Crashes a node if it is running, and empties its disk. */
  wipe(id: NodeId): Promise<void>;
  /**
   * Starts a node again, or for the first time. A node that is running crashes first. Resolves when the node is ready,
   * which for a new node requires `members.add`.
   *
   * @param changes - Options of this node that differ from now on.
   */
  restart(id: NodeId, changes?: Omit<QuorumTestClusterOptions<V>, 'clock'>): Promise<QuorumStore<V>>;
  /** Stops all nodes. */
  close(): Promise<void>;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Starts a store in this process, with the members `n1`, `n2` and `n3` by default. It resolves when all of them are ready.
 *
 * @example
 * ```ts
 * import { testCluster } from '@dsys/quorum/service-testing';
 *
 * const cluster = await testCluster<string>();
 * await cluster.member('n1').put('greeting', 'hello');
 * await cluster.crash('n1');
 * console.log(await cluster.member('n2').get('greeting')); // → hello
 * await cluster.close();
 * ```
 */
export async function testCluster<V = unknown>(
  options: QuorumTestClusterOptions<V> = {},
): Promise<QuorumTestCluster<V>> {
  resolveOptions('testCluster', options, { ...STORE_OPTION_NAMES, clock: true });
  const { clock = systemClock(), members: listed = shared.DEFAULT_MEMBERS, ...common } = options;
  const { member, partition, heal, crash, wipe, restart, close } = await shared.startMemoryCluster(
    { listed, clock, ownsClock: options.clock === undefined },
    ({ id, transport, storage, random: source }, changes) => {
      const given = { ...common, ...changes };
      if (!Array.isArray(given.members)) throw outOfRange('members', 'an array of node IDs', given.members);

      const members = shared.addressesOf(given.members);
      const { name = 'test', log = () => undefined } = given;
      const settings = settingsOf({ create: 'if-all-empty', ...given, name, log, id, members });

      const random = (): number => nextUint32(source);
      const node = new Member(settings, { storage, clock, random, network: shared.networkOver(transport, random()) });
      return { started: node.start().then(() => storeOf(node, given.resolve)), abandon: () => node.abandon() };
    },
  );
  return {
    member,
    partition,
    heal,
    crash,
    wipe,
    restart: async (id, changes = {}) => restart(id, resolveOptions('restart', changes, STORE_OPTION_NAMES)),
    close,
    [Symbol.asyncDispose]: close,
  };
}
