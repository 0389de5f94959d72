/** CASPaxos scenarios: `npm run sim -- cas`, `cas-five`, `cas-members`, `cas-upgrades`. */
import type { SystemModule } from '@dsys/sim';
import { CAS_MEMBERS_GROUP, CAS_RUN, CAS_SHOW, casMembersSystem, casSystem } from './cas-cluster.js';
import { casMembersJudge } from './cas-members.js';
import { casVersions, ofTwoCasReleases } from './cas-versions.js';
import { casJudge } from './cas-work.js';

const run = { options: CAS_RUN, judge: casJudge, show: CAS_SHOW } as unknown as Omit<SystemModule, 'system'>;

/** Clients also contact non-members, so reaching enough acknowledged requests takes longer. */
const MEMBERS_RUN = { ...CAS_RUN, maxUs: 20_000_000 };

export const systems: Readonly<Record<string, SystemModule>> = {
  cas: { ...run, system: casSystem() as SystemModule['system'] },
  /** Five nodes, of which two may be down. */
  'cas-five': {
    ...run,
    system: casSystem({ name: 'cas-five', nodes: ['n1', 'n2', 'n3', 'n4', 'n5'] }) as SystemModule['system'],
  },
  /** A pool of five nodes with three initial members. Clients change the membership. */
  'cas-members': {
    ...run,
    options: MEMBERS_RUN,
    judge: casMembersJudge,
    system: casMembersSystem() as unknown as SystemModule['system'],
  } as SystemModule,
  /** Upgrades and rollbacks during membership changes. */
  'cas-upgrades': {
    ...run,
    options: MEMBERS_RUN,
    judge: casMembersJudge,
    system: ofTwoCasReleases(CAS_MEMBERS_GROUP, (protocol) =>
      casMembersSystem({ name: 'cas-upgrades', protocol, more: [casVersions] }),
    ) as unknown as SystemModule['system'],
  } as SystemModule,
};
