/** Runs a new sharded definition on the stored data of one shard. */
import { type Handlers, handlersOf } from '../../replicated/definition.ts';
import { shardedHandlersOf, shardService } from '../../replicated/shards/definition.ts';
import { initialIgnored, isInitialEdited } from '../../replicated/shards/initial-value.ts';
import type { ShardState } from '../../replicated/shards/state.ts';
import type { DefinedSharded } from '../../replicated/shards/types.ts';
import { SHARD_FORMAT } from '../../values/value-format.ts';
import { decodeValue } from '../../values/values.ts';
import { type Replay, replayStored, type StoredData } from './replay.ts';

/** The stored state has the real number and count of the shard. */
const asShard = (handlers: Handlers): Handlers => handlersOf(shardService(handlers, 0, 1));

/** Validates the definitions, and returns the function that replays data with them. */
export function shardReplayOf(
  definition: DefinedSharded,
  deployed: DefinedSharded | undefined,
): (data: StoredData) => Promise<Replay<Map<string, unknown>>> {
  const handlers = shardedHandlersOf(definition);
  const reference = deployed === undefined ? null : asShard(shardedHandlersOf(deployed, 'deployed'));
  return async (data) => {
    const replay = await replayStored(data, asShard(handlers), reference);
    if (!('$lock' in replay.release.commands)) {
      throw new TypeError('The data does not belong to a shard. Pass the result of defineService as the definition.');
    }
    const { initial, buckets } = replay.state as ShardState;
    if (isInitialEdited(handlers, handlers.stateVersion, initial)) throw initialIgnored(handlers.stateVersion);
    const state = new Map<string, unknown>();
    for (const bucket of buckets.values()) {
      for (const [key, value] of bucket) state.set(key, decodeValue(value, SHARD_FORMAT));
    }
    return { ...replay, state };
  };
}
