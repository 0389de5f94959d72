/** A store with siblings: no acknowledged write is lost, and all replicas agree in the end. `npm run sim -- quorum` */
import type { System } from '@dsys/sim';
import type { ChangeWords } from './changes.js';
import { type Op, storeSystem } from './cluster.js';

export { RUN as options, SHOW as show } from './cluster.js';

export const system: System<ChangeWords, Op> = storeSystem();

export const variants: Record<string, System<ChangeWords, Op>> = {
  /** Where the newest write stays and clocks differ, acknowledged writes are lost. */
  newest: storeSystem({ name: 'quorum-newest', prefixes: { '': 'newest' } }),
};
