/** Clusters whose members stay the same. `npm run sim -- NAME` runs one of them. */

import type { SystemModule } from '@dsys/sim';
import { toldOtherwise } from './bootstrap-mismatch.js';
import { ms, RUN, raftSystem, runOf, SHOW } from './cluster.js';
import { judge } from './workload.js';

const TOLD = runOf([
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

export const systems: Readonly<Record<string, SystemModule>> = {
  /** One node: its own disk is its only memory. */
  'raft-one': {
    system: raftSystem({ name: 'raft-one', nodes: 1 }),
    // In every other seed a crash comes while the disk is at work, the first time too.
    options: runOf([{}, { flushUs: ms(5, 80), crash: { everyUs: ms(1, 250), forUs: ms(1, 30) } }]),
    judge,
    show: SHOW,
  },

  /**
   * Two nodes: neither is a majority alone, and a fault that keeps one from voting for the other keeps both waiting for
   * ever.
   */
  'raft-two': {
    system: raftSystem({
      name: 'raft-two',
      nodes: 2,
      options: { electionTimeoutMs: { min: 60, max: 150 }, heartbeatMs: 20 },
    }),
    // In most seeds elections, disks, latencies and crashes are of one magnitude, from the first write on.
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
        // A disk is full before it has anything, and a node that has just voted crashes.
        {
          flushUs: ms(20, 50),
          fullDisk: { everyUs: ms(1, 20), forUs: ms(200, 600) },
          crash: { everyUs: ms(1, 150), forUs: ms(1, 10) },
          crashAfterFlush: { everyUs: ms(50, 200), forUs: ms(1, 10) },
        },
      ],
      { scaleUs: 50_000 },
    ),
    judge,
    show: SHOW,
  },

  /** Five nodes. */
  'raft-five': {
    system: raftSystem({ name: 'raft-five', nodes: 5 }),
    options: RUN,
    judge,
    show: SHOW,
  },

  /** Three voters, and two that only learn. */
  'raft-learners': {
    system: raftSystem({ name: 'raft-learners', nodes: 5, learners: 2 }),
    options: RUN,
    judge,
    show: SHOW,
  },

  /** Raft as in the paper, that never asks before it stands: terms rise quickly, and leaders are many. */
  'raft-plain': {
    system: raftSystem({
      name: 'raft-plain',
      options: { preVote: false, checkQuorum: false },
    }),
    options: RUN,
    judge,
    show: SHOW,
  },

  /** Halfway through a change to pre-vote: one of two nodes asks before it stands. */
  'raft-mixed': {
    system: raftSystem({
      name: 'raft-mixed',
      nodes: 2,
      optionsOf: (id) => ({ preVote: id === 'n1' }),
    }),
    options: RUN,
    judge,
    show: SHOW,
  },

  /**
   * Three nodes that crash as often as they elect, and send one entry at a time: a leader finds the work of another
   * half done (Raft Figure 8).
   */
  'raft-few': {
    system: raftSystem({
      name: 'raft-few',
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
    // Latencies, disks, crashes and elections are of one magnitude; and when all that has ended, one node may be gone for good.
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
    judge,
    show: SHOW,
  },

  /**
   * Three nodes that ask before they stand, of which one stays away in the end. The two that are left must find a
   * leader, in any state. Only the end of a run shows that, so the museum's are short.
   */
  'raft-last': {
    system: raftSystem({
      name: 'raft-last',
      options: { electionTimeoutMs: { min: 50, max: 150 }, heartbeatMs: 20 },
    }),
    // `scaleUs` is small: the museum ends a run after so many of it.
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
      { clients: 3, scaleUs: 20_000, tailUs: 1_000_000 },
    ),
    judge,
    show: SHOW,
  },

  /**
   * Three nodes that each would give their cluster another number, and crash while the first of them leads: the number
   * that is committed has to win, and no node may be left behind.
   */
  'raft-numbered': {
    system: raftSystem({
      name: 'raft-numbered',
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
    judge,
    show: SHOW,
  },

  /** A cluster of one, and two nodes that were told to begin with it where they should have joined. */
  'raft-begun-twice': {
    system: toldOtherwise('raft-begun-twice', {
      n1: ['n1'],
      n2: ['n1', 'n2', 'n3'],
      n3: ['n1', 'n2', 'n3'],
    }),
    options: TOLD,
    show: SHOW,
  },

  /** Five first members, no two of which were told the same members. */
  'raft-told-otherwise': {
    system: toldOtherwise('raft-told-otherwise', {
      n1: ['n1', 'n2', 'n3'],
      n2: ['n1', 'n2', 'n3', 'n4', 'n5'],
      n3: ['n2', 'n3', 'n4'],
      n4: ['n3', 'n4', 'n5'],
      n5: ['n1', 'n4', 'n5'],
    }),
    options: TOLD,
    show: SHOW,
  },
};
