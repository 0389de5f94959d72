/** Rehearses the upgrade of a sharded service, on two shards of three members. */
import { isSharded, shardedHandlersOf } from '../replicated/shards/definition.ts';
import { initialIgnored, isInitialEdited } from '../replicated/shards/initial-value.ts';
import type { ServiceNode, ServiceProtocol } from '../service/protocol.ts';
import { CallRecorder } from '../service/testing/call-recorder.ts';
import {
  FOR_COMPARISON,
  type Rehearsal,
  type RehearsalOptions,
  rehearsalSettingsOf,
  runRehearsal,
  runSteps,
} from '../service/testing/rehearsal.ts';
import { warnAboutOldData } from '../service/testing/rehearsal-warnings.ts';
import type { DefinedService } from '../service/types.ts';
import { startShardedTestCluster } from './test-cluster.ts';
import type { DefinedSharded, ShardedCalls } from './types.ts';

/** Options of `rehearseUpgrade` for a sharded service. */
export interface ShardedRehearsalOptions<From extends DefinedSharded, To extends DefinedSharded>
  extends Pick<RehearsalOptions<DefinedService, DefinedService>, 'clock'> {
  /** The definition that runs in production. */
  readonly from: From;
  /** The definition to deploy. */
  readonly to: To;
  /** Makes typical calls as the old code does, and throws if a result is wrong. It runs after every step. */
  readonly oldCalls: (db: ShardedCalls<From>, round: number) => unknown;
  /**
   * Makes calls as the new code does. It runs after every step from the activation on.
   *
   * @defaultValue none
   */
  readonly newCalls?: (db: ShardedCalls<To>, round: number) => unknown;
}

/**
 * Rehearses an upgrade of either kind of service. Protocol packages wrap it as `rehearseUpgrade`.
 *
 * @internal
 */
export function runAnyRehearsal(
  protocol: ServiceProtocol<ServiceNode>,
  options: { readonly from: unknown },
): Promise<Rehearsal<unknown>> {
  if (isSharded(options?.from)) return runShardedRehearsal(protocol, options as never);
  return runRehearsal(protocol, options as never);
}

async function runShardedRehearsal(
  protocol: ServiceProtocol<ServiceNode>,
  options: ShardedRehearsalOptions<DefinedSharded, DefinedSharded>,
): Promise<Rehearsal<Map<string, object>>> {
  const settings = rehearsalSettingsOf(options);
  const { from, to, oldCalls, newCalls } = options;
  const handlers = { from: shardedHandlersOf(from, 'from'), to: shardedHandlersOf(to, 'to') };
  const { stateVersion, initialState } = handlers.from;
  if (isInitialEdited(handlers.to, stateVersion, initialState)) throw initialIgnored(stateVersion);

  const recorder = new CallRecorder();

  async function stateOfNewCluster(release: 'from' | 'to'): Promise<unknown> {
    const fresh = await startShardedTestCluster(protocol, options[release], {
      ...settings,
      ...FOR_COMPARISON,
      shards: 1,
    });
    try {
      const db = await fresh.connect();
      await recorder.repeatOn(db);
      return await valuesIn(db);
    } finally {
      await fresh.close();
    }
  }

  const cluster = await startShardedTestCluster(protocol, from, { ...settings, shards: 2 });
  const shards = [cluster.shard(0), cluster.shard(1)];
  try {
    const db = await cluster.connect();
    const rounds = await runSteps({
      async deploy(id, release) {
        for (const shard of shards) {
          await shard.member(id).close();
          await shard.restart(id, { definition: options[release] });
        }
      },
      activate: (id) => Promise.all(shards.map((shard) => shard.member(id).activate())),
      crash: (id) => Promise.all(shards.map((shard) => shard.restart(id))),
      oldCalls: (_, round) => oldCalls(recorder.recording(db, from), round),
      newCalls: (_, round) => newCalls?.(recorder.recording(db, to), round),
    });

    const state = await valuesIn(db.as(to));
    const warnings = await warnAboutOldData({ ...handlers, state, isSharded: true, stateOfNewCluster });
    return { state, release: cluster.shard(0).member('n3').status().release!.active, rounds, warnings };
  } finally {
    await cluster.close();
  }
}

async function valuesIn(db: ShardedCalls<DefinedSharded>): Promise<Map<string, object>> {
  const values = new Map<string, object>();
  for await (const page of db.export()) for (const [key, value] of page) values.set(key, value);
  return values;
}
