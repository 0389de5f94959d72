/** Clusters whose members, disks or releases change. `npm run sim -- NAME` runs one of them. */

import type { SystemModule } from '@dsys/sim';
import { membersSystem, ms, RUN, raftSystem, runOf, SHOW } from './cluster.js';
import { amongThoseWho } from './convergence.js';
import { doubtIsKept } from './corruption-recovery.js';
import { votesAreDurable } from './elections.js';
import { FOUNDERS, judgeMembers, membersInOneMind, membersWorkload, POOL } from './members.js';
import { questionsAreTheirOwn } from './requests.js';
import { nobodyIsAnsweredMore, nobodyIsToldMore, ofTwoReleases, QUICK, RELEASES, RESTARTS } from './versions.js';
import { newDisksAreNamed } from './wiped.js';
import { judge, readers } from './workload.js';

const FOUR = POOL.slice(0, 4);

const churn = membersSystem({
  name: 'raft-churn',
  nodes: FOUR,
  workload: membersWorkload({ changes: 40, transfers: 3, pool: FOUR }),
  options: {
    electionTimeoutMs: { min: 50, max: 150 },
    heartbeatMs: 20,
    appendBytes: 1,
    snapshotAfterBytes: 300,
  },
});

export const systems: Readonly<Record<string, SystemModule>> = {
  /** A pool of five, of which three begin; clients change the members, and hand leadership over. */
  'raft-members': {
    system: membersSystem(),
    options: RUN,
    judge: judgeMembers,
    show: SHOW,
  },

  /** Members change and leadership is handed over while reads go by leases. */
  'raft-members-leases': {
    system: membersSystem({
      name: 'raft-members-leases',
      options: { leaseReads: { maxDriftPpm: 10_000 } },
    }),
    options: {
      ...RUN,
      tolerated: { ...RUN.tolerated, clocks: false },
    },
    judge: judgeMembers,
    show: SHOW,
  },

  /**
   * A pool of four whose members change more often than anything else happens, while leaders come and go; in half of
   * the seeds one node is gone for good in the end.
   */
  'raft-churn': {
    system: {
      ...churn,
      atPeace: amongThoseWho(({ isUp }) => isUp, membersInOneMind),
    },
    options: runOf(
      [
        {
          latencyUs: ms(1, 20),
          flushUs: ms(1, 10),
          crash: { everyUs: ms(100, 600), forUs: ms(1, 150) },
          partition: { everyUs: ms(200, 800), forUs: ms(50, 400) },
        },
        {
          away: 1,
          latencyUs: ms(1, 10),
          flushUs: ms(1, 30),
          crash: { everyUs: ms(50, 300), forUs: ms(1, 60) },
          partition: { everyUs: ms(200, 1_000), forUs: ms(100, 600) },
        },
      ],
      { clients: 4, scaleUs: 50_000 },
    ),
    judge: judgeMembers,
    show: SHOW,
  },

  /** Leadership is handed over all the time, under load, while reads go by leases. */
  'raft-handover': {
    system: membersSystem({
      name: 'raft-handover',
      nodes: FOUNDERS,
      workload: membersWorkload({ changes: 2, transfers: 8, pool: FOUNDERS, of: readers }),
      options: { electionTimeoutMs: { min: 200, max: 250 }, leaseReads: { maxDriftPpm: 10_000 } },
    }),
    // The next leader is soon elected, and the last one may hear of it late.
    options: runOf(
      [
        {},
        {
          latencyUs: ms(0.2, 3),
          flushUs: ms(0.2, 2),
          applyUs: ms(0.01, 0.1),
          crash: null,
          hungDisk: null,
          partition: null,
          slowLink: { everyUs: ms(100, 500), forUs: ms(500, 1_500), byUs: ms(50, 350) },
        },
      ],
      { tolerated: { clocks: false }, stay: false, thinkUs: 40_000 },
    ),
    judge: judgeMembers,
    show: SHOW,
  },

  /** A pool of five, of which one loses its disk, over and over; clients name the new one when they change members. */
  'raft-wiped': {
    // With two voters no disk may be lost. Snapshots are many, and come at once, also to a node that has its next disk
    // by then.
    system: membersSystem({
      name: 'raft-wiped',
      workload: membersWorkload({ changes: 12, leastVoters: 3 }),
      options: { snapshotAfterBytes: 300, chunkBytes: 4_000 },
      more: [newDisksAreNamed],
    }),
    // Some disks are lost before anybody has named them, and others when they have voted.
    options: runOf(
      [
        { wipe: { nodes: 1, everyUs: ms(2_000, 8_000), forUs: ms(1, 100) } },
        {
          latencyUs: ms(1, 20),
          flushUs: ms(1, 10),
          wipe: { nodes: 1, everyUs: ms(300, 3_000), forUs: ms(1, 50) },
          crash: { everyUs: ms(200, 1_000), forUs: ms(1, 100) },
          partition: { everyUs: ms(400, 2_000), forUs: ms(100, 400) },
        },
      ],
      { tolerated: { wipe: 1 } },
    ),
    judge: judgeMembers,
    show: SHOW,
  },

  /**
   * Three nodes, of which one gets a new disk all the time, each of them named at once: answers to the last disk come
   * when the next one asks.
   */
  'raft-swaps': {
    // A change names each member with the disk that it has by then.
    system: membersSystem({
      name: 'raft-swaps',
      nodes: FOUNDERS,
      workload: membersWorkload({ changes: 30, transfers: 0, pool: FOUNDERS, leastVoters: 3, of: readers }),
      options: { electionTimeoutMs: { min: 100, max: 200 }, heartbeatMs: 30 },
      more: [newDisksAreNamed, questionsAreTheirOwn],
    }),
    options: runOf(
      [
        {
          latencyUs: ms(0.5, 3),
          flushUs: ms(0.5, 2),
          wipe: { nodes: 1, everyUs: ms(80, 300), forUs: ms(1, 10) },
          crash: null,
          crashAfterFlush: null,
          partition: null,
          hungDisk: null,
          ioError: null,
          pause: null,
          slowLink: { everyUs: ms(50, 200), forUs: ms(200, 800), byUs: ms(20, 200) },
        },
      ],
      { tolerated: { wipe: 1 }, scaleUs: 50_000, stay: false, thinkUs: 20_000 },
    ),
    judge: judgeMembers,
    show: SHOW,
  },

  /** Three nodes, of which the disk of one rots, over and over: never a committed entry on a majority. */
  'raft-damage': {
    // One of the nodes keeps all of its log: its followers get lost entries back as entries, and never as a snapshot.
    system: raftSystem({
      name: 'raft-damage',
      optionsOf: (id) => (id === 'n1' ? { snapshotAfterBytes: null } : {}),
      more: [doubtIsKept],
    }),
    // Broken: a node goes on from what damage has left, as if nothing more had been there.
    variants: {
      careless: raftSystem({ name: 'raft-careless', options: { acceptLoss: true } }),
    },
    // In two thirds of the seeds a disk rots every other moment, and is back at once: leaders have yet to hear of the
    // last time.
    options: runOf(
      [
        {},
        {
          latencyUs: ms(1, 30),
          flushUs: ms(1, 10),
          rot: { nodes: 1, everyUs: ms(100, 600), forUs: ms(1, 50) },
          crash: { everyUs: ms(100, 600), forUs: ms(1, 50) },
          partition: { everyUs: ms(400, 2_000), forUs: ms(100, 400) },
        },
        {
          latencyUs: ms(1, 10),
          flushUs: ms(1, 5),
          rot: { nodes: 1, everyUs: ms(100, 600), forUs: ms(1, 50) },
          crash: { everyUs: ms(200, 1_000), forUs: ms(1, 50) },
          slowLink: { everyUs: ms(50, 200), forUs: ms(200, 1_000), byUs: ms(50, 300) },
        },
      ],
      // A node that has lost its whole log at the last moment gets it back at a pace.
      { tolerated: { rot: 1 }, clients: 4, tailUs: 8_000_000 },
    ),
    judge,
    show: SHOW,
  },

  /**
   * Three nodes whose state machines are durable by themselves, while the disk of one rots: its state machine may have
   * more than is left of the log.
   */
  'raft-durable': {
    system: {
      ...raftSystem({ name: 'raft-durable', more: [doubtIsKept] }),
      isMachineDurable: true,
    },
    // In half of the seeds a disk is full when it has just been damaged.
    options: runOf(
      [
        {
          latencyUs: ms(1, 20),
          flushUs: ms(1, 10),
          rot: { nodes: 1, everyUs: ms(100, 600), forUs: ms(1, 50) },
          crash: { everyUs: ms(100, 600), forUs: ms(1, 50) },
          partition: { everyUs: ms(400, 2_000), forUs: ms(100, 400) },
        },
        {
          latencyUs: ms(1, 10),
          flushUs: ms(1, 10),
          rot: { nodes: 1, everyUs: ms(100, 600), forUs: ms(1, 50) },
          crashAfterFlush: { everyUs: ms(50, 300), forUs: ms(1, 20) },
          fullDisk: { everyUs: ms(100, 400), forUs: ms(50, 300) },
        },
      ],
      { tolerated: { rot: 1 }, clients: 4, scaleUs: 100_000 },
    ),
    judge,
    show: SHOW,
  },

  /** Three nodes that are started as this release and as the next, there and back. */
  'raft-versions': {
    system: ofTwoReleases(
      raftSystem({
        name: 'raft-versions',
        protocol: RELEASES.newer,
        options: QUICK,
        more: [votesAreDurable, nobodyIsToldMore],
      }),
    ),
    // In most seeds nodes are started as another release all the time, and their earlier messages come late.
    options: runOf([{}, ...RESTARTS], { scaleUs: 50_000 }),
    judge,
    show: SHOW,
  },

  /** Four nodes that are started as this release and as the next, while members change. */
  'raft-upgrades': {
    system: ofTwoReleases(
      membersSystem({
        name: 'raft-upgrades',
        nodes: FOUR,
        workload: membersWorkload({ changes: 25, pool: FOUR }),
        protocol: RELEASES.newer,
        options: QUICK,
        more: [votesAreDurable, nobodyIsAnsweredMore],
      }),
    ),
    options: runOf(
      [
        ...RESTARTS,
        // A node that is away for a while finds other members, and another version.
        {
          ...RESTARTS[0],
          crash: { everyUs: ms(60, 250), forUs: ms(1, 10) },
          partition: { everyUs: ms(200, 600), forUs: ms(300, 900) },
        },
      ],
      { scaleUs: 50_000 },
    ),
    judge: judgeMembers,
    show: SHOW,
  },
};
