/** Nodes join, leave and are replaced under writes and faults. `npm run sim -- quorum-moving` */
import type { SimulateOptions, System } from '@dsys/sim';
import type { ChangeTypes } from './changes.ts';
import { type Op, RUN, storeSystem } from './cluster.ts';

export { SHOW as show } from './cluster.ts';

export const system: System<ChangeTypes, Op> = storeSystem({ name: 'quorum-moving', moves: true });

export const options: Omit<SimulateOptions, 'seed' | 'record'> = RUN;
