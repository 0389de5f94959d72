/** Writes logs of the commands in `edgeCases`. No member has a snapshot of them, so each start replays them all. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectToPbft, replicateOnPbft } from './api.ts';
import { THREE, until } from './clusters-0.0.0-beta.ts';
import { addressesOf, type Protocol, REPLICATE } from './clusters-0.1.0.ts';
import { callEdgeCases, edgeCases } from './clusters-0.12.0.ts';
import { copySample, folder, optionsOf, record, removeSample } from './data-writer.ts';
import { NAMES } from './standard-clusters.ts';
import { stopAbruptly } from './stop-abruptly.ts';
import { closeAll, initPbft } from './writer-steps.ts';

/** Makes all calls at each of these levels in turn. n3 holds the level, and restarts to let it rise. */
export async function writeEdgeCases(protocol: Protocol, levels: readonly number[]): Promise<void> {
  const [name, sample] = [NAMES[protocol], `${protocol}-edge-cases-level-${levels.join('-to-')}`];
  const common = { members: addressesOf(name, THREE), timeoutMs: 60_000 };
  const start = async (id: string, maxFormatLevel?: number) =>
    REPLICATE[protocol]({ ...edgeCases(), ...(await optionsOf(name, id)), ...common, maxFormatLevel });
  const members = await Promise.all([start('n1'), start('n2'), start('n3', levels[0])]);
  const [n1] = members;

  const outcomes: string[] = [];
  for (const level of levels) {
    if (level !== levels[0]) {
      await stopAbruptly(members[2]);
      members[2] = await start('n3', level);
    }
    await until(() => members.every((member) => member.status().formatLevel.active === level));
    outcomes.push(...(await callEdgeCases(n1.call)));
  }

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

/** Makes all calls at each of these versions in turn. n4 holds the version, and restarts to let it rise. */
export async function writePbftEdgeCases(versions: readonly number[]): Promise<void> {
  const [name, sample] = [NAMES.pbft, `pbft-edge-cases-version-${versions.join('-to-')}`];
  const cluster = initPbft(name);
  const own = (id: string) => ({ cluster, dir: join(folder, name, id) });
  async function start(id: string, maxFormatVersion?: number) {
    await optionsOf(name, `${id}/log`); // It creates a log with small segments.
    const options = { accept: () => true, maxFormatVersion, nodeOptions: { threads: 0 } };
    return replicateOnPbft({ ...edgeCases(), ...own(id), ...options });
  }
  const members = await Promise.all([...THREE.map((id) => start(id)), start('n4', versions[0])]);
  const client = await connectToPbft({ definition: edgeCases(), ...own('alice'), timeoutMs: 60_000 });

  const outcomes: string[] = [];
  for (const version of versions) {
    if (version !== versions[0]) {
      await members[3]!.close();
      members[3] = await start('n4', version);
    }
    await until(() => members.every(({ formatVersion }) => formatVersion === version));
    outcomes.push(...(await callEdgeCases(client.call)));
    outcomes.push(`query: ${await client.query.changeInstancesInQuery('in a query').then(() => 'ok', String)}`);
  }

  const contents = await client.query.contents();
  await until(() => new Set(members.map(({ node }) => node.status().executed)).size === 1);

  // A member records the checksum of its state when it closes, and takes no checkpoint.
  await closeAll([client, ...members]);
  copySample(name, sample);
  await record(`${sample}/contents`, contents);
  await record(`${sample}/outcomes`, outcomes);
  removeSample(name);
}
