/** Opens a new or restored shard if its data matches that of the others. `restore-check.ts` and `origins.ts` have the rules. */
import { originOf } from '../replicated/shards/origins.ts';
import { areConsistent } from '../replicated/shards/restore-check.ts';
import type { Summary } from '../replicated/shards/summary.ts';
import type { Deadline } from '../service/deadline.ts';
import { callShard, type Links, readSummaries, readSummary, shardNumbers } from './links.ts';

const differingFrom = (shard: number, all: readonly Summary[]): number[] =>
  all.filter((other) => !areConsistent(all[shard]!, other)).map(({ status }) => status.shard);

/** Makes one attempt. */
export async function openIfConsistent(links: Links, shard: number, deadline: Deadline): Promise<void> {
  const all = await readSummaries(links, deadline);
  const differing = differingFrom(shard, all);
  if (differing.length === 0) {
    await exchangeOrigins(links, shard, deadline);
  } else {
    if (String(differing) === String(all[shard]!.inconsistentWith)) return;
    // One round may read a shard before it has an origin, and another after it has recorded that origin.
    if (String(differing) !== String(differingFrom(shard, await readSummaries(links, deadline)))) return;
  }
  await callShard(links, shard, deadline, '$open', differing);
}

/** It precedes the opening, so that the loss of even the first write is detected. */
async function exchangeOrigins(links: Links, shard: number, deadline: Deadline): Promise<void> {
  const origin = await callShard(links, shard, deadline, '$recordOrigins', []);
  const exchangeWith = async (other: number): Promise<void> => {
    const theirs = await callShard(links, other, deadline, '$recordOrigins', [[shard, origin]]);
    await callShard(links, shard, deadline, '$recordOrigins', [[other, theirs]]);
  };
  const others = shardNumbers(links.shardCount).filter((other) => other !== shard);
  await Promise.all(others.map(exchangeWith));
}

/** Records an origin that was not exchanged, because the shard was opened below format level 5. */
export async function learnOrigin(links: Links, shard: number, other: number, deadline: Deadline): Promise<void> {
  if (other === shard) {
    await callShard(links, shard, deadline, '$recordOrigins', []);
    return;
  }
  const origin = originOf(await readSummary(links, other, deadline));
  if (origin !== undefined) await callShard(links, shard, deadline, '$recordOrigins', [[other, origin]]);
}
