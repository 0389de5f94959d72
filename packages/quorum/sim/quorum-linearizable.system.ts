/** Linearizable keys on three nodes. `npm run sim -- quorum-linearizable` */
import type { System } from '@dsys/sim';
import type { QuorumTypes } from '../src/index.js';
import { hurried, type RegisterOp, registerSystem } from './linearizable.js';

export { RUN as options } from './cluster.js';
export { judge } from './linearizable.js';

export const system: System<QuorumTypes, RegisterOp> = registerSystem();

export const variants: Record<string, System<QuorumTypes, RegisterOp>> = {
  hurried: registerSystem({ name: 'quorum-linearizable-hurried', change: hurried }),
};
