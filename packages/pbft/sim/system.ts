/** Four replicas that crash. `npm run sim -- pbft` */
import type { System } from '@dsys/sim';
import type { PbftTypes } from '../src/index.ts';
import { pbftSystem } from './cluster.ts';
import type { Op } from './workload.ts';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.ts';
export { judge } from './workload.ts';

export const system: System<PbftTypes, Op> = pbftSystem({ name: 'pbft' });
