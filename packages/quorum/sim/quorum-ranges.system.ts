/** Prefixes with two, three and five replicas, under deletes and membership changes. `npm run sim -- quorum-ranges` */
import type { System } from '@dsys/sim';
import type { ChangeTypes } from './changes.ts';
import { type Op, storeSystem } from './cluster.ts';

export { SHOW as show } from './cluster.ts';
export { options } from './quorum-deleted.system.ts';

export const system: System<ChangeTypes, Op> = storeSystem({
  name: 'quorum-ranges',
  prefixes: { 1: { n: 2 }, 2: { n: 5 } },
  deletes: true,
  moves: true,
});
