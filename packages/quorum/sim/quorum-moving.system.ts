/** Nodes join, leave and are replaced under writes and faults. `npm run sim -- quorum-moving` */
import type { SimulateOptions, System } from '@dsys/sim';
import type { ChangeTypes } from './changes.js';
import { type Op, RUN, storeSystem } from './cluster.js';

export { SHOW as show } from './cluster.js';

export const system: System<ChangeTypes, Op> = storeSystem({ name: 'quorum-moving', moves: true });

export const options: Omit<SimulateOptions, 'seed' | 'record'> = RUN;
