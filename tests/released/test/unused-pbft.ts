/** Creates new PBFT clusters from the frozen output of `dsys pbft init`. */
import { join } from 'node:path';
import type { ClusterFile } from '@dsys/pbft/service';
import { extractCluster, frozenFile } from './archive.ts';
import { FOUR } from './clusters-0.0.0-beta.ts';
import { createLog } from './rolling-upgrade.ts';

/** Writes the directories of the members n1 to n4, and of the clients alice and bob. */
export async function prepareUnused(folder: string): Promise<void> {
  await extractCluster('0.5.0', 'pbft-unused', folder);
  for (const id of FOUR) await createLog('released', join(folder, id, 'log'));
}

/** Returns the cluster file of those directories, with other addresses. */
export function unusedClusterFile(addresses: Readonly<Record<string, string>>, checkpointSlots: number): ClusterFile {
  const file = JSON.parse(`${frozenFile('0.5.0', 'pbft-unused/cluster.json')}`) as ClusterFile;
  const replicas = file.replicas.map((replica) => ({ ...replica, address: addresses[replica.id]! }));
  return { ...file, replicas, checkpointSlots };
}
