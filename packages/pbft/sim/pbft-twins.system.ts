/** Four replicas, one of which runs twice. `npm run sim -- pbft-twins` */
import type { System } from '@dsys/sim';
import type { PbftTypes } from '../src/index.js';
import { pbftSystem } from './cluster.js';
import { SECOND, withTwins } from './twins.js';
import type { Op } from './workload.js';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.js';
export { judge } from './workload.js';

const plain = pbftSystem({ name: 'pbft-twins', liars: ['n1'], protocol: withTwins });

export const system: System<PbftTypes, Op> = {
  ...plain,
  nodes: [...plain.nodes, SECOND],
  guard: (id) => plain.guard!(id === SECOND ? 'n1' : id),
};
