/** Four replicas, one of which is Byzantine. `npm run sim -- pbft-liar` */
import type { System } from '@dsys/sim';
import type { PbftTypes } from '../src/index.js';
import { anyAttack, onlyEquivocation } from './byzantine.js';
import { pbftSystem } from './cluster.js';
import type { Op } from './workload.js';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.js';
export { judge } from './workload.js';

export const system: System<PbftTypes, Op> = pbftSystem({ name: 'pbft-liar', liars: ['n1'], tamper: anyAttack });

/** One more Byzantine replica than the cluster tolerates. Safety is expected to fail. */
export const variants: Record<string, System<PbftTypes, Op>> = {
  'two-liars': pbftSystem({ name: 'pbft-two-liars', liars: ['n1', 'n4'], tamper: onlyEquivocation }),
};
