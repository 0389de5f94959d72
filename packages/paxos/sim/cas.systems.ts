/** CASPaxos scenarios: `npm run sim -- cas`, `cas-five`, `cas-members`, `cas-upgrades`. */
import { randomRelease, systemTable } from '@dsys/scenario-kit/systems';
import { mockCasUpgrade, needsNewer } from '../src/upgrade-testing.ts';
import { CAS_MEMBERS_GROUP, CAS_RUN, CAS_SHOW, casMembersSystem, casSystem } from './cas-cluster.ts';
import { casMembersJudge } from './cas-members.ts';
import { casJudge } from './cas-work.ts';
import { versions } from './versions.ts';

/** Clients also contact non-members, so reaching enough acknowledged requests takes longer. */
const MEMBERS_RUN = { ...CAS_RUN, maxUs: 20_000_000 };

const RELEASES = mockCasUpgrade(CAS_MEMBERS_GROUP);
const DEFAULTS = { options: CAS_RUN, judge: casJudge, show: CAS_SHOW };

export const systems = systemTable(DEFAULTS, {
  cas: { system: casSystem() },
  /** Five nodes, of which two may be down. */
  'cas-five': { system: casSystem({ nodes: ['n1', 'n2', 'n3', 'n4', 'n5'] }) },
  /** A pool of five nodes with three initial members. Clients change the membership. */
  'cas-members': {
    options: MEMBERS_RUN,
    judge: casMembersJudge,
    system: casMembersSystem(),
  },
  /** Upgrades and rollbacks during membership changes. */
  'cas-upgrades': {
    options: MEMBERS_RUN,
    judge: casMembersJudge,
    system: {
      ...casMembersSystem({ protocol: () => RELEASES.newer, more: [versions] }),
      software: randomRelease(RELEASES, needsNewer),
    },
  },
});
