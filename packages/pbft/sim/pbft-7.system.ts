/** Seven replicas, two of which lie together. `npm run sim -- pbft-7` */
import type { System } from '@dsys/sim';
import type { PbftWords } from '../src/index.js';
import { anyLie } from './byzantine.js';
import { pbftSystem } from './cluster.js';
import type { Op } from './workload.js';

export { COUNTS_FROM as countsFrom, RUN as options, SHOW as show } from './cluster.js';
export { judge } from './workload.js';

export const system: System<PbftWords, Op> = pbftSystem({ name: 'pbft-7', n: 7, liars: ['n1', 'n4'], tamper: anyLie });
