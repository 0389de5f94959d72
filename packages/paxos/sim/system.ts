/** Three nodes that decide one instance after the other. `npm run sim -- paxos` */
import type { System } from '@dsys/sim';
import { type Proposal, rowSystem } from './cluster.ts';
import type { RowTypes } from './row.ts';
import { forgetful, hasty, selfish } from './variants.ts';

export { RUN as options, SHOW as show } from './cluster.ts';

export const system: System<RowTypes, Proposal> = rowSystem({ name: 'paxos' });

export const variants: Record<string, System<RowTypes, Proposal>> = {
  forgetful: rowSystem({ name: 'paxos-forgetful', protocol: forgetful }),
  hasty: rowSystem({ name: 'paxos-hasty', protocol: hasty }),
  selfish: rowSystem({ name: 'paxos-selfish', protocol: selfish }),
};
