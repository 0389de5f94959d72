/** Keys are deleted repeatedly. No value may reappear, and no write may be lost. `npm run sim -- quorum-deleted` */
import type { SimulateOptions, System } from '@dsys/sim';
import type { ChangeTypes } from './changes.ts';
import { type Op, RUN, SPACING, storeSystem } from './cluster.ts';

export { SHOW as show } from './cluster.ts';

export const system: System<ChangeTypes, Op> = storeSystem({ name: 'quorum-deleted', deletes: true });

/**
 * Disks are never lost, because they hold the fences. Frames are never duplicated, because a duplicate write would
 * restore a deleted value as a new one.
 */
export const options: Omit<SimulateOptions, 'seed' | 'record'> = {
  ...RUN,
  tolerated: { spacing: SPACING, mixes: [{ repeatOneIn: 0 }] },
};
