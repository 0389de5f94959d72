/** A store with siblings. No acknowledged write may be lost, and all replicas must converge. `npm run sim -- quorum` */
import type { System } from '@dsys/sim';
import type { ChangeTypes } from './changes.ts';
import { type Op, storeSystem } from './cluster.ts';

export { RUN as options, SHOW as show } from './cluster.ts';

export const system: System<ChangeTypes, Op> = storeSystem();

export const variants: Record<string, System<ChangeTypes, Op>> = {
  /** Under last-write-wins with clock skew, acknowledged writes are lost. */
  newest: storeSystem({ name: 'quorum-newest', prefixes: { '': 'newest' } }),
};
