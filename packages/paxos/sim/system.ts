/** Three nodes that decide one instance after the other. `npm run sim -- paxos` */
import type { System } from '@dsys/sim';
import { type Proposal, rowSystem } from './cluster.js';
import type { RowTypes } from './row.js';
import { forgetful, hasty, selfish } from './variants.js';

export { RUN as options, SHOW as show } from './cluster.js';

export const system: System<RowTypes, Proposal> = rowSystem({ name: 'paxos' });

export const variants: Record<string, System<RowTypes, Proposal>> = {
  forgetful: rowSystem({ name: 'paxos-forgetful', protocol: forgetful }),
  hasty: rowSystem({ name: 'paxos-hasty', protocol: hasty }),
  selfish: rowSystem({ name: 'paxos-selfish', protocol: selfish }),
};
