/**
 * CASPaxos state spaces for model checking. Sent messages stay in the network, which models loss, duplication and
 * reordering. Each node's timer fires at most once, to time out a request or run a sweep. More sweeps would start
 * ballots indefinitely.
 */
import { type Exploration, explore, worldSystem } from '@dsys/check';
import type { Protocol } from '@dsys/core';
import { type SimAction, World } from '@dsys/sim';
import { casSystem } from '../../sim/cas-cluster.ts';
import { changesFollow, disksHold } from '../../sim/cas-monitors.ts';
import type { CasOp } from '../../sim/cas-work.ts';
import { type CasGroup, type CasPaxosCore, type CasTypes, compareBallots } from '../../src/index.ts';

export type CasWorld = World<CasTypes, CasOp>;

/** The size of a space. */
export interface Space {
  readonly asked: readonly { readonly node: string; readonly op: CasOp }[];
  readonly protocol?: (of: CasGroup) => Protocol<CasTypes>;
  /** Lets a ballot time out before its request does, so that the proposer tries again. */
  readonly retries?: boolean;
  readonly maxStates: number;
}

const stateOf = (world: CasWorld, id: string) => (world.nodes.get(id)!.executor!.core as CasPaxosCore).state;

export function exploreSpace({ asked, protocol, retries, maxStates }: Space): Exploration<CasWorld> {
  const day = 86_400_000;
  const options = {
    ballotTimeoutMs: retries ? 500 : day,
    requestTimeoutMs: day,
    tombstoneGcIntervalMs: day,
    retryMs: { min: 1, max: 1 },
    batchBytes: 1_000,
  };
  const system = casSystem({ options, ...(protocol && { protocol }) });
  const world: CasWorld = new World(
    { ...system, monitors: [changesFollow, disksHold] },
    {
      network: 'set',
      recordHistory: false,
      fused: true,
      budget: { timeouts: 1, asks: asked.map(({ node, op }, i) => ({ node, client: i + 1, op })) },
    },
  ).boot();
  return explore(worldSystem<CasWorld, SimAction>(world, { complete: dropDeadLetters }), {
    maxStates,
    sometimes: {
      'both are answered': (each) => asked.every(({ node }) => stateOf(each, node).pendingRequestCount === 0),
      'two proposers conflict': (each) => asked.every(({ node }) => stateOf(each, node).proposals.size > 0),
    },
  });
}

/** Removes requests with superseded ballots. Rejections are dropped, so no node starts a second ballot. */
function dropDeadLetters(world: CasWorld): void {
  for (const frame of world.network.inOrder()) {
    const { parts } = world.system.protocol.decodeMessage(frame.bytes);
    const { slots, proposals } = stateOf(world, frame.to);
    const isDead = parts.every((part) => {
      if (part.type === 'refused') return true;
      const promised = slots.get(part.key)?.saved.promised ?? null;
      if (part.type === 'accept') return promised !== null && compareBallots(part.vote.ballot, promised) < 0;
      if (part.type === 'prepare') return promised !== null && compareBallots(part.ballot, promised) <= 0;
      const attempt = proposals.get(part.key)?.attempt ?? null;
      return part.type !== 'forget' && (attempt === null || compareBallots(part.ballot, attempt.ballot) !== 0);
    });
    if (isDead) world.network.drop(frame.id);
  }
}
