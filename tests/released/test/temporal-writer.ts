/** Writes Temporal values into logs, snapshots, backups and shards. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectSharded, defineSharded, replicateShard } from './api.ts';
import { THREE } from './clusters-0.0.0-beta.ts';
import { addressesOf, type Protocol, REPLICATE, toJson } from './clusters-0.1.0.ts';
import { LISTS } from './clusters-0.4.0.ts';
import { DIARY, temporalValues } from './clusters-0.13.0.ts';
import { folder, optionsOf, record, removeSample } from './data-writer.ts';
import { NAMES, SHARDS_OF_THREE } from './standard-clusters.ts';
import { closeAll, copyLogAndSnapshot } from './writer-steps.ts';

export async function writeTemporal(protocol: Protocol): Promise<void> {
  const [name, sample] = [NAMES[protocol], `${protocol}-temporal`];
  const common = { members: addressesOf(name, THREE), timeoutMs: 60_000 };
  const start = async (id: string) => REPLICATE[protocol]({ ...DIARY, ...(await optionsOf(name, id)), ...common });
  const members = await Promise.all(THREE.map(start));
  const n1 = members[0]!;

  await n1.call.note(temporalValues());
  await n1.checkState();
  await n1.call.note(temporalValues());
  await record(sample, toJson(await n1.query.entries()));

  await sleep(500); // The followers store the last entries.
  await copyLogAndSnapshot(members, name, sample);
  await writeFile(join(folder, `${sample}.backup`), (await n1.node.backup()).bytes);
  await closeAll(members);
  removeSample(name);
}

export async function writeTemporalShards(): Promise<void> {
  const [name, sample, lists] = [NAMES.shards, 'shards-temporal', defineSharded(LISTS)];
  const common = { name, shards: SHARDS_OF_THREE, timeoutMs: 60_000 };
  const start = async (id: string, shard: number) =>
    replicateShard(lists, { ...(await optionsOf(name, `${id}-shard-${shard}`)), ...common, id, shard });
  const members = await Promise.all([0, 1].flatMap((shard) => THREE.map((id) => start(id, shard))));

  const db = await connectSharded(lists, common);
  await db.at('ada').append(temporalValues());
  await db.at('ada', 'bob').append(temporalValues());
  await record(sample, toJson(await db.at('ada', 'bob').read()));

  await sleep(500); // The followers store the last entries.
  await copyLogAndSnapshot(members, name, sample);
  await closeAll([db, ...members]);
  removeSample(name);
}
