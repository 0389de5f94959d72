/** Runs `service-process.ts` as the four members of a new cluster, and as its clients. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from '@dsys/bench-kit/served';
import { newCheckpointSlots } from '@dsys/pbft/service';
import { createCluster, MEMBERS } from '../test/service/directories.ts';
import { type Load, type Measurement, type ServedCluster, startProcesses } from './served-processes.ts';

export const LOAD: Load = { clients: 8, depth: 50 };
const DEFAULT_SLOTS = newCheckpointSlots(MEMBERS.length);
const PROGRAM = fileURLToPath(new URL('service-process.ts', import.meta.url));

/** Creates the directories, and returns the command of a member, or without an ID that of the clients. */
export async function prepareService(folder: string, records: number, checkpointSlots: number) {
  const clients = Array.from({ length: LOAD.clients }, (_, i) => `c${i}`);
  await writeFile(
    join(folder, 'cluster.json'),
    JSON.stringify({ ...(await createCluster(folder, clients)), checkpointSlots }),
  );
  return (...id: string[]): Command => [process.execPath, ...process.execArgv, PROGRAM, folder, `${records}`, ...id];
}

export async function startService(folder: string, records: number, slots = DEFAULT_SLOTS): Promise<ServedCluster> {
  const commandOf = await prepareService(folder, records, slots);
  return startProcesses({ replicas: MEMBERS.map((id) => commandOf(id)), clients: commandOf() });
}

export function overallRate(rounds: readonly Measurement[]): number {
  const seconds = rounds.reduce((sum, { requests, perSecond }) => sum + requests / perSecond, 0);
  return rounds.reduce((sum, { requests }) => sum + requests, 0) / seconds;
}
