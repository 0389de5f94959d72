import { openBackup, recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import { type Disk, refuseSameName, writeNodeDisk } from '../log/new-folder.ts';
import { type Restored, type RestoreTarget, upTo } from '../log/restore.ts';

/** Writes the folder of a new cluster's first node from a backup. */
export async function restore(
  chunks: AsyncIterable<Uint8Array>,
  folder: string,
  { cluster, member }: RestoreTarget,
  disk: Disk,
): Promise<Restored> {
  const backup = await openBackup(chunks);
  refuseSameName(backup.from.cluster, cluster);
  const survived = recoverFromSurvivor(backup.records, { to: { cluster }, member });
  await writeNodeDisk(folder, (storage) => restoreCluster(storage, survived, backup.bytes), disk);
  const { from, snapshot } = backup;
  return { from, voters: snapshot.configuration.voters, ...upTo('entry', snapshot) };
}
