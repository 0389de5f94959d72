/** Runs several members without sockets or files: in one process for unit tests, or inside `@dsys/sim`. */
import { resolveOptions, wrongType } from '@dsys/codec';
import { type Clock, systemClock } from '@dsys/core/driver';
import type { SimulatedEnvironment } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { NodeId } from '@dsys/transport';
import { type KvMember, kvMemberOf } from './kv-member.ts';
import { type SimulatedKvOptions, startSimulated } from './open-in-memory.ts';
import { STORE_OPTION_NAMES } from './options.ts';

const OPTION_NAMES = { ...shared.COMMON_OPTION_NAMES, ...STORE_OPTION_NAMES, avoidLeadership: true } as const;

/** Options of {@link testKvCluster}. */
export interface TestKvClusterOptions extends SimulatedKvOptions {
  /**
   * The clock of all members. Pass a `ManualClock` to run on virtual time, and advance it with `advanceAsync`.
   *
   * @defaultValue the system clock
   */
  readonly clock?: Clock;
}

/** A cluster in one process, with in-memory disks and an in-memory network. */
export interface TestKvCluster {
  /** Returns a running member. It throws if the member has crashed or is still starting. */
  member(id: NodeId): KvMember;
  /** Cuts the network between these members and all others. */
  partition(...ids: NodeId[]): void;
  /** Removes all partitions. */
  heal(): void;
  /** Stops a member like a power failure. It keeps the data that it had flushed, and releases no lock. */
  crash(id: NodeId): Promise<void>;
  /** Crashes a member if it is running, and empties its disk. */
  wipe(id: NodeId): Promise<void>;
  /**
   * Starts a member again, or for the first time after `members.add`. A member that is running crashes first. Resolves
   * when the member is ready, which requires a majority.
   *
   * @param changes - Options that differ from now on.
   */
  restart(id: NodeId, changes?: SimulatedKvOptions): Promise<KvMember>;
  /** Stops all members. */
  close(): Promise<void>;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Starts a cluster in this process, with three members by default. It resolves when all of them are ready.
 *
 * @example
 * ```ts
 * import { testKvCluster } from '@dsys/kv/testing';
 *
 * const cluster = await testKvCluster();
 * await cluster.member('n1').put('colour', 'red');
 * await cluster.crash('n1');
 * console.log(await cluster.member('n2').get('colour'));
 * await cluster.close();
 * ```
 */
export async function testKvCluster(options: TestKvClusterOptions = {}): Promise<TestKvCluster> {
  resolveOptions('testKvCluster', options, { ...OPTION_NAMES, clock: true });
  const { clock = systemClock(), ...common } = options;
  const listed = common.members ?? shared.DEFAULT_MEMBERS;
  const cluster = await shared.startMemoryCluster<KvMember>(
    { listed, clock, ownsClock: options.clock === undefined },
    (environment, changes) => {
      const starting = startSimulated(environment, { ...common, ...changes });
      let kv: KvMember | undefined;
      return {
        started: starting.started.then(async (embedded) => (kv = await kvMemberOf(embedded))),
        async abandon() {
          await starting.member.abandon();
          await kv?.close({ drainTimeoutMs: 0 }).catch(() => undefined);
        },
      };
    },
  );
  const restart: TestKvCluster['restart'] = async (id, changes = {}) =>
    cluster.restart(id, resolveOptions('restart', changes, OPTION_NAMES));
  const { member, partition, heal, crash, wipe, close } = cluster;
  return { member, partition, heal, crash, wipe, restart, close, [Symbol.asyncDispose]: close };
}

/**
 * Starts one member inside a simulation. Call it from the `start` function of a `ServiceSystem` from `@dsys/sim`.
 *
 * @example
 * ```ts
 * import { openKvIn } from '@dsys/kv/testing';
 *
 * declare const env: Parameters<typeof openKvIn>[0];
 * const kv = await openKvIn(env, { members: ['n1', 'n2', 'n3'] });
 * ```
 */
export async function openKvIn(environment: SimulatedEnvironment, options: SimulatedKvOptions = {}): Promise<KvMember> {
  if (typeof environment?.transport?.send !== 'function') {
    throw wrongType('environment', 'the ServiceEnv of a simulated node', environment);
  }
  resolveOptions('openKvIn', options, OPTION_NAMES);
  return kvMemberOf(await startSimulated(environment, options).started);
}
