/**
 * One process of `shard-migration.ts`. It runs a member of each shard, and deploys or activates the next release on request.
 * Each reply is its processor time so far, in milliseconds.
 */
import { join } from 'node:path';
import type { DefinedSharded } from '@dsys/core/shards';
import { replicateShard } from '@dsys/raft/shards';
import { shardedBank, shardedBankWithCurrency } from './shards-services.ts';

const [id, folder, json] = process.argv.slice(2) as [string, string, string];
const shards = JSON.parse(json) as Record<string, string>[];
const options = { name: 'bench', id, shards, activation: 'manual', log: () => undefined } as const;
const start = (definition: DefinedSharded) =>
  Promise.all(
    shards.map((_, shard) => replicateShard(definition, { ...options, shard, dir: join(folder, `${shard}`) })),
  );

let members = await start(shardedBank);

process.on('message', async (request) => {
  if (request === 'deploy') {
    await Promise.all(members.map((member) => member.close()));
    members = await start(shardedBankWithCurrency);
  } else if (request === 'activate') {
    for (const member of members) await member.activate({ timeoutMs: 60_000 });
  }

  const { user, system } = process.cpuUsage();
  process.send!((user + system) / 1_000);
});
process.on('disconnect', () => process.exit(0));
process.send!('ready');
