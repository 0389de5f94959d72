/** A Raft cluster as a system to be run in a world. */
import type { Protocol } from '@dsys/core';
import type { Monitor, Profile, Range, Show, SimulateOptions, System, Workload } from '@dsys/sim';
import type { Configuration, RaftOptions, RaftTypes } from '../src/index.js';
import { inOneMind } from './convergence.js';
import { preVoteSightings, quorumSightings, sightings, splitVotes } from './coverage.js';
import { oneLeaderATerm, votersKnowWhoVotes, votesAreDurable } from './elections.js';
import { matchesRise, ownTermFirst, successorsAreHelped, timersAreSet } from './leader-monitors.js';
import { leaseSightings, leasesAreKept, leasesBeginWithRounds } from './leases.js';
import { logsAgree } from './logs.js';
import {
  FOUNDERS,
  type MembersOp,
  majoritiesElect,
  memberOf,
  memberSightings,
  membersInOneMind,
  membersWorkload,
  oneChangeAtATime,
  POOL,
} from './members.js';
import { busyForAReason } from './refusals.js';
import { membersAreOfTheLog, outsidersKeepQuiet } from './removed-members.js';
import { oneResult } from './results.js';
import { store } from './store.js';
import { RAFT, stateOf } from './variants.js';
import { workload as everything, type Op } from './workload.js';

/** The parts of a cluster. */
export interface ClusterOptions {
  readonly name?: string;
  /** How many nodes. Default 3. */
  readonly nodes?: number;
  /** How many of the nodes, counted from the last, only learn. Default 0. */
  readonly learners?: number;
  /** The clients' work. Default: read, write, compare, and ask twice. */
  readonly workload?: Workload<RaftTypes, Op>;
  /** Options that differ from `SMALL`, on all nodes or on one. */
  readonly options?: Partial<RaftOptions>;
  readonly optionsOf?: (id: string) => Partial<RaftOptions>;
  /** Default: Raft without a fault. */
  readonly protocol?: Protocol<RaftTypes>;
  // biome-ignore lint/suspicious/noExplicitAny: each monitor has a state of its own type.
  readonly monitors?: readonly Monitor<RaftTypes, any>[];
  /** More monitors, beside those. */
  // biome-ignore lint/suspicious/noExplicitAny: each monitor has a state of its own type.
  readonly more?: readonly Monitor<RaftTypes, any>[];
}

/** Everything is small, so that logs are compacted, snapshots sent in chunks, and windows full. */
const SMALL: Partial<RaftOptions> = {
  electionTimeoutMs: { min: 150, max: 300 },
  heartbeatMs: 40,
  snapshotAfterBytes: 800,
  keepBytes: 0,
  chunkBytes: 400,
  appendBytes: 300,
  windowBytes: 1_000,
  uncommittedBytes: 2_000,
};

/** See the top of `cluster.ts`. */
export function raftSystem({
  name = 'raft',
  nodes = 3,
  learners = 0,
  workload = everything,
  options = {},
  optionsOf = () => ({}),
  protocol = RAFT,
  monitors,
  more = [],
}: ClusterOptions = {}): System<RaftTypes, Op> {
  const ids = Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
  const members = ids.map((id) => ({ id, incarnation: 1, address: '' }));
  const bootstrap = {
    voters: members.slice(0, nodes - learners),
    outgoing: null,
    learners: members.slice(nodes - learners),
  };
  return {
    name,
    protocol,
    nodes: ids,
    options: (id) => ({ ...SMALL, bootstrap, seed: ids.indexOf(id), ...options, ...optionsOf(id) }),
    machine: store,
    workload,
    monitors: monitors ?? [
      oneLeaderATerm,
      ...(protocol === RAFT ? [votesAreDurable] : []),
      votersKnowWhoVotes,
      logsAgree,
      ownTermFirst,
      oneResult,
      busyForAReason,
      matchesRise,
      timersAreSet,
      sightings,
      splitVotes,
      ...(options.preVote === false ? [] : [preVoteSightings]),
      ...(options.checkQuorum === false ? [] : [quorumSightings]),
      ...((options.leaseReads ?? null) === null ? [] : [leaseSightings, leasesAreKept, leasesBeginWithRounds]),
      ...more,
    ],
    atPeace: inOneMind,
  };
}

/** Five nodes of which three begin, or others, and clients that change the members. */
export function membersSystem({
  name = 'raft-members',
  nodes = POOL,
  bootstrap = { voters: FOUNDERS.map(memberOf), outgoing: null, learners: [] },
  workload = membersWorkload(),
  options = {},
  protocol = RAFT,
  monitors,
  more = [],
}: Omit<ClusterOptions, 'nodes' | 'learners' | 'optionsOf' | 'workload'> & {
  readonly nodes?: readonly string[];
  readonly workload?: Workload<RaftTypes, MembersOp>;
  readonly bootstrap?: Configuration;
} = {}): System<RaftTypes, MembersOp> {
  const founders = [...bootstrap.voters, ...bootstrap.learners].map(({ id }) => id);
  return {
    name,
    protocol,
    nodes,
    options: (id, { disk }) => ({
      ...SMALL,
      incarnation: disk,
      bootstrap: founders.includes(id) && disk === 1 ? bootstrap : null,
      seed: nodes.indexOf(id),
      ...options,
    }),
    machine: store,
    workload,
    monitors: monitors ?? [
      oneLeaderATerm,
      ...(protocol === RAFT ? [votesAreDurable] : []),
      logsAgree,
      ownTermFirst,
      oneResult,
      busyForAReason,
      matchesRise,
      timersAreSet,
      successorsAreHelped,
      oneChangeAtATime,
      majoritiesElect,
      membersAreOfTheLog,
      outsidersKeepQuiet,
      ...((options.leaseReads ?? null) === null ? [] : [leaseSightings, leasesAreKept, leasesBeginWithRounds]),
      sightings,
      memberSightings,
      ...more,
    ],
    atPeace: membersInOneMind,
  };
}

/**
 * How clusters are run. There are as many clients as sessions. Faults leave room for elections between them, and
 * clients think for a while, so that few requests are in vain.
 */
export const RUN: Omit<SimulateOptions, 'seed' | 'record'> = {
  scaleUs: 200_000,
  clients: 8,
  stay: true,
  thinkUs: 100_000,
  tolerated: { spacing: [50, 150, 400, 1_000] },
  maxUs: 100_000_000,
  tailUs: 4_000_000,
};

/** `min..max` ms, for mixes of faults. */
export const ms = (min: number, max: number): Range => [1_000 * min, 1_000 * max];

/** The same as `RUN`, where each seed has one of these mixes of faults, and the rest as drawn. */
export const runOf = (
  mixes: readonly Partial<Profile>[],
  { tolerated, ...options }: typeof RUN = {},
): Omit<SimulateOptions, 'seed' | 'record'> => ({
  ...RUN,
  tailUs: 2_000_000,
  ...options,
  tolerated: { ...RUN.tolerated, ...tolerated, mixes },
});

/** How a trace shows a node. */
export const SHOW: Show<RaftTypes> = {
  core(core) {
    const { role, term, votedFor, log, commitIndex, appliedIndex, durable } = stateOf(core);
    const vote = votedFor === null ? '' : ` for ${votedFor}`;
    return `${role}, term ${term}${vote}, log ${log.baseIndex}..${log.lastIndex}, durable ${durable.lastIndex}, committed ${commitIndex}, applied ${appliedIndex}`;
  },
};
