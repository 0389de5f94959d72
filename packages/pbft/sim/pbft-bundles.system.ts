/** Four replicas, one of them Byzantine, and clients that send bundles. `npm run sim -- pbft-bundles` */
import type { System } from '@dsys/sim';
import { checkCluster, type PbftTypes } from '../src/index.ts';
import type { BundleApplied } from '../src/ordering/callers.ts';
import { anyAttack } from './byzantine.ts';
import { clusterOf, pbftSystem } from './cluster.ts';
import { stepMonitor } from './request-monitors.ts';
import { operationOf } from './store.ts';
import { askedAs, bundledAs } from './symbolic.ts';
import type { Op } from './workload.ts';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.ts';
export { judge } from './workload.ts';

const cluster = checkCluster(clusterOf(4));

const EXECUTED = 'all requests of a bundle are executed';
const SPLIT = 'a slot holds part of a bundle';

const coverage = stepMonitor(
  cluster.ids.slice(1),
  { name: 'bundles', only: ['answer', 'receive'], sometimes: [EXECUTED, SPLIT] },
  ({ input, outputs }, _, report) => {
    if (outputs.some((each) => each.type === 'answer' && 'results' in each.answer)) report.sometimes(EXECUTED);
    if (input?.type !== 'receive' || input.message.type !== 'prePrepare') return;
    const { batch } = input.message;
    if (batch.some(({ bundle }) => bundle && batch.filter((each) => each.bundle === bundle).length < bundle.length))
      report.sometimes(SPLIT);
  },
);

const plain = pbftSystem({ name: 'pbft-bundles', liars: ['n1'], tamper: anyAttack, monitors: [coverage] });

/** One operation in three has its own signature, so that batches mix both forms. */
const isAlone = ({ client, timestamp }: Op): boolean => (client + timestamp) % 3 === 0;

/**
 * Surrounds an operation with two reads, whose identities the state machine tracks too. The last read of a bundle is
 * the first of the client's next one, so it is ordered twice and must be executed once.
 */
function requestsOf(op: Op) {
  const read = (timestamp: number) => ({
    timestamp,
    operation: operationOf({ f: 'read', key: 0, client: 1_000 + op.client, timestamp }),
  });
  const timestamp = 2 * op.timestamp;
  return [read(timestamp - 1), { timestamp, operation: operationOf(op) }, read(timestamp + 1)];
}

export const system: System<PbftTypes, Op> = {
  ...plain,
  workload: {
    ...plain.workload,
    input(op, ref) {
      const [client, requests] = [`c${op.client}`, requestsOf(op)];
      const bytes = isAlone(op) ? askedAs(cluster, { client, ...requests[1]! }) : bundledAs(cluster, client, requests);
      return { type: 'propose', commands: [{ ref, bytes }] };
    },
    outcome(op, answer) {
      const { results } = answer as Partial<BundleApplied>;
      return plain.workload.outcome(op, results ? { ...(answer as BundleApplied), result: results[1]! } : answer);
    },
  },
};
