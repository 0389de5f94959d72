import { releaseMonitor } from '@dsys/scenario-kit/systems';
import type { CasPaxosCore, CasTypes, MultiPaxosCore, MultiPaxosTypes } from '../src/index.ts';

/** Coverage of upgrades and rollbacks in Multi-Paxos and CASPaxos. */
export const versions = releaseMonitor<MultiPaxosTypes | CasTypes>({
  core: ({ state }: MultiPaxosCore | CasPaxosCore) => state.highestVersion,
  message: ({ version }) => version,
  writes: (records) => records.map(({ version }) => version),
});
