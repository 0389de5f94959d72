/**
 * Single-decree state spaces for model checking. Sent frames stay in the network, which models loss, duplication and
 * reordering. There is no clock: each proposer starts a fixed number of ballots.
 *
 * A decision is persisted as soon as a node learns it, and that node does not crash, because it would recover the same
 * state. A node that lost the decision in a crash would be equivalent to a node that has not learned it.
 */
import { type Exploration, type ExploreOptions, explore, worldSystem } from '@dsys/check';
import type { Protocol } from '@dsys/core';
import { named, type SimAction, World } from '@dsys/sim';
import { dropDeadLetters } from '../sim/dead-letters.ts';
import { instanceSystem, type Op, stateOf, THREE } from '../sim/instance.ts';
import type { PaxosInstance, PaxosTypes } from '../src/index.ts';

export type PaxosWorld = World<PaxosTypes, Op>;

/** The bounds of a state space. */
export interface Space {
  readonly of?: PaxosInstance;
  /** The nodes that propose. Each proposes one distinct value. */
  readonly asked: readonly string[];
  readonly crashes?: number;
  /** Number of retries per proposer. Default 0. */
  readonly retries?: number;
  /**
   * Makes writes instantaneous. This reduces the state space but misses messages sent before their write is durable.
   */
  readonly fused?: boolean;
  readonly protocol?: Protocol<PaxosTypes>;
  /** Keeps frames that can no longer have an effect. This adds many states without new node behavior. */
  readonly keepsDeadLetters?: boolean;
  readonly maxStates: number;
  readonly order?: 'breadth' | 'depth';
  readonly onProgress?: NonNullable<ExploreOptions<PaxosWorld>['onProgress']>;
}

export function exploreSpace(space: Space): Exploration<PaxosWorld> {
  const { of = THREE, asked, crashes = 0, retries = 0, fused = false, protocol, maxStates, order = 'breadth' } = space;
  const { keepsDeadLetters = false } = space;
  const options = { retryMs: { min: 1, max: 1 }, learnIntervalMs: 86_400_000 };
  const cores = instanceSystem({ of, options, ...(protocol && { protocol }) });
  const world: PaxosWorld = new World(cores, {
    network: 'set',
    recordHistory: false,
    fused,
    budget: {
      crashes,
      timeouts: 1 + retries,
      asks: asked.map((node, i) => ({ node, client: i + 1, op: `v${i + 1}` })),
    },
  }).boot();
  // Start with all identity records durable and the first `learn` queries finished.
  for (const action of world.enabled())
    if (action.type === 'flushed' || action.type === 'timeout') world.perform(action);
  for (const { id } of world.network.inOrder()) world.network.drop(id);
  const system = worldSystem<PaxosWorld, SimAction>(world, {
    actions: (from) =>
      from.enabled().filter((action) => {
        if (action.type === 'crash') return !isDecided(from, action.node);
        // Only proposers' timers fire, to start their next ballots.
        return action.type !== 'timeout' || stateOf(from.nodes.get(action.node)!.executor!.core).attempt !== null;
      }),
    complete(after, action) {
      if (action.type === 'crash') after.perform(named({ type: 'restart', node: action.node }));
      writeDecisions(after);
      if (!keepsDeadLetters) dropDeadLetters(after, { mayCrash: crashesOf(after) < crashes, mayRetry: retries > 0 });
    },
  });
  return explore(system, {
    maxStates,
    order,
    sometimes: SOMETIMES,
    ...(space.onProgress && { onProgress: space.onProgress }),
  });
}

const isDecided = (world: PaxosWorld, id: string): boolean =>
  stateOf(world.nodes.get(id)!.executor!.core).saved.chosen !== null;

/** Completes the writes of decisions. */
function writeDecisions(world: PaxosWorld): void {
  for (const { id } of world.nodes.values())
    while (isDecided(world, id) && world.nodes.get(id)!.flush !== null)
      world.perform(named({ type: 'flushed', node: id }));
}

/** Returns the number of crashes so far. */
function crashesOf(world: PaxosWorld): number {
  let count = 0;
  for (const { disk } of world.nodes.values()) count += disk.boot - 1;
  return count;
}

const statesOf = (world: PaxosWorld) =>
  [...world.nodes.values()].flatMap(({ executor }) => (executor === null ? [] : [stateOf(executor.core)]));

export const TAKES_OVER = 'a proposer adopts an accepted value';

const SOMETIMES = {
  'two ballots conflict': (world: PaxosWorld) => statesOf(world).filter(({ attempt }) => attempt !== null).length > 1,
  [TAKES_OVER]: (world: PaxosWorld) =>
    statesOf(world).some(({ attempt, own }) => attempt !== null && attempt.value !== null && attempt.value !== own),
};
