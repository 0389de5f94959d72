/**
 * Pending decisions for display: for each candidate or leader, the nodes that have agreed.
 *
 *     n1 leads term 2. On disk, entry 5:      n1 ✓  n2 ✓  n3 ·        2 of 3: enough
 */
import type { RaftState, RaftTypes } from '@dsys/raft';
import type { Stage } from '../player/scene.ts';
import { statesOf } from './narration.ts';
import { type Half, halvesOf, matchedBy } from './quorum.ts';

/** One thing that is being decided, as the node sees it that asks for it. */
export interface Decision {
  readonly node: string;
  readonly question: string;
  readonly halves: readonly Half[];
  /** They are sent everything, and are not asked. */
  readonly learners: readonly string[];
  /** Nodes that are recovering from log corruption, and do not count toward a quorum. */
  readonly recovering: readonly string[];
}

/** All pending decisions, newest term first. */
export function decisionsOf(stage: Stage<RaftTypes>): Decision[] {
  const states = [...statesOf(stage).values()];
  const allRecovering = states.filter(({ recovery }) => recovery !== null).map(({ id }) => id);
  return states
    .filter(({ role }) => role !== 'follower')
    .sort((a, b) => b.term - a.term)
    .map((state) => {
      const { question, agrees } = askedBy(state);
      const halves = halvesOf(state.configuration, agrees);
      const learners = state.configuration.learners.map(({ id }) => id);
      const recovering = allRecovering.filter((id) =>
        halves.some(({ voters }) => voters.some((voter) => voter.id === id)),
      );
      return { node: state.id, question, halves, learners, recovering };
    });
}

function askedBy(state: Readonly<RaftState>): { question: string; agrees: (id: string) => boolean } {
  const { id, role, term, votes, log, commitIndex, termStartIndex } = state;
  const votedFor = (voter: string): boolean => votes.includes(voter);
  if (role === 'candidate') return { question: `Who votes for ${id} in term ${term}?`, agrees: votedFor };
  if (role === 'preCandidate') return { question: `Who would vote for ${id} in term ${term + 1}?`, agrees: votedFor };
  // An entry of an old term is committed only with one of this term behind it (§5.4.2).
  const index = Math.min(log.lastIndex, Math.max(commitIndex + 1, termStartIndex));
  return {
    question: `${id} leads. Who has entry ${index} on disk?`,
    agrees: (voter) => matchedBy(state, voter) >= index,
  };
}

/** The leader of the newest term; null where no node leads. */
export function leaderOf(stage: Stage<RaftTypes>): Readonly<RaftState> | null {
  const leaders = [...statesOf(stage).values()].filter(({ role }) => role === 'leader');
  return leaders.sort((a, b) => b.term - a.term)[0] ?? null;
}
