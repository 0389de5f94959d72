/** Linearizable keys with deletes and tombstone collection. `npm run sim -- quorum-linearizable-deleted` */
import type { SimulateOptions, System } from '@dsys/sim';
import type { QuorumTypes } from '../src/index.ts';
import { RUN, SPACING } from './cluster.ts';
import { type RegisterOp, registerSystem } from './linearizable.ts';

export { judge } from './linearizable.ts';

export const system: System<QuorumTypes, RegisterOp> = registerSystem({
  name: 'quorum-linearizable-deleted',
  deletes: true,
});

/** Disks are never lost, because they hold the fences. */
export const options: Omit<SimulateOptions, 'seed' | 'record'> = {
  ...RUN,
  tolerated: { spacing: SPACING },
};
