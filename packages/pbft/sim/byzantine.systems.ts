/** Clusters with Byzantine replicas. `npm run sim -- NAME` runs one of them. */
import { systemTable } from '@dsys/scenario-kit/systems';
import { anyAttack, onlyEquivocation } from './byzantine.ts';
import { MINIMUM_ACTIVITY, pbftSystem, RUN, SHOW } from './cluster.ts';
import { SECOND, withTwins } from './twins.ts';
import { judge } from './workload.ts';

/** One more Byzantine replica than the cluster tolerates. Safety is expected to fail. */
export const twoLiars = pbftSystem({ name: 'pbft-two-liars', liars: ['n1', 'n4'], tamper: onlyEquivocation });

const twins = pbftSystem({ liars: ['n1'], protocol: withTwins });
const DEFAULTS = { options: RUN, judge, minimumActivity: MINIMUM_ACTIVITY, show: SHOW };

export const systems = systemTable(DEFAULTS, {
  /** Four replicas, one of which is Byzantine. */
  'pbft-liar': { system: pbftSystem({ liars: ['n1'], tamper: anyAttack }), variants: { 'two-liars': twoLiars } },
  /** Seven replicas, two of which are Byzantine and collude. */
  'pbft-7': { system: pbftSystem({ n: 7, liars: ['n1', 'n4'], tamper: anyAttack }) },
  /** Four replicas, one of which runs twice. */
  'pbft-twins': {
    system: { ...twins, nodes: [...twins.nodes, SECOND], guard: (id) => twins.guard!(id === SECOND ? 'n1' : id) },
  },
});
