/** Linearizable keys with deletes and tombstone collection. `npm run sim -- quorum-linearizable-deleted` */
import type { SimulateOptions, System } from '@dsys/sim';
import type { QuorumTypes } from '../src/index.js';
import { RUN, SPACING } from './cluster.js';
import { type RegisterOp, registerSystem } from './linearizable.js';

export { judge } from './linearizable.js';

export const system: System<QuorumTypes, RegisterOp> = registerSystem({
  name: 'quorum-linearizable-deleted',
  deletes: true,
});

/** Disks are never lost, because they hold the fences. */
export const options: Omit<SimulateOptions, 'seed' | 'record'> = {
  ...RUN,
  tolerated: { spacing: SPACING },
};
