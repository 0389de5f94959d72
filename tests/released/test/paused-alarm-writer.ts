/** Writes a cluster whose alarm is due but paused, and its backup. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { THREE } from './clusters-0.0.0-beta.ts';
import { addressesOf, type Protocol, REPLICATE } from './clusters-0.1.0.ts';
import { HOLDS } from './clusters-0.12.0.ts';
import { folder, optionsOf, removeSample } from './data-writer.ts';
import { NAMES } from './standard-clusters.ts';
import { closeAll, copyLogAndSnapshot } from './writer-steps.ts';

export async function writePausedAlarm(protocol: Protocol): Promise<void> {
  const [name, sample] = [NAMES[protocol], `${protocol}-paused-alarm`];
  const common = { members: addressesOf(name, THREE), timeoutMs: 60_000 };
  const start = async (id: string) => REPLICATE[protocol]({ ...HOLDS, ...(await optionsOf(name, id)), ...common });
  const members = await Promise.all(THREE.map(start));
  const n1 = members[0]!;

  await n1.pauseAlarm();
  await n1.call.hold('A1');
  for (const member of members) await member.query.seats();
  await copyLogAndSnapshot(members, name, sample);

  const backup = await n1.node.backup();
  await writeFile(join(folder, `${sample}.backup`), backup.bytes);
  await closeAll(members);
  removeSample(name);
}
