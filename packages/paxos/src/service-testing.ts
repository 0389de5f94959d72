/**
 * Runs the commands of a replicated service without sockets or files: in an in-memory cluster for unit tests, or in
 * `@dsys/sim`. It also works in browsers.
 *
 * @module
 */
import {
  type Commands,
  type DefinedService,
  type Rehearsal,
  type RehearsalOptions,
  type Service,
  type ServiceDefinition,
  type SimulatedEnvironment,
  type SimulatedOptions,
  startSimulated,
  startTestCluster,
  type TestCluster,
  type TestClusterOptions,
} from '@dsys/core/service';
import { type DefinedSharded, runAnyRehearsal, type ShardedRehearsalOptions } from '@dsys/core/shards';
import { MultiPaxosNode } from './driver/multi-paxos-node.ts';
import type { MultiPaxosOptions } from './multi/options.ts';

/**
 * Starts a cluster in this process, with three members by default. It resolves when all of them are ready.
 *
 * @example
 * ```ts
 * import { testCluster } from '@dsys/paxos/service-testing';
 *
 * const cluster = await testCluster({
 *   strict: true,
 *   state: { count: 0 },
 *   commands: { add: (state, n: number) => (state.count += n) },
 * });
 * await cluster.crash('n1');
 * console.log(await cluster.member('n2').call.add(2)); // → 2
 * await cluster.close();
 * ```
 */
export function testCluster<S extends object, C extends Commands<S>, Q = unknown, P = never>(
  options: TestClusterOptions<MultiPaxosOptions> & ServiceDefinition<S, C, Q, P>,
): Promise<TestCluster<S, C, Q, MultiPaxosNode, P>> {
  return startTestCluster<S, C, Q, MultiPaxosNode, P>(MultiPaxosNode, options);
}

/**
 * Starts one member inside a simulation. Call it from the `start` function of a `ServiceSystem` from `@dsys/sim`.
 *
 * @example
 * ```ts
 * import { replicateIn } from '@dsys/paxos/service-testing';
 *
 * declare const env: Parameters<typeof replicateIn>[0];
 * const db = await replicateIn(env, { state: { count: 0 }, commands: { add: (state, n: number) => (state.count += n) } });
 * ```
 */
export function replicateIn<S extends object, C extends Commands<S>, Q = unknown, P = never>(
  environment: SimulatedEnvironment,
  options: SimulatedOptions<MultiPaxosOptions> & ServiceDefinition<S, C, Q, P>,
): Promise<Service<S, C, Q, MultiPaxosNode, P>> {
  return startSimulated<S, C, Q, MultiPaxosNode, P>(MultiPaxosNode, environment, options);
}

/**
 * Rehearses the deployment of a sharded service in a strict test cluster with two shards. Your calls run after every step.
 *
 * @throws Error if `initial` was edited, if a member is refused, or if a call, a migration or a strict check fails.
 * @example
 * ```ts
 * import { defineSharded, rehearseUpgrade } from '@dsys/paxos/shards-testing';
 *
 * const from = defineSharded({ initial: () => ({ count: 0 }), commands: { add: ([counter]) => ++counter.count } });
 * const to = defineSharded({ ...from, stateVersion: 2, previous: from, migrate: ({ count }) => ({ count: 2 * count }) });
 * await rehearseUpgrade({ from, to, oldCalls: (db) => db.at('visits').add() });
 * ```
 */
export function rehearseUpgrade<From extends DefinedSharded, To extends DefinedSharded>(
  options: ShardedRehearsalOptions<From, To>,
): Promise<Rehearsal<Map<string, ReturnType<To['initial']>>>>;
/**
 * Rehearses a deployment in a strict test cluster: it upgrades three members one at a time, rolls one back, upgrades it
 * again, activates the release, and crashes a member. Your calls run after every step.
 *
 * @throws Error if a member is refused, or if a call, a migration or a strict check fails.
 * @example
 * ```ts
 * import { defineService } from '@dsys/paxos/service';
 * import { rehearseUpgrade } from '@dsys/paxos/service-testing';
 *
 * const from = defineService({ state: { count: 0 }, commands: { add: (state) => ++state.count } });
 * const to = defineService({ ...from, commands: { add: [from.commands.add, (state) => (state.count += 2)] } });
 * await rehearseUpgrade({ from, to, oldCalls: (db) => db.call.add() });
 * ```
 */
export function rehearseUpgrade<From extends DefinedService, To extends DefinedService>(
  options: RehearsalOptions<From, To>,
): Promise<Rehearsal<To['state']>>;
export function rehearseUpgrade(options: { readonly from: unknown }): Promise<Rehearsal<unknown>> {
  return runAnyRehearsal(MultiPaxosNode, options);
}
