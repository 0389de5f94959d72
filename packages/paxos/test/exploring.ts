/**
 * Instances of Paxos as worlds of which every state is visited. The network only grows, so frames are lost, repeated and
 * overtake one another for nothing. No clock runs: each proposer has the ballots that it begins when it is asked.
 *
 * A decision is on the disk as soon as a node knows it, and such a node doesn't crash: it would come back the same. One that
 * lost a decision in a crash would be a node that has not heard of it yet.
 */
import { type Exploration, type ExploreOptions, explore, worldSystem } from '@dsys/check';
import type { Protocol } from '@dsys/core';
import { named, type SimAction, World } from '@dsys/sim';
import { dropDeadLetters } from '../sim/dead-letters.js';
import { instanceSystem, type Op, stateOf, THREE } from '../sim/instance.js';
import type { PaxosInstance, PaxosTypes } from '../src/index.js';

export type PaxosWorld = World<PaxosTypes, Op>;

/** How large a space is. */
export interface Space {
  readonly of?: PaxosInstance;
  /** The nodes that are asked to propose, each once, each a value of its own. */
  readonly asked: readonly string[];
  readonly crashes?: number;
  /** Ballots that follow the first at each proposer. Default 0. */
  readonly retries?: number;
  /** Flushes take no time: fewer states, and what is said too early is not found. */
  readonly fused?: boolean;
  readonly protocol?: Protocol<PaxosTypes>;
  /** Frames that can't matter any more stay: far more states, and nodes come to the same. */
  readonly keepsDeadLetters?: boolean;
  readonly maxStates: number;
  readonly order?: 'breadth' | 'depth';
  readonly onProgress?: NonNullable<ExploreOptions<PaxosWorld>['onProgress']>;
}

export function exploreSpace(space: Space): Exploration<PaxosWorld> {
  const { of = THREE, asked, crashes = 0, retries = 0, fused = false, protocol, maxStates, order = 'breadth' } = space;
  const { keepsDeadLetters = false } = space;
  const options = { retryMs: { min: 1, max: 1 }, learnIntervalMs: 86_400_000 };
  const world: PaxosWorld = new World(instanceSystem({ of, options, ...(protocol && { protocol }) }), {
    network: 'set',
    recordHistory: false,
    fused,
    budget: {
      crashes,
      timeouts: 1 + retries,
      asks: asked.map((node, i) => ({ node, client: i + 1, op: `v${i + 1}` })),
    },
  }).boot();
  // Before anything happens each disk says whose it is, and each node has asked in vain for a decision.
  for (const action of world.enabled())
    if (action.type === 'flushed' || action.type === 'timeout') world.perform(action);
  for (const { id } of world.network.inOrder()) world.network.drop(id);
  const system = worldSystem<PaxosWorld, SimAction>(world, {
    actions: (from) =>
      from.enabled().filter((action) => {
        if (action.type === 'crash') return !isDecided(from, action.node);
        // Nobody is woken but proposers, to begin their next ballots.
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

/** The flushes of decisions complete. */
function writeDecisions(world: PaxosWorld): void {
  for (const { id } of world.nodes.values())
    while (isDecided(world, id) && world.nodes.get(id)!.flush !== null)
      world.perform(named({ type: 'flushed', node: id }));
}

/** How many there were. */
function crashesOf(world: PaxosWorld): number {
  let count = 0;
  for (const { disk } of world.nodes.values()) count += disk.boot - 1;
  return count;
}

const statesOf = (world: PaxosWorld) =>
  [...world.nodes.values()].flatMap(({ executor }) => (executor === null ? [] : [stateOf(executor.core)]));

export const TAKES_OVER = 'a proposer takes over a value';

const SOMETIMES = {
  'two ballots meet': (world: PaxosWorld) => statesOf(world).filter(({ attempt }) => attempt !== null).length > 1,
  [TAKES_OVER]: (world: PaxosWorld) =>
    statesOf(world).some(({ attempt, own }) => attempt !== null && attempt.value !== null && attempt.value !== own),
};
