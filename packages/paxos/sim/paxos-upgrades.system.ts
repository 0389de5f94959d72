/** Three nodes that upgrade to a mock next release and roll back in any order. `npm run sim -- paxos-upgrades` */
import { randomRelease, releaseMonitor } from '@dsys/scenario-kit/systems';
import type { System } from '@dsys/sim';
import type { PaxosInstance } from '../src/index.ts';
import { mockUpgrade, needsNewer } from '../src/upgrade-testing.ts';
import { type Proposal, rowSystem } from './cluster.ts';
import { type Row, type RowTypes, recordsIn, rowOf } from './row.ts';

export { RUN as options, SHOW as show } from './cluster.ts';

const OF: PaxosInstance = { name: 'row', acceptors: ['n1', 'n2', 'n3'] };
const { older, newer } = mockUpgrade(OF);

const versions = releaseMonitor<RowTypes>({
  core: ({ cores }: Row) => cores.values().next().value?.state.highestVersion,
  message: ({ it }) => it.version,
});

export const system: System<RowTypes, Proposal> = {
  ...rowSystem({ name: 'paxos-upgrades', of: OF, protocol: () => newer, more: [versions] }),
  software: randomRelease({ older: rowOf(older), newer: rowOf(newer) }, (records) => needsNewer(recordsIn(records))),
};
