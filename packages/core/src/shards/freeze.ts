/** Makes a service read-only, so that an export is an exact copy. */
import type { Deadline } from '../service/deadline.ts';
import { callShard, type Links, readSummaries, shardNumbers, totalKeys } from './links.ts';
import { untilAll } from './maintenance.ts';
import type { KeyCount } from './types.ts';

/** No transaction commits once all shards are frozen. The values are final when those that had committed have finished. */
export async function freeze(links: Links, deadline: Deadline): Promise<KeyCount> {
  await Promise.all(shardNumbers(links.shardCount).map((shard) => callShard(links, shard, deadline, '$freeze')));
  await untilAll(links, deadline, ({ owed }) => owed.length === 0);
  return { keys: totalKeys(await readSummaries(links, deadline)) };
}

export async function unfreeze(links: Links, deadline: Deadline): Promise<void> {
  await Promise.all(shardNumbers(links.shardCount).map((shard) => callShard(links, shard, deadline, '$unfreeze')));
}
