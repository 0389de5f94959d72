/** Clusters whose members, disks or releases change. `npm run sim -- NAME` runs one of them. */

import { ms, systemTable } from '@dsys/scenario-kit/systems';
import { membersSystem, RUN, raftSystem, runOf, SHOW } from './cluster.ts';
import { amongAvailable } from './convergence.ts';
import { recoveryIsSafe } from './corruption-recovery.ts';
import { COVERAGE } from './coverage.ts';
import { votesAreDurable } from './elections.ts';
import {
  checkMembersConverged,
  INITIAL_MEMBERS,
  judgeMembers,
  MEMBER_COVERAGE,
  membersWorkload,
  POOL,
} from './members.ts';
import { questionsAreTheirOwn } from './requests.ts';
import { ANSWERED_TWICE } from './results.ts';
import {
  noUnreadableMessages,
  noUnreadableResponses,
  QUICK,
  RELEASES,
  RESTARTS,
  withMixedReleases,
} from './versions.ts';
import { newDisksAreNamed } from './wiped.ts';
import { judge, readers } from './workload.ts';

const FOUR = POOL.slice(0, 4);

const churn = membersSystem({
  nodes: FOUR,
  workload: membersWorkload({ changes: 40, transfers: 3, pool: FOUR }),
  options: {
    electionTimeoutMs: { min: 50, max: 150 },
    heartbeatMs: 20,
    appendBytes: 1,
    snapshotAfterBytes: 300,
  },
});

const DEFAULTS = { options: RUN, judge: judgeMembers, show: SHOW };

export const systems = systemTable(DEFAULTS, {
  /** A pool of five nodes with three initial members. Clients change the membership and transfer leadership. */
  'raft-members': { system: membersSystem() },

  /**
   * The same, with the cluster UID and the entry size limit that `RaftNode` derives from its host, and a `hungDiskMs`
   * below the election timeout.
   */
  'raft-node-members': {
    system: membersSystem({
      options: { entryBytes: 1 << 20, hungDiskMs: 100 },
      optionsOf: (id) => ({ initialClusterUid: 1_000 + POOL.indexOf(id) }),
    }),
  },

  /** Membership changes and leadership transfers with lease reads. */
  'raft-members-leases': {
    system: membersSystem({ options: { leaseReads: { maxDriftPpm: 10_000 } } }),
    options: {
      ...RUN,
      tolerated: { ...RUN.tolerated, clocks: false },
    },
  },

  /**
   * A pool of four nodes with very frequent membership and leader changes. In half of the seeds, one node fails
   * permanently at the end.
   */
  'raft-churn': {
    system: {
      ...churn,
      checkAfterRecovery: amongAvailable(({ isUp }) => isUp, checkMembersConverged),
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
  },

  /** Constant leadership transfers under load, with lease reads. */
  'raft-handover': {
    system: membersSystem({
      nodes: INITIAL_MEMBERS,
      workload: membersWorkload({ changes: 2, transfers: 8, pool: INITIAL_MEMBERS, of: readers }),
      unreachable: [ANSWERED_TWICE],
      options: { electionTimeoutMs: { min: 200, max: 250 }, leaseReads: { maxDriftPpm: 10_000 } },
    }),
    // The next leader is elected quickly, and the previous one may learn of it late.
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
  },

  /** A pool of five nodes, one of which repeatedly loses its disk. Membership changes use its latest incarnation. */
  'raft-wiped': {
    // Two voters cannot tolerate a lost disk. Snapshots are frequent and fast, and can reach a node that already has
    // its next disk.
    system: membersSystem({
      workload: membersWorkload({ changes: 12, minVoters: 3 }),
      options: { snapshotAfterBytes: 300, chunkBytes: 4_000 },
      more: [newDisksAreNamed],
    }),
    // Some disks are lost before they become members, and others after they have voted.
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
  },

  /**
   * Three nodes, one of which constantly gets a new disk that becomes a member immediately. Responses for the old
   * incarnation arrive while the new one has requests pending.
   */
  'raft-swaps': {
    // A change lists each member with its current incarnation.
    system: membersSystem({
      nodes: INITIAL_MEMBERS,
      workload: membersWorkload({ changes: 30, transfers: 0, pool: INITIAL_MEMBERS, minVoters: 3, of: readers }),
      options: { electionTimeoutMs: { min: 100, max: 200 }, heartbeatMs: 30 },
      more: [newDisksAreNamed, questionsAreTheirOwn],
      unreachable: [
        ANSWERED_TWICE,
        // No disk hangs, and a node restarts only on an empty disk.
        COVERAGE.diskHangs,
        COVERAGE.survived,
        // A new disk rarely lasts until an election, so a leader needs both old disks' votes, and has their entries.
        COVERAGE.truncated,
        COVERAGE.superseded,
        MEMBER_COVERAGE.truncated,
        // Clients change one voter at a time, and request no transfers.
        MEMBER_COVERAGE.joint,
        MEMBER_COVERAGE.leftLater,
        MEMBER_COVERAGE.transferred,
        MEMBER_COVERAGE['not-transferred'],
      ],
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
  },

  /** Three nodes, one of which suffers repeated corruption. A committed entry is never lost on a majority. */
  'raft-damage': {
    // One node never compacts, so it repairs its followers with entries instead of snapshots.
    system: raftSystem({
      optionsOf: (id) => (id === 'n1' ? { snapshotAfterBytes: null } : {}),
      more: [recoveryIsSafe],
    }),
    // Injected bug: a node continues from a corrupted log without repair.
    variants: {
      careless: raftSystem({ name: 'raft-careless', options: { acceptLoss: true } }),
    },
    // In two thirds of the seeds, corruption and restarts are so frequent that the leader does not know of the previous
    // one yet.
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
      // A node that has just lost its whole log catches up at a throttled rate.
      { tolerated: { rot: 1 }, clients: 4, recoveryUs: 8_000_000 },
    ),
    judge,
  },

  /** Three nodes with durable state machines. One suffers corruption, so its state machine may be ahead of its log. */
  'raft-durable': {
    system: {
      ...raftSystem({ more: [recoveryIsSafe] }),
      isMachineDurable: true,
    },
    // In half of the seeds, a disk is full right after its corruption.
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
  },

  /** Three nodes that are repeatedly upgraded and rolled back. */
  'raft-versions': {
    system: withMixedReleases(
      raftSystem({
        protocol: RELEASES.newer,
        options: QUICK,
        more: [votesAreDurable, noUnreadableMessages],
      }),
    ),
    // In most seeds, nodes constantly switch releases, and their earlier messages arrive late.
    options: runOf([{}, ...RESTARTS], { scaleUs: 50_000 }),
    judge,
  },

  /** Four nodes that are upgraded and rolled back during membership changes. */
  'raft-upgrades': {
    system: withMixedReleases(
      membersSystem({
        nodes: FOUR,
        workload: membersWorkload({ changes: 25, pool: FOUR }),
        protocol: RELEASES.newer,
        options: QUICK,
        more: [votesAreDurable, noUnreadableResponses],
      }),
    ),
    options: runOf(
      [
        ...RESTARTS,
        // A node that was down returns to a different membership and version.
        {
          ...RESTARTS[0],
          crash: { everyUs: ms(60, 250), forUs: ms(1, 10) },
          partition: { everyUs: ms(200, 600), forUs: ms(300, 900) },
        },
      ],
      { scaleUs: 50_000 },
    ),
  },
});
