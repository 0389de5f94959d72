/** Four replicas that crash. `npm run sim -- pbft` */
import type { System } from '@dsys/sim';
import type { PbftTypes } from '../src/index.js';
import { pbftSystem } from './cluster.js';
import type { Op } from './workload.js';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.js';
export { judge } from './workload.js';

export const system: System<PbftTypes, Op> = pbftSystem({ name: 'pbft' });
