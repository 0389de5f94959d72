/** Four replicas, one of which lies. `npm run sim -- pbft-liar` */
import type { System } from '@dsys/sim';
import type { PbftWords } from '../src/index.js';
import { anyLie, onlyStories } from './byzantine.js';
import { pbftSystem } from './cluster.js';
import type { Op } from './workload.js';

export { COUNTS_FROM as countsFrom, RUN as options, SHOW as show } from './cluster.js';
export { judge } from './workload.js';

export const system: System<PbftWords, Op> = pbftSystem({ name: 'pbft-liar', liars: ['n1'], tamper: anyLie });

/** One liar more than four replicas stand. */
export const variants: Record<string, System<PbftWords, Op>> = {
  'two-liars': pbftSystem({ name: 'pbft-two-liars', liars: ['n1', 'n4'], tamper: onlyStories }),
};
