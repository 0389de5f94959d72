/** Simulates the life cycle of `replicate()` on Multi-Paxos. */
import { keyValue, linearizable } from '@dsys/check';
import { lifeCycleSystem, replicatedService, withAppendOrder } from '@dsys/scenario-kit/life-cycle';
import { MultiPaxosNode, restoreLog } from '../src/driver/index.ts';
import { openLogBackup } from '../src/index.ts';

const application = replicatedService(MultiPaxosNode, async (storage, backup, target) =>
  restoreLog(storage, target, await openLogBackup(backup)),
);

export const { system, options, judge, minimumActivity } = lifeCycleSystem('paxos-service', application, {
  judge: (history) => linearizable(withAppendOrder(history), keyValue),
});
