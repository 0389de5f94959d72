/** Starts and restores the frozen clusters of `@dsys/pbft/service`. */

import { buffer } from 'node:stream/consumers';
import { openBackup, restoreReplica } from '@dsys/pbft/driver';
import * as pbft from '@dsys/pbft/service';
import { openLog } from '@dsys/wal/file';
import { extractCluster, frozenFile } from './archive.ts';
import { FOUR, NO_TIMEOUT_MS } from './clusters-0.0.0-beta.ts';
import { PBFT_MEMBER, PBFT_VISITS } from './clusters-0.5.0.ts';
import type { ReleasedData } from './released-data.ts';

export function pbftClusterIn({ backup, closedLater, dirOf, optionsOf, recorded }: ReleasedData) {
  type Cluster = string | pbft.ClusterFile;
  const own = (name: string, cluster: Cluster = dirOf('cluster.json')) => {
    const { dir, log } = optionsOf('pbft', name, []);
    return { cluster, dir, log };
  };
  const startAll = (cluster?: Cluster, ids = FOUR) =>
    Promise.all(ids.map((id) => pbft.replicate({ ...PBFT_MEMBER, ...own(id, cluster) }).then(closedLater)));
  const connect = (name: string, cluster?: Cluster) =>
    pbft.connect({ definition: PBFT_VISITS, ...own(name, cluster), timeoutMs: NO_TIMEOUT_MS }).then(closedLater);

  /** Restores the backup of this sample into directories whose keys are unused, and returns their cluster file. */
  async function restore(sample: string): Promise<pbft.ClusterFile> {
    const source = pbft.checkClusterFile(await recorded(`${sample}/cluster`)).cluster;
    const { checkpoint, bytes } = await openBackup(backup('pbft.backup'), source);
    await buffer(bytes);
    await extractCluster('0.5.0', 'pbft-unused', dirOf('.'));
    const file = {
      ...(JSON.parse(`${frozenFile('0.5.0', 'pbft-unused/cluster.json')}`) as pbft.ClusterFile),
      name: 'restored',
      restoredFrom: checkpoint,
      checkpointSlots: source.checkpointSlots,
    };
    for (const id of FOUR) {
      const storage = await openLog(dirOf(`${id}/log`));
      await restoreReplica(storage, backup('pbft.backup'), { cluster: pbft.checkClusterFile(file).cluster, id });
      await storage.close();
    }
    return file;
  }

  return { connect, own, restore, startAll };
}
