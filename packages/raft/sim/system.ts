/** Three nodes. `npm run sim -- raft` */
import type { System } from '@dsys/sim';
import type { RaftTypes } from '../src/index.ts';
import { raftSystem } from './cluster.ts';
import { forgetful, hasty } from './variants.ts';
import type { Op } from './workload.ts';

export { RUN as options, SHOW as show } from './cluster.ts';
export { judge } from './workload.ts';

export const system: System<RaftTypes, Op> = raftSystem();

export const variants: Record<string, System<RaftTypes, Op>> = {
  forgetful: raftSystem({ name: 'raft-forgetful', protocol: forgetful }),
  hasty: raftSystem({ name: 'raft-hasty', protocol: hasty, options: { snapshotAfterBytes: null } }),
};
