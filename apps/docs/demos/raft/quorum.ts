/**
 * The voters that are enough: a majority of the voters, and in a joint configuration one of the outgoing voters too (Raft §6). Both halves
 * are kept apart, so that they can be drawn.
 */
import type { Configuration, RaftState } from '@dsys/raft';

/** Voters of whom a majority must agree. */
export interface Half {
  readonly voters: readonly { readonly id: string; readonly agrees: boolean }[];
  readonly agreeing: number;
  readonly needed: number;
}

type Agrees = (id: string) => boolean;

/** The voters, and behind them the outgoing ones if they decide too. */
export function halvesOf({ voters, outgoing }: Configuration, agrees: Agrees): Half[] {
  return (outgoing === null ? [voters] : [voters, outgoing]).map((half) => {
    const asked = half.map(({ id }) => ({ id, agrees: agrees(id) }));
    const agreeing = asked.filter((voter) => voter.agrees).length;
    return { voters: asked, agreeing, needed: Math.floor(half.length / 2) + 1 };
  });
}

export const hasQuorum = (configuration: Configuration, agrees: Agrees): boolean =>
  halvesOf(configuration, agrees).every(({ agreeing, needed }) => agreeing >= needed);

/**
 * The highest index that this leader knows to be durable on a member. A member recovering from log corruption does not
 * count.
 */
export function matchedBy({ id: self, durable, progress }: Readonly<RaftState>, id: string): number {
  if (id === self) return durable.lastIndex;
  const peer = progress.get(id);
  return peer === undefined || peer.doubt !== null ? 0 : peer.matchIndex;
}
