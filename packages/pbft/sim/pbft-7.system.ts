/** Seven replicas, two of which are Byzantine and collude. `npm run sim -- pbft-7` */
import type { System } from '@dsys/sim';
import type { PbftTypes } from '../src/index.js';
import { anyAttack } from './byzantine.js';
import { pbftSystem } from './cluster.js';
import type { Op } from './workload.js';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.js';
export { judge } from './workload.js';

export const system: System<PbftTypes, Op> = pbftSystem({
  name: 'pbft-7',
  n: 7,
  liars: ['n1', 'n4'],
  tamper: anyAttack,
});
