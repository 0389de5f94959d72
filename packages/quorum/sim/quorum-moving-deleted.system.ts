/**
 * Keys are deleted repeatedly during membership changes. No value may reappear. `npm run sim -- quorum-moving-deleted`
 */
import type { System } from '@dsys/sim';
import type { ChangeTypes } from './changes.ts';
import { type Op, storeSystem } from './cluster.ts';

export { SHOW as show } from './cluster.ts';
export { options } from './quorum-deleted.system.ts';

export const system: System<ChangeTypes, Op> = storeSystem({
  name: 'quorum-moving-deleted',
  deletes: true,
  moves: true,
});
