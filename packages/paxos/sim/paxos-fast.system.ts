/** Four nodes whose instances begin with a fast round. `npm run sim -- paxos-fast` */
import type { System } from '@dsys/sim';
import { type Proposal, rowSystem } from './cluster.ts';
import { fastCoverage } from './coverage.ts';
import type { RowTypes } from './row.ts';

export { RUN as options, SHOW as show } from './cluster.ts';

export const system: System<RowTypes, Proposal> = rowSystem({
  name: 'paxos-fast',
  of: { name: 'row', acceptors: ['n1', 'n2', 'n3', 'n4'], fast: true },
  more: [fastCoverage],
});
