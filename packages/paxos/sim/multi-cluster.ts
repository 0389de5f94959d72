/** A Multi-Paxos cluster as a simulated system. */
import type { Protocol } from '@dsys/core';
import type { Monitor, SimulateOptions, System, TraceFormatters, Workload } from '@dsys/sim';
import { type MultiPaxosCoreOptions, type MultiPaxosGroup, type MultiPaxosTypes, multiPaxos } from '../src/index.ts';
import { disksHold, stateOf } from './multi-disks.ts';
import { coverage, logsConverged, slotsAgree } from './multi-logs.ts';
import {
  INITIAL_MEMBERS,
  type MembersOp,
  membersAgree,
  membersConverged,
  membersWorkload,
  POOL,
} from './multi-members.ts';
import { type Op, store, workload } from './multi-store.ts';

/** Overrides for the default cluster. */
export interface LogOptions {
  readonly name?: string;
  readonly nodes?: readonly string[];
  readonly quorums?: MultiPaxosGroup['quorums'];
  readonly options?: MultiPaxosCoreOptions;
  readonly isMachineDurable?: boolean;
  // biome-ignore lint/suspicious/noExplicitAny: monitor state types differ.
  readonly more?: readonly Monitor<MultiPaxosTypes, any>[];
  /** Default: the correct protocol. */
  readonly protocol?: (of: MultiPaxosGroup) => Protocol<MultiPaxosTypes>;
}

/** Small limits that force paged promises, compaction and full windows. */
const SMALL: MultiPaxosCoreOptions = {
  electionTimeoutMs: { min: 150, max: 300 },
  heartbeatMs: 40,
  snapshotAfterBytes: 800,
  keepBytes: 0,
  chunkBytes: 100,
  appendBytes: 130,
  windowBytes: 1_000,
  maxUnchosenBytes: 2_000,
};

export function logSystem({
  name = 'multi-paxos',
  nodes = ['n1', 'n2', 'n3'],
  quorums,
  options = {},
  isMachineDurable = false,
  more = [],
  protocol = multiPaxos,
}: LogOptions = {}): System<MultiPaxosTypes, Op> {
  const members = nodes.map((id) => ({ id, address: id }));
  return {
    name,
    protocol: protocol({ cluster: 'sim', members, ...(quorums !== undefined && { quorums }) }),
    nodes,
    options: (id, { disk }) => ({ ...SMALL, incarnation: disk, seed: nodes.indexOf(id), ...options }),
    machine: store,
    isMachineDurable,
    workload,
    monitors: [slotsAgree, disksHold, coverage, ...more],
    checkAfterRecovery: logsConverged,
  };
}

/** The cluster configuration of `membersSystem`. */
export const GROUP: MultiPaxosGroup = { cluster: 'sim', members: INITIAL_MEMBERS.map((id) => ({ id, address: id })) };

/** A pool of nodes, some of them initial members, with clients that change the membership. */
export function membersSystem({
  name = 'multi-paxos-members',
  options = {},
  workload: work = membersWorkload(),
  protocol = multiPaxos,
  nodes = POOL,
  more = [],
}: Pick<LogOptions, 'name' | 'options' | 'protocol' | 'nodes' | 'more'> & {
  readonly workload?: Workload<MultiPaxosTypes, MembersOp>;
} = {}): System<MultiPaxosTypes, MembersOp> {
  return {
    name,
    protocol: protocol(GROUP),
    nodes,
    options: (id, { disk }) => ({
      ...SMALL,
      incarnation: disk,
      seed: POOL.indexOf(id),
      reconfigurationDelaySlots: 5,
      ...options,
    }),
    machine: store,
    workload: work,
    monitors: [slotsAgree, disksHold, membersAgree, coverage, ...more],
    checkAfterRecovery: membersConverged,
  };
}

/** Time by which a node's campaign backoff can outlast the faults: twice its 10 s maximum, with the jitter. */
export const BACKOFF_US = 20_000_000;

/**
 * Simulation options. Faults are spaced to allow elections, and clients pause between requests so that few of them
 * fail.
 */
export const RUN: Omit<SimulateOptions, 'seed' | 'record'> = {
  scaleUs: 200_000,
  clients: 8,
  stay: true,
  thinkUs: 100_000,
  recoveryThinkUs: 600_000,
  tolerated: { spacing: [50, 150, 400, 1_000] },
  maxUs: 20_000_000,
  recoveryUs: BACKOFF_US + 4_000_000,
};

/** Formats a node for traces. */
export const SHOW: TraceFormatters<MultiPaxosTypes> = {
  core(core) {
    const { role, promised, log, durableIndex, chosenIndex, appliedIndex } = stateOf(core);
    const ballot = promised === null ? 'no ballot' : `round ${promised.round} of ${promised.id}`;
    return `${role}, ${ballot}, log ${log.baseIndex}..${log.lastIndex}, stored ${durableIndex}, chosen ${chosenIndex}, applied ${appliedIndex}`;
  },
};
