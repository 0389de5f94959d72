/**
 * Spreads keys over several Multi-Paxos clusters, with transactions across them. It requires Node.js.
 *
 * @module
 */
import type { DefinedSharded, ShardMember } from '@dsys/core/shards';
import { type ReplicateShardOptions, startShard } from '@dsys/core/shards-tcp';
import type { MultiPaxosNode } from './driver/multi-paxos-node.ts';
import type { MultiPaxosOptions } from './multi/options.ts';
import { replicate } from './service.ts';

export { CommandFailed, NotApplied, OutcomeUnknown, StartupFailed } from '@dsys/core/service';
export {
  defineSharded,
  type ImportOptions,
  type ImportResult,
  type KeyValues,
  type ShardedClient,
  type ShardedContext,
  type ShardMember,
  type ShardStatus,
} from '@dsys/core/shards';
export { type ConnectShardedOptions, connectSharded, type ReplicateShardOptions } from '@dsys/core/shards-tcp';
export { replayData } from './service.ts';

/**
 * Starts a member of one shard. Like `replicate`, it serves every kind of start, and resolves when the member has caught
 * up. It does not wait for the other shards.
 *
 * @throws StartupFailed if waiting cannot help, for example if the directory belongs to another shard.
 * @throws WalError if the log cannot be opened, for example because its directory is in use.
 * @throws NodeFailed if the node stops while it catches up, for example because its code is outdated.
 * @throws RangeError or TypeError if an option is invalid.
 * @example
 * ```ts
 * import { defineSharded, replicateShard } from '@dsys/paxos/shards';
 *
 * const counters = defineSharded({ initial: () => ({ count: 0 }), commands: { add: ([counter]) => ++counter.count } });
 * declare const shards: Record<string, string>[];
 * const member = await replicateShard(counters, { name: 'counters', shards, shard: 0, id: 'n1', dir: './data' });
 * console.log(member.status().shard.keys);
 * ```
 */
export function replicateShard(
  definition: DefinedSharded,
  options: ReplicateShardOptions<MultiPaxosOptions>,
): Promise<ShardMember<MultiPaxosNode>> {
  return startShard<MultiPaxosNode>(replicate, definition, options);
}
