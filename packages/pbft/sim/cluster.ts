/** A PBFT cluster as a simulated system, optionally with Byzantine replicas. */
import type { Protocol } from '@dsys/core';
import type {
  MinimumActivity,
  Monitor,
  Profile,
  SimulateOptions,
  System,
  Tamper,
  TraceFormatters,
  World,
} from '@dsys/sim';
import { checkCluster, type PbftCluster, type PbftTypes, pbft } from '../src/index.ts';
import { coverage, oneOrder, persistBeforeSend, stateOf } from './monitors.ts';
import {
  allowedTimeoutMs,
  atMostOnce,
  boundedMemory,
  boundedWaiting,
  justifiedViewChanges,
} from './request-monitors.ts';
import { store } from './store.ts';
import { guardOf } from './symbolic.ts';
import { type Op, workloadOf } from './workload.ts';

/** Options of a simulated cluster. */
export interface ClusterOptions {
  readonly name?: string;
  /** Number of replicas. Defaults to 4. */
  readonly n?: number;
  /** All nodes, including those that join later. Defaults to the replicas. */
  readonly nodes?: readonly string[];
  /** Defaults to 4, so that log compaction and state transfer are frequent. */
  readonly checkpointSlots?: number;
  /** The Byzantine replicas and their behavior. Defaults to none. */
  readonly liars?: readonly string[];
  readonly tamper?: (of: PbftCluster, liars: readonly string[]) => Tamper;
  /** Defaults to the real protocol. */
  readonly protocol?: (of: PbftCluster) => Protocol<PbftTypes>;
  /** Monitors in addition to those of all scenarios. */
  readonly monitors?: readonly Monitor<PbftTypes, null>[];
}

export const clusterOf = (n: number, checkpointSlots = 4): PbftCluster => ({
  name: 'simulated',
  replicas: Array.from({ length: n }, (_, i) => ({ id: `n${i + 1}`, publicKey: `${i + 1}`.padStart(64, '0') })),
  checkpointSlots,
  windowSlots: 4 * checkpointSlots,
  batchRequests: 16,
});

const INVARIANTS = [
  oneOrder,
  persistBeforeSend,
  atMostOnce,
  boundedWaiting,
  justifiedViewChanges,
  boundedMemory,
  coverage,
];

export function pbftSystem({
  name = 'pbft',
  n = 4,
  checkpointSlots,
  liars = [],
  tamper,
  protocol = pbft,
  monitors = [],
  nodes: given,
}: ClusterOptions): System<PbftTypes, Op> {
  const of = clusterOf(n, checkpointSlots);
  const cluster = checkCluster(of);
  const nodes = given ?? cluster.ids;
  const honest = nodes.filter((id) => !liars.includes(id));
  return {
    name,
    protocol: protocol(of),
    nodes,
    // Without pipelining, a slot would rarely be decided at only one replica when a view change starts (B4).
    options: () => ({ viewChangeTimeoutMs: 300, resendMs: 60, pipeline: 4, maxPendingRequests: 640 }),
    machine: store,
    workload: workloadOf(cluster, honest),
    monitors: [...INVARIANTS.map((monitorOf) => monitorOf(honest)), ...monitors],
    guard: (id) => guardOf(cluster, liars.includes(id) ? liars : [id]),
    ...(tamper !== undefined && { tamper: tamper(of, liars), byzantineNodes: liars }),
    checkAfterRecovery: (world) => checkRecovery(world, honest),
  };
}

/** Checks liveness at the end of the recovery phase. */
export const checkRecovery = (world: World<PbftTypes, Op>, honest: readonly string[]): string | null =>
  keptUp(world, honest) ?? noneStarved(world, honest);

/** Checks that all honest replicas catch up once faults have stopped. */
function keptUp(world: World<PbftTypes, Op>, honest: readonly string[]): string | null {
  const handed = honest.map((id) => stateOf(world.nodes.get(id)!.executor!.core).lastExecuted);
  const min = Math.min(...handed);
  const max = Math.max(...handed);
  return max - min > 16 ? `One replica has executed ${min} slots, and another ${max}.` : null;
}

/** Checks that no request has been pending at an honest replica for the whole recovery phase and two timeouts. */
function noneStarved(world: World<PbftTypes, Op>, honest: readonly string[]): string | null {
  for (const id of honest) {
    const s = stateOf(world.nodes.get(id)!.executor!.core);
    const limitMs = RECOVERY_MS + 2 * allowedTimeoutMs(s);
    for (const { request, arrivedAt } of s.pendingRequests.values())
      if (s.resendAt - arrivedAt > limitMs)
        return `${id} has waited ${Math.round(s.resendAt - arrivedAt)} ms for request ${request.timestamp} of ${request.client}.`;
  }
  return null;
}

const RECOVERY_MS = 2_000;

/**
 * Link bandwidths. A NEW-VIEW is a hundred times larger than the frames that the default narrow links are sized for, so
 * no view change could finish over them.
 */
const WIDTHS: readonly Partial<Profile>[] = [
  { bandwidth: null },
  { bandwidth: null },
  { bandwidth: null },
  { bandwidth: { bytesPerSecond: 1_000_000, queueBytes: 20_000 } },
];

/**
 * Simulation options. A request takes three flushes and four message delays, and so does a view change. There are
 * enough concurrent clients for batching, which cuts the number of events to a third. Many short runs find more bugs
 * than one long run, and the fault-free phase needs only a few requests.
 */
export const RUN: Omit<SimulateOptions, 'seed' | 'record'> = {
  scaleUs: 100_000,
  clients: 16,
  thinkUs: 300_000,
  tolerated: { spacing: [100, 250, 600], mixes: WIDTHS },
  recoveryThinkUs: 8_000_000,
  operations: 32,
  maxUs: 2_000_000,
  recoveryUs: 1_000 * RECOVERY_MS,
};

export const MINIMUM_ACTIVITY: MinimumActivity = { acknowledged: 16, faultKinds: 3 };

/** Formats messages and nodes in traces. */
export const SHOW: TraceFormatters<PbftTypes> = {
  message: (message) => JSON.stringify(message, (_, value) => (value instanceof Uint8Array ? undefined : value)),
  core: (core) => {
    const { view, isActive, lastExecuted } = stateOf(core);
    return `view ${view}${isActive ? '' : '?'}, ${lastExecuted} executed`;
  },
};
