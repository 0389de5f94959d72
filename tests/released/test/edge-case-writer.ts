/** Writes logs of the commands in `edgeCases`. No member has a snapshot of them, so each start replays them all. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectToPbft, replicateOnPbft } from './api.ts';
import { FOUR, THREE, until } from './clusters-0.0.0-beta.ts';
import { addressesOf, type Protocol, REPLICATE } from './clusters-0.1.0.ts';
import { callEdgeCases, edgeCases } from './clusters-0.12.0.ts';
import { copySample, folder, optionsOf, record, removeSample } from './data-writer.ts';
import { NAMES } from './standard-clusters.ts';
import { closeAll, initPbft } from './writer-steps.ts';

export async function writeEdgeCases(protocol: Protocol, level: 6 | 7): Promise<void> {
  const [name, sample] = [NAMES[protocol], `${protocol}-edge-cases-level-${level}`];
  const common = { members: addressesOf(name, THREE), maxFormatLevel: level, timeoutMs: 60_000 };
  const start = async (id: string) =>
    REPLICATE[protocol]({ ...edgeCases(), ...(await optionsOf(name, id)), ...common });
  const members = await Promise.all(THREE.map(start));
  const n1 = members[0]!;
  await until(() => n1.status().formatLevel.active === level);

  const outcomes = await callEdgeCases(n1.call, level === 7);
  await n1.checkState();
  const [contents, ...others] = await Promise.all(members.map((member) => member.query.contents()));
  for (const other of others) assert.deepEqual(other, contents);

  await sleep(500); // The followers store the last entries.
  copySample(name, sample);
  await record(`${sample}/contents`, contents);
  await record(`${sample}/outcomes`, outcomes);
  await closeAll(members);
  removeSample(name);
}

export async function writePbftEdgeCases(version: 4 | 5): Promise<void> {
  const [name, sample] = [NAMES.pbft, `pbft-edge-cases-version-${version}`];
  const cluster = initPbft(name);
  const own = (id: string) => ({ cluster, dir: join(folder, name, id) });
  async function start(id: string) {
    await optionsOf(name, `${id}/log`); // It creates a log with small segments.
    const options = { accept: () => true, maxFormatVersion: version, nodeOptions: { threads: 0 } };
    return replicateOnPbft({ ...edgeCases(), ...own(id), ...options });
  }
  const members = await Promise.all(FOUR.map(start));
  await until(() => members.every(({ formatVersion }) => formatVersion === version));

  const client = await connectToPbft({ definition: edgeCases(), ...own('alice'), timeoutMs: 60_000 });
  const outcomes = await callEdgeCases(client.call, version === 5);
  outcomes.push(`query: ${await client.query.changeInstancesInQuery('in a query').then(() => 'ok', String)}`);
  const contents = await client.query.contents();
  await until(() => new Set(members.map(({ node }) => node.status().executed)).size === 1);

  // A member records the checksum of its state when it closes, and takes no checkpoint.
  await closeAll([client, ...members]);
  copySample(name, sample);
  await record(`${sample}/contents`, contents);
  await record(`${sample}/outcomes`, outcomes);
  removeSample(name);
}
