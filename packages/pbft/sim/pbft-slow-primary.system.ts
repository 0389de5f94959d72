/** Four replicas, one of which delays and replays requests. `npm run sim -- pbft-slow-primary` */
import type { System } from '@dsys/sim';
import { type PbftTypes, pbft } from '../src/index.ts';
import { pbftSystem } from './cluster.ts';
import { withLayer } from './layer.ts';
import { noQueuedReplays, stepMonitor } from './request-monitors.ts';
import { SlowPrimary } from './slow-primary.ts';
import type { Op } from './workload.ts';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.ts';
export { judge } from './workload.ts';

const SLOW = 'n1';
const HONEST = ['n2', 'n3', 'n4'];

const REPLACED = 'a primary that executes requests slowly is replaced';
const DOUBLED = 'a timeout is doubled for overload';

const coverage = stepMonitor(
  HONEST,
  { name: 'coverage of a slow primary', only: ['event'], sometimes: [REPLACED, DOUBLED] },
  ({ outputs }, { view, executedAt, overloadDoublings, cluster }, report) => {
    if (!outputs.some((each) => each.type === 'event' && each.event.type === 'viewChange')) return;
    if (cluster.ids[(view - 1) % cluster.ids.length] === SLOW && executedAt !== null) report.sometimes(REPLACED);
    if (overloadDoublings > 0) report.sometimes(DOUBLED);
  },
);

export const system: System<PbftTypes, Op> = pbftSystem({
  name: 'pbft-slow-primary',
  liars: [SLOW],
  protocol: (of) => withLayer(pbft(of), ({ id }) => (id === SLOW ? new SlowPrimary() : null)),
  monitors: [noQueuedReplays(HONEST), coverage],
});
