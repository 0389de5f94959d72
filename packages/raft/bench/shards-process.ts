/** One process of `shards.ts`. It runs a member of each cluster, and replies to a message with their total log length. */
import { join } from 'node:path';
import { replicate } from '@dsys/raft/service';
import { replicateShard } from '@dsys/raft/shards';
import { plainBank, shardedBank } from './shards-services.ts';

const [id, folder, json] = process.argv.slice(2) as [string, string, string];
const [members, ...shards] = JSON.parse(json) as Record<string, string>[];
// The long timeouts make n1 the leader of all clusters, and keep it stable on a busy machine.
const electionTimeoutMs = id === 'n1' ? { min: 1_500, max: 2_000 } : { min: 30_000, max: 30_000 };
const options = { name: 'bench', id, nodeOptions: { electionTimeoutMs }, log: () => undefined };

const services = await Promise.all([
  replicate({ ...plainBank, ...options, members: members!, dir: join(folder, 'plain') }),
  ...shards.map((_, shard) =>
    replicateShard(shardedBank, { ...options, shards, shard, dir: join(folder, `${shard}`) }),
  ),
]);

process.on('message', () => process.send!(services.reduce((sum, { node }) => sum + node.status().lastIndex, 0)));
process.on('disconnect', () => process.exit(0));
process.send!('ready');
