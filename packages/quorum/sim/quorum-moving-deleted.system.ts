/**
 * Keys are deleted repeatedly during membership changes. No value may reappear. `npm run sim -- quorum-moving-deleted`
 */
import type { System } from '@dsys/sim';
import type { ChangeTypes } from './changes.js';
import { type Op, storeSystem } from './cluster.js';

export { SHOW as show } from './cluster.js';
export { options } from './quorum-deleted.system.js';

export const system: System<ChangeTypes, Op> = storeSystem({
  name: 'quorum-moving-deleted',
  deletes: true,
  moves: true,
});
