/**
 * Multi-Paxos scenarios: `npm run sim -- multi-paxos`, with the suffixes `-flexible`, `-members`, `-wiped`, `-damage`,
 * `-durable`, `-leases`, `-suspended` and `-upgrades`.
 */
import type { SystemModule } from '@dsys/sim';
import { GROUP, logSystem, membersSystem, RUN, SHOW } from './multi-cluster.js';
import { damageIsKept } from './multi-damage.js';
import { leaseCoverage } from './multi-leases.js';
import { judgeMembers, membersWorkload, newDisks } from './multi-members.js';
import { judge } from './multi-store.js';
import { ofTwoReleases, versions } from './multi-versions.js';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];
const of = (needed: number) => ({ kind: 'counted', members: FIVE, needed }) as const;
const run = { options: RUN, judge, show: SHOW } as unknown as Omit<SystemModule, 'system'>;

const ms = (min: number, max: number) => [min * 1_000, max * 1_000];

/** In two thirds of the seeds, a disk is corrupted frequently and its node restarts immediately. */
const damage = {
  ...RUN,
  tailUs: 8_000_000,
  tolerated: {
    ...RUN.tolerated,
    rot: 1,
    mixes: [
      {},
      {
        rot: { nodes: 1, everyUs: ms(100, 1_000), forUs: ms(1, 50) },
        crash: { everyUs: ms(100, 600), forUs: ms(1, 50) },
      },
      {
        rot: { nodes: 1, everyUs: ms(300, 3_000), forUs: ms(1, 50) },
        partition: { everyUs: ms(400, 2_000), forUs: ms(100, 400) },
      },
    ],
  },
};

/** Links stall for longer than a suspend lasts, so a resumed leader does not immediately learn of its successor. */
const suspended = {
  ...RUN,
  thinkUs: 20_000,
  stay: false,
  tolerated: {
    ...RUN.tolerated,
    clocks: false,
    mixes: [
      {
        latencyUs: ms(0.2, 3),
        flushUs: ms(0.2, 2),
        applyUs: ms(0.01, 0.1),
        slowOneIn: 0,
        bandwidth: null,
        crash: null,
        crashAfterFlush: null,
        pause: null,
        hungDisk: null,
        partition: null,
        stalledLink: { ofNode: true, everyUs: ms(800, 1_500), forUs: ms(1_000, 2_000) },
        suspension: { everyUs: ms(200, 600), forUs: ms(400, 1_000) },
      },
    ],
  },
};

export const systems: Readonly<Record<string, SystemModule>> = {
  /** Three nodes with majorities. */
  'multi-paxos': { ...run, system: logSystem() as SystemModule['system'] },
  /** Five nodes, of which two choose and four elect, with state machines on disk. */
  'multi-paxos-flexible': {
    ...run,
    system: logSystem({
      name: 'multi-paxos-flexible',
      nodes: FIVE,
      quorums: { phase1: of(4), phase2: of(2) },
      isMachineDurable: true,
    }) as SystemModule['system'],
  },
  /** A pool of five nodes with three initial members. Clients change the membership. */
  'multi-paxos-members': { ...run, judge: judgeMembers, system: membersSystem() as SystemModule['system'] },
  /**
   * As above, and nodes lose their disks one at a time. A configuration with two voters cannot tolerate a lost disk.
   */
  'multi-paxos-wiped': {
    ...run,
    judge: judgeMembers,
    options: {
      ...RUN,
      tolerated: {
        ...RUN.tolerated,
        wipe: 1,
        mixes: [{ wipe: { nodes: 1, everyUs: [300_000, 4_000_000], forUs: [1_000, 100_000] } }],
      },
    } as unknown as SystemModule['options'],
    system: membersSystem({
      name: 'multi-paxos-wiped',
      workload: membersWorkload({ changes: 15, leastVoters: 3 }),
      more: [newDisks],
    }) as SystemModule['system'],
  },
  /** Three nodes, one of which suffers repeated log corruption. */
  'multi-paxos-damage': {
    ...run,
    options: damage as unknown as SystemModule['options'],
    system: logSystem({
      name: 'multi-paxos-damage',
      options: { reconfigurationDelaySlots: 5 },
      more: [damageIsKept],
    }) as SystemModule['system'],
  },
  /** As above, with durable state machines, which can be ahead of the remaining log. */
  'multi-paxos-durable': {
    ...run,
    options: damage as unknown as SystemModule['options'],
    system: logSystem({
      name: 'multi-paxos-durable',
      options: { reconfigurationDelaySlots: 5 },
      isMachineDurable: true,
      more: [damageIsKept],
    }) as SystemModule['system'],
  },
  /** Lease reads during reconfigurations, with clock drift within the bound. */
  'multi-paxos-leases': {
    ...run,
    judge: judgeMembers,
    // The worst case is one clock 10% slow and another 10% fast: 1 − 0.2 is less than 0.9 / 1.1.
    options: { ...RUN, tolerated: { ...RUN.tolerated, clocks: false, driftPpm: 100_000 } },
    system: membersSystem({
      name: 'multi-paxos-leases',
      options: { leaseReads: { maxDriftPpm: 200_000 } },
      more: [leaseCoverage],
    }) as SystemModule['system'],
  },
  /** Lease reads with system suspends: a leader's clock stops while the other nodes elect a successor. */
  'multi-paxos-suspended': {
    ...run,
    options: suspended as unknown as SystemModule['options'],
    system: logSystem({
      name: 'multi-paxos-suspended',
      options: { leaseReads: { maxDriftPpm: 0 } },
      more: [leaseCoverage],
    }) as SystemModule['system'],
  },
  /** Upgrades and rollbacks during membership changes. */
  'multi-paxos-upgrades': {
    ...run,
    judge: judgeMembers,
    system: ofTwoReleases(GROUP, (protocol) =>
      membersSystem({ name: 'multi-paxos-upgrades', protocol, more: [versions] }),
    ) as SystemModule['system'],
  },
};
