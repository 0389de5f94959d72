/** Clients that share a key and restart with wrong clocks. `npm run sim -- pbft-client-restarts` */
import { below } from '@dsys/core';
import type { System } from '@dsys/sim';
import { PROBE_TIMESTAMP } from '../src/clients/probe.ts';
import { checkCluster, type PbftEntry, type PbftTypes, pbft } from '../src/index.ts';
import { decodeOutcome } from '../src/reply-cache/results.ts';
import { ClientProcess, LATEST_START, SHARED } from './client-process.ts';
import { clusterOf, pbftSystem } from './cluster.ts';
import { withLayer } from './layer.ts';
import { stepMonitor } from './request-monitors.ts';
import { FILLER, operationOf } from './store.ts';
import { askedAs } from './symbolic.ts';
import { draw, type Op } from './workload.ts';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.ts';
export { judge } from './workload.ts';

const cluster = checkCluster(clusterOf(4));

const SET_BACK = 'a client starts with its clock behind its key’s last timestamp';
const REUSED = 'two processes use the same timestamp';
const EVICTED = 'a request is too old for the reply cache';

const coverage = stepMonitor(
  cluster.ids,
  { name: 'coverage of client restarts', only: ['applied'], sometimes: [SET_BACK, REUSED, EVICTED] },
  ({ input }, _, report) => {
    if (input?.type !== 'applied') return;
    for (const [i, { timestamp, bytes }] of ((input.entries ?? []) as readonly PbftEntry[]).entries()) {
      const outcome = decodeOutcome(input.results![i]!);
      if (outcome.outcome === 'reused') report.sometimes(REUSED);
      if (outcome.outcome !== 'passed-over' || bytes.length === FILLER.length) continue;
      if (timestamp !== PROBE_TIMESTAMP) report.sometimes(EVICTED);
      else if (outcome.last > LATEST_START) report.sometimes(SET_BACK);
    }
  },
);

const plain = pbftSystem({
  name: 'pbft-client-restarts',
  protocol: (of) => withLayer(pbft(of), () => new ClientProcess()),
  monitors: [coverage],
});

/** An operation with the seed for its process's random choices. */
type SeededOp = Op & { readonly seed?: number };

export const system: System<PbftTypes, Op> = {
  ...plain,
  workload: {
    ...plain.workload!,
    next: (random, client, count): SeededOp => ({ ...draw(random, client, count + 1), seed: below(random, 2 ** 30) }),
    input(op: SeededOp, ref) {
      const bytes = askedAs(cluster, { client: SHARED, timestamp: op.seed!, operation: operationOf(op) });
      return { type: 'propose', commands: [{ ref, bytes }] };
    },
  },
};
