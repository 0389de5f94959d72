/** A Raft cluster as a system for the simulator. */
import type { Protocol } from '@dsys/core';
import type { Monitor, Profile, SimulateOptions, System, TraceFormatters, Workload } from '@dsys/sim';
import type { Configuration, RaftOptions, RaftTypes } from '../src/index.ts';
import { isolatedLeadersStepDown } from './check-quorum.ts';
import { checkConverged } from './convergence.ts';
import { coverage, preVoteCoverage, splitVotes } from './coverage.ts';
import { oneLeaderATerm, votersKnowWhoVotes, votesAreDurable } from './elections.ts';
import { matchesRise, ownTermFirst, successorsAreHelped, timersAreSet } from './leader-monitors.ts';
import { leaseCoverage, leasesAreKept, leasesBeginWithRounds } from './leases.ts';
import { logsAgree } from './logs.ts';
import {
  checkMembersConverged,
  INITIAL_MEMBERS,
  type MembersOp,
  majoritiesElect,
  memberCoverage,
  memberOf,
  membersWorkload,
  oneChangeAtATime,
  POOL,
} from './members.ts';
import { busyForAReason } from './refusals.ts';
import { membersAreOfTheLog, outsidersKeepQuiet } from './removed-members.ts';
import { oneResult } from './results.ts';
import { store } from './store.ts';
import { RAFT, stateOf } from './variants.ts';
import { workload as everything, type Op } from './workload.ts';

/** Options of a simulated cluster. */
export interface ClusterOptions {
  readonly name?: string;
  /** Number of nodes. The default is 3. */
  readonly nodes?: number;
  /** Number of nodes, counted from the last, that are learners. The default is 0. */
  readonly learners?: number;
  /** The client workload. The default has reads, writes, compare-and-set and retries. */
  readonly workload?: Workload<RaftTypes, Op>;
  /** Options that differ from `SMALL`, on all nodes or on one. */
  readonly options?: Partial<RaftOptions>;
  readonly optionsOf?: (id: string) => Partial<RaftOptions>;
  /** The protocol. The default is Raft without an injected bug. */
  readonly protocol?: Protocol<RaftTypes>;
  // biome-ignore lint/suspicious/noExplicitAny: each monitor has a state of its own type.
  readonly monitors?: readonly Monitor<RaftTypes, any>[];
  /** Additional monitors. */
  // biome-ignore lint/suspicious/noExplicitAny: each monitor has a state of its own type.
  readonly more?: readonly Monitor<RaftTypes, any>[];
  /** The coverage assertions that this scenario does not reliably reach. All invariants are still checked. */
  readonly unreachable?: readonly string[];
}

const withoutAssertions = <M extends Pick<Monitor<RaftTypes, unknown>, 'sometimes'>>(
  names: readonly string[],
  monitors: readonly M[],
): M[] =>
  monitors.map((each) => ({ ...each, sometimes: (each.sometimes ?? []).filter((name) => !names.includes(name)) }));

/** Small limits, so that runs exercise compaction, chunked snapshots, full windows and throttled followers. */
const SMALL: Partial<RaftOptions> = {
  electionTimeoutMs: { min: 150, max: 300 },
  heartbeatMs: 40,
  snapshotAfterBytes: 800,
  keepBytes: 0,
  chunkBytes: 400,
  appendBytes: 300,
  windowBytes: 1_000,
  uncommittedBytes: 2_000,
  idleBytesPerSecond: 2_000,
};

/** Returns a simulated cluster with fixed membership. */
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
  unreachable = [],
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
    monitors:
      monitors ??
      withoutAssertions(unreachable, [
        oneLeaderATerm,
        ...(protocol === RAFT ? [votesAreDurable] : []),
        votersKnowWhoVotes,
        logsAgree,
        ownTermFirst,
        oneResult,
        busyForAReason,
        matchesRise,
        timersAreSet,
        coverage,
        splitVotes,
        ...(options.preVote === false ? [] : [preVoteCoverage]),
        ...(options.checkQuorum === false ? [] : [isolatedLeadersStepDown]),
        ...((options.leaseReads ?? null) === null ? [] : [leaseCoverage, leasesAreKept, leasesBeginWithRounds]),
        ...more,
      ]),
    checkAfterRecovery: checkConverged,
  };
}

/**
 * Returns a simulated cluster whose clients change the membership. By default, three of five nodes are initial members.
 */
export function membersSystem({
  name = 'raft-members',
  nodes = POOL,
  bootstrap = { voters: INITIAL_MEMBERS.map(memberOf), outgoing: null, learners: [] },
  workload = membersWorkload(),
  options = {},
  optionsOf = () => ({}),
  protocol = RAFT,
  monitors,
  more = [],
  unreachable = [],
}: Omit<ClusterOptions, 'nodes' | 'learners' | 'workload'> & {
  readonly nodes?: readonly string[];
  readonly workload?: Workload<RaftTypes, MembersOp>;
  readonly bootstrap?: Configuration;
} = {}): System<RaftTypes, MembersOp> {
  const initialMembers = [...bootstrap.voters, ...bootstrap.learners].map(({ id }) => id);
  return {
    name,
    protocol,
    nodes,
    options: (id, { disk }) => ({
      ...SMALL,
      incarnation: disk,
      bootstrap: initialMembers.includes(id) && disk === 1 ? bootstrap : null,
      seed: nodes.indexOf(id),
      ...options,
      ...optionsOf(id),
    }),
    machine: store,
    workload,
    monitors:
      monitors ??
      withoutAssertions(unreachable, [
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
        ...((options.leaseReads ?? null) === null ? [] : [leaseCoverage, leasesAreKept, leasesBeginWithRounds]),
        coverage,
        memberCoverage,
        ...more,
      ]),
    checkAfterRecovery: checkMembersConverged,
  };
}

/**
 * Default run settings. There is one client per session. Faults leave time for elections between them, and clients
 * pause between requests, so that few requests fail.
 */
export const RUN: Omit<SimulateOptions, 'seed' | 'record'> = {
  scaleUs: 200_000,
  clients: 8,
  stay: true,
  thinkUs: 100_000,
  tolerated: { spacing: [50, 150, 400, 1_000] },
  maxUs: 100_000_000,
  recoveryUs: 4_000_000,
};

/** Like `RUN`, but each seed uses one of these fault profiles and randomizes the rest. */
export const runOf = (
  mixes: readonly Partial<Profile>[],
  { tolerated, ...options }: typeof RUN = {},
): Omit<SimulateOptions, 'seed' | 'record'> => ({
  ...RUN,
  recoveryUs: 2_000_000,
  ...options,
  tolerated: { ...RUN.tolerated, ...tolerated, mixes },
});

/** How a trace shows a node. */
export const SHOW: TraceFormatters<RaftTypes> = {
  core(core) {
    const { role, term, votedFor, log, commitIndex, appliedIndex, durable } = stateOf(core);
    const vote = votedFor === null ? '' : ` for ${votedFor}`;
    return `${role}, term ${term}${vote}, log ${log.baseIndex}..${log.lastIndex}, durable ${durable.lastIndex}, committed ${commitIndex}, applied ${appliedIndex}`;
  },
};
