/** A cluster of replicas as a system for seeds. Some of them may lie: see `byzantine.ts`. */
import type { Protocol } from '@dsys/core';
import type { MinimumActivity, Profile, Show, SimulateOptions, System, Tamper, World } from '@dsys/sim';
import { checkCluster, type PbftCluster, type PbftTypes, pbft } from '../src/index.js';
import { oneOrder, saidIsDurable, sightings, stateOf } from './monitors.js';
import { store } from './store.js';
import { guardOf } from './symbolic.js';
import { type Op, workloadOf } from './workload.js';

/** The parts of a cluster that differ from the plain one. */
export interface ClusterOptions {
  readonly name: string;
  /** How many replicas. Default 4. */
  readonly n?: number;
  /** Default 16: checkpoints come often, so that logs are cut and states fetched. */
  readonly checkpointSlots?: number;
  /** The replicas that lie, and how. Default: none. */
  readonly liars?: readonly string[];
  readonly tamper?: (of: PbftCluster, liars: readonly string[]) => Tamper;
  /** Default: the right one. */
  readonly protocol?: (of: PbftCluster) => Protocol<PbftTypes>;
}

export const clusterOf = (n: number, checkpointSlots = 16): PbftCluster => ({
  name: 'simulated',
  replicas: Array.from({ length: n }, (_, i) => ({ id: `n${i + 1}`, publicKey: `${i + 1}`.padStart(64, '0') })),
  checkpointSlots,
  batchRequests: 8,
});

export function pbftSystem({
  name,
  n = 4,
  checkpointSlots,
  liars = [],
  tamper,
  protocol = pbft,
}: ClusterOptions): System<PbftTypes, Op> {
  const of = clusterOf(n, checkpointSlots);
  const cluster = checkCluster(of);
  const nodes = cluster.ids;
  const honest = nodes.filter((id) => !liars.includes(id));
  return {
    name,
    protocol: protocol(of),
    nodes,
    // With one slot at a time there would be fewer events, and hardly ever one that is decided at one replica alone when the view changes (B4).
    options: () => ({ viewChangeTimeoutMs: 300, resendMs: 60, pipeline: 4 }),
    machine: store,
    workload: workloadOf(cluster, honest),
    monitors: [oneOrder(honest), saidIsDurable(honest), sightings(honest)],
    guard: (id) => guardOf(cluster, liars.includes(id) ? liars : [id]),
    ...(tamper !== undefined && { tamper: tamper(of, liars), byzantineNodes: liars }),
    checkAfterRecovery: (world) => keptUp(world, honest),
  };
}

/** When faults have ended, all honest replicas execute what is ordered. */
function keptUp(world: World<PbftTypes, Op>, honest: readonly string[]): string | null {
  const handed = honest.map((id) => stateOf(world.nodes.get(id)!.executor!.core).handed);
  const least = Math.min(...handed);
  const most = Math.max(...handed);
  return most - least > 2 * 16 ? `One replica has executed ${least} slots, and another ${most}.` : null;
}

/** A NEW-VIEW is a hundred times as large as the frames that links are made narrow for: on such a link no view would ever begin. */
const WIDTHS: readonly Partial<Profile>[] = [
  { bandwidth: null },
  { bandwidth: null },
  { bandwidth: null },
  { bandwidth: { bytesPerSecond: 1_000_000, queueBytes: 20_000 } },
];

/**
 * How they are run: a request takes three flushes and four messages, and a view change as much again. So many clients ask at once that slots hold
 * several requests: a thousand of them take a third of the events that they take one by one. Three short seeds find more than a long one. In peace a
 * few requests are enough.
 */
export const RUN: Omit<SimulateOptions, 'seed' | 'record'> = {
  scaleUs: 100_000,
  clients: 32,
  thinkUs: 100_000,
  tolerated: { spacing: [250, 600, 1_500], mixes: WIDTHS },
  peaceThinkUs: 1_000_000,
  operations: 500,
  maxUs: 8_000_000,
  recoveryUs: 2_000_000,
};

/** A seed of the harsher half has about 300 acknowledged operations, and a dozen views. */
export const MINIMUM_ACTIVITY: MinimumActivity = { acknowledged: 200, faultKinds: 3 };

/** How a trace says what messages and nodes have. */
export const SHOW: Show<PbftTypes> = {
  message: (message) => JSON.stringify(message, (_, value) => (value instanceof Uint8Array ? undefined : value)),
  core: (core) => {
    const { view, isActive, handed } = stateOf(core);
    return `view ${view}${isActive ? '' : '?'}, ${handed} executed`;
  },
};
