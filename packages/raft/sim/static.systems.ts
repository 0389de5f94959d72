/** Clusters whose members stay the same. `npm run sim -- NAME` runs one of them. */

import { ms, systemTable } from '@dsys/scenario-kit/systems';
import { mismatchedBootstrap } from './bootstrap-mismatch.ts';
import { RUN, raftSystem, runOf, SHOW } from './cluster.ts';
import { judge } from './workload.ts';

const MISMATCHED = runOf([
  {
    crash: { everyUs: ms(300, 3_000), forUs: ms(1, 300) },
    partition: { everyUs: ms(300, 2_000), forUs: ms(100, 900) },
  },
  {
    latencyUs: ms(1, 30),
    flushUs: ms(1, 20),
    crash: { everyUs: ms(100, 600), forUs: ms(1, 150) },
    partition: { everyUs: ms(100, 900), forUs: ms(50, 400) },
  },
]);

const DEFAULTS = { options: RUN, judge, show: SHOW };

export const systems = systemTable(DEFAULTS, {
  /** A single node, whose disk is the only copy. */
  'raft-one': {
    system: raftSystem({ nodes: 1 }),
    // In half of the seeds, crashes happen during writes, including the first.
    options: runOf([{}, { flushUs: ms(5, 80), crash: { everyUs: ms(1, 250), forUs: ms(1, 30) } }]),
  },

  /** Two nodes. Neither is a majority alone, so any bug that prevents a vote blocks the cluster forever. */
  'raft-two': {
    system: raftSystem({
      nodes: 2,
      options: { electionTimeoutMs: { min: 60, max: 150 }, heartbeatMs: 20 },
    }),
    // In most seeds, elections, flushes, latencies and crashes have similar time scales, from the first write on.
    options: runOf(
      [
        {},
        { flushUs: ms(5, 80), crash: { everyUs: ms(1, 250), forUs: ms(1, 30) } },
        {
          latencyUs: ms(5, 100),
          flushUs: ms(5, 80),
          crash: { everyUs: ms(100, 800), forUs: ms(50, 600) },
          partition: { everyUs: ms(100, 800), forUs: ms(100, 600) },
        },
        // A disk is full before its first write, and a node crashes right after voting.
        {
          flushUs: ms(20, 50),
          fullDisk: { everyUs: ms(1, 20), forUs: ms(200, 600) },
          crash: { everyUs: ms(1, 150), forUs: ms(1, 10) },
          crashAfterFlush: { everyUs: ms(50, 200), forUs: ms(1, 10) },
        },
      ],
      { scaleUs: 50_000 },
    ),
  },

  /** Five nodes. */
  'raft-five': { system: raftSystem({ nodes: 5 }) },

  /** Three voters and two learners. */
  'raft-learners': { system: raftSystem({ nodes: 5, learners: 2 }) },

  /** Raft as in the paper, without pre-vote. Terms rise quickly, and leaders change often. */
  'raft-plain': { system: raftSystem({ options: { preVote: false, checkQuorum: false } }) },

  /**
   * Halfway through enabling pre-vote: only one of two nodes uses it. If the other one is outdated, each of its terms
   * restarts the first one's timer until that node's disk backoff has decayed, so recovery can take longer.
   */
  'raft-mixed': {
    system: raftSystem({
      nodes: 2,
      optionsOf: (id) => ({ preVote: id === 'n1' }),
    }),
    options: { ...RUN, recoveryUs: 20_000_000 },
  },

  /**
   * Three nodes that crash as often as they elect, and send one entry at a time, so leaders find partly replicated
   * entries (Raft Figure 8).
   */
  'raft-few': {
    system: raftSystem({
      options: {
        preVote: false,
        checkQuorum: false,
        electionTimeoutMs: { min: 50, max: 150 },
        heartbeatMs: 20,
        appendBytes: 1,
        uncommittedBytes: 200,
        snapshotAfterBytes: 1_000,
      },
    }),
    // Latencies, flushes, crashes and elections have similar time scales. One node may fail permanently at the end.
    options: runOf(
      [
        {
          latencyUs: ms(1, 30),
          flushUs: ms(1, 30),
          crash: { everyUs: ms(50, 300), forUs: ms(1, 150) },
          partition: { everyUs: ms(100, 600), forUs: ms(50, 300) },
        },
        {
          away: 1,
          latencyUs: ms(5, 40),
          flushUs: ms(1, 60),
          crash: { everyUs: ms(40, 200), forUs: ms(1, 60) },
          crashAfterFlush: { everyUs: ms(40, 300), forUs: ms(1, 20) },
        },
      ],
      { clients: 3, scaleUs: 50_000 },
    ),
  },

  /**
   * Three nodes with pre-vote, one of which stays down at the end. The other two must elect a leader from any state.
   * Only the end of a run shows this, so the mutation tests use short runs.
   */
  'raft-last': {
    system: raftSystem({ options: { electionTimeoutMs: { min: 50, max: 150 }, heartbeatMs: 20 } }),
    // `scaleUs` is small because the mutation tests limit a run to a multiple of it.
    options: runOf(
      [
        {
          away: 1,
          latencyUs: ms(1, 40),
          flushUs: ms(1, 30),
          crash: { everyUs: ms(50, 300), forUs: ms(1, 100) },
          partition: { everyUs: ms(50, 400), forUs: ms(50, 300) },
        },
        {
          away: 1,
          latencyUs: ms(1, 10),
          flushUs: ms(1, 10),
          partition: { everyUs: ms(50, 300), forUs: ms(50, 300) },
          slowLink: { everyUs: ms(50, 200), forUs: ms(100, 500), byUs: ms(20, 100) },
        },
      ],
      { clients: 3, scaleUs: 20_000, recoveryUs: 1_000_000 },
    ),
  },

  /**
   * Three nodes with different initial cluster UIDs that crash during the first leader's term. The committed UID must
   * win, and no node may be left behind.
   */
  'raft-numbered': {
    system: raftSystem({
      options: { electionTimeoutMs: { min: 50, max: 150 }, heartbeatMs: 20, preVote: false },
      optionsOf: (id) => ({ initialClusterUid: 1_000 + id.charCodeAt(1) }),
    }),
    // Some seeds crash before anything is committed.
    options: runOf(
      [
        {
          latencyUs: ms(1, 30),
          flushUs: ms(1, 30),
          crash: { everyUs: ms(30, 300), forUs: ms(1, 100) },
          crashAfterFlush: { everyUs: ms(40, 300), forUs: ms(1, 20) },
          partition: { everyUs: ms(50, 500), forUs: ms(50, 300) },
        },
        {
          crash: { everyUs: ms(300, 2_000), forUs: ms(1, 100) },
          partition: { everyUs: ms(300, 1_000), forUs: ms(50, 300) },
        },
      ],
      { scaleUs: 50_000 },
    ),
  },

  /** A single-node cluster, and two nodes that were bootstrapped with it instead of joining. */
  'raft-begun-twice': {
    system: mismatchedBootstrap('raft-begun-twice', {
      n1: ['n1'],
      n2: ['n1', 'n2', 'n3'],
      n3: ['n1', 'n2', 'n3'],
    }),
    options: MISMATCHED,
    judge: undefined,
  },

  /** Five initial members, all with different member lists. */
  'raft-told-otherwise': {
    system: mismatchedBootstrap('raft-told-otherwise', {
      n1: ['n1', 'n2', 'n3'],
      n2: ['n1', 'n2', 'n3', 'n4', 'n5'],
      n3: ['n2', 'n3', 'n4'],
      n4: ['n3', 'n4', 'n5'],
      n5: ['n1', 'n4', 'n5'],
    }),
    options: MISMATCHED,
    judge: undefined,
  },
});
