/** Linearizable keys on three nodes. `npm run sim -- quorum-linearizable` */
import type { System } from '@dsys/sim';
import type { QuorumTypes } from '../src/index.ts';
import { hurried, type RegisterOp, registerSystem } from './linearizable.ts';

export { RUN as options } from './cluster.ts';
export { judge } from './linearizable.ts';

export const system: System<QuorumTypes, RegisterOp> = registerSystem();

export const variants: Record<string, System<QuorumTypes, RegisterOp>> = {
  hurried: registerSystem({ name: 'quorum-linearizable-hurried', change: hurried }),
};
