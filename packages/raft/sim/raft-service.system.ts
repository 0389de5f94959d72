/** Simulates the life cycle of `replicate()` on Raft. */
import { keyValue, linearizable } from '@dsys/check';
import { lifeCycleSystem, replicatedService, withAppendOrder } from '@dsys/scenario-kit/life-cycle';
import { RaftNode, restoreCluster } from '../src/driver/index.ts';
import { openBackup, recoverFromSurvivor } from '../src/index.ts';

const application = replicatedService(RaftNode, async (storage, backup, { cluster, member }) => {
  const { records, bytes } = await openBackup(backup);
  await restoreCluster(storage, recoverFromSurvivor(records, { to: { cluster }, member }), bytes);
});

export const { system, options, judge, minimumActivity } = lifeCycleSystem('raft-service', application, {
  judge: (history) => linearizable(withAppendOrder(history), keyValue),
});
