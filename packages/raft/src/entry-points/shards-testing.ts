/**
 * Runs a sharded service on Raft without sockets or files, for unit tests. It also works in browsers.
 *
 * @module
 */
import {
  type DefinedSharded,
  type ShardedTestCluster,
  type ShardedTestOptions,
  startShardedTestCluster,
} from '@dsys/core/shards';
import { RaftNode } from '../driver/raft-node.ts';
import type { TuningOptions } from '../options.ts';

export { defineSharded, type ShardedTestCluster, type TransactionStep } from '@dsys/core/shards';
export { rehearseUpgrade } from './service-testing.ts';

/**
 * Starts a sharded service in this process, with two shards of three members by default. It resolves when all shards
 * accept calls.
 *
 * @example
 * ```ts
 * import { defineSharded, testShardedCluster } from '@dsys/raft/shards-testing';
 *
 * const counters = defineSharded({ initial: () => ({ count: 0 }), commands: { add: ([counter]) => ++counter.count } });
 * const cluster = await testShardedCluster(counters, { shards: 3 });
 * const db = await cluster.connect();
 * await cluster.shard(db.shardOf('visits')).crash('n1');
 * console.log(await db.at('visits').add()); // → 1
 * await cluster.close();
 * ```
 */
export function testShardedCluster<D extends DefinedSharded>(
  definition: D,
  options?: ShardedTestOptions<TuningOptions>,
): Promise<ShardedTestCluster<D, RaftNode>> {
  return startShardedTestCluster<D, RaftNode>(RaftNode, definition, options);
}
