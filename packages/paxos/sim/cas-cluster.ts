/** A CASPaxos cluster as a simulated system. */
import type { Protocol } from '@dsys/core';
import type { Monitor, SimulateOptions, System, TraceFormatters } from '@dsys/sim';
import { type CasCoreOptions, type CasGroup, type CasPaxosCore, type CasTypes, casPaxos } from '../src/index.ts';
import {
  CAS_INITIAL_MEMBERS,
  CAS_POOL,
  type CasMembersOp,
  casMembersAgree,
  casMembersConverged,
  casMembersWorkload,
} from './cas-members.ts';
import { casCoverage, changesFollow, disksHold } from './cas-monitors.ts';
import { type CasOp, CHANGES, CLIENTS, casWorkload } from './cas-work.ts';

/** Overrides for the default cluster. */
export interface CasClusterOptions {
  readonly name?: string;
  readonly nodes?: readonly string[];
  readonly options?: CasCoreOptions;
  /** Default: the correct protocol. */
  readonly protocol?: (of: CasGroup) => Protocol<CasTypes>;
}

/** Small limits that force compaction and message splitting. */
const SMALL: CasCoreOptions = {
  ballotTimeoutMs: 150,
  retryMs: { min: 10, max: 200 },
  requestTimeoutMs: 2_000,
  tombstoneGcIntervalMs: 100,
  batchBytes: 400,
  maxObsoleteRecords: 20,
};

export const casSystem = ({
  name = 'cas',
  nodes = ['n1', 'n2', 'n3'],
  options = {},
  protocol = casPaxos,
}: CasClusterOptions = {}): System<CasTypes, CasOp> => ({
  name,
  protocol: protocol({ cluster: 'sim', members: nodes.map((id) => ({ id })), changes: CHANGES }),
  nodes,
  options: (id, { disk }) => ({ ...SMALL, incarnation: disk, seed: nodes.indexOf(id), ...options }),
  workload: casWorkload,
  monitors: [changesFollow, disksHold, casCoverage],
});

/** The cluster configuration of `casMembersSystem`. */
export const CAS_MEMBERS_GROUP: CasGroup = {
  cluster: 'sim',
  members: CAS_INITIAL_MEMBERS.map((id) => ({ id })),
  changes: CHANGES,
};

/** A pool of nodes, some of them initial members, with clients that change the membership. */
export const casMembersSystem = ({
  name = 'cas-members',
  options = {},
  protocol = casPaxos,
  more = [],
}: Pick<CasClusterOptions, 'name' | 'options' | 'protocol'> & {
  // biome-ignore lint/suspicious/noExplicitAny: monitor state types differ.
  readonly more?: readonly Monitor<CasTypes, any>[];
} = {}): System<CasTypes, CasMembersOp> => ({
  name,
  protocol: protocol(CAS_MEMBERS_GROUP),
  nodes: CAS_POOL,
  options: (id, { disk }) => ({ ...SMALL, incarnation: disk, seed: CAS_POOL.indexOf(id), ...options }),
  workload: casMembersWorkload,
  monitors: [changesFollow, disksHold, casMembersAgree, casCoverage, ...more],
  checkAfterRecovery: casMembersConverged,
});

/** Simulation options. A change takes two flushes and four messages, each up to `scaleUs` long. */
export const CAS_RUN: Omit<SimulateOptions, 'seed' | 'record'> = {
  scaleUs: 100_000,
  clients: CLIENTS,
  thinkUs: 20_000,
  recoveryThinkUs: 300_000,
  tolerated: { spacing: [100, 250, 600, 1_500] },
  maxUs: 15_000_000,
  recoveryUs: 2_000_000,
};

/** Formats a node for traces. */
export const CAS_SHOW: TraceFormatters<CasTypes> = {
  core(core) {
    const { slots, proposals, floor, members } = (core as CasPaxosCore).state;
    return `era ${members.era}, ${slots.size} keys, ${proposals.size} at work, floor ${floor?.round ?? 'none'}`;
  },
};
