import type { RaftState, RaftTypes } from '@dsys/raft';
import type { Stage } from '../player/scene.ts';
import { statesBy } from '../player/states.ts';
import { stateOf } from './broken.ts';
import { nonVoterRole } from './members.ts';
import { hasQuorum } from './quorum.ts';

/** Whether no leader reaches a quorum but another voter does, so that the timers will lead to an election. */
export function isElectionDue(stage: Stage<RaftTypes>): boolean {
  const { network } = stage.world;
  const states = statesBy(stage, ({ executor }) => stateOf(executor!.core));
  const canVote = (id: string): boolean => states.get(id)?.recovery === null;
  const reachesQuorum = ({ id, configuration }: Readonly<RaftState>): boolean =>
    hasQuorum(configuration, (voter) => canVote(voter) && !network.isCut(id, voter) && !network.isCut(voter, id));

  const electable = [...states.values()].filter(
    (state) => canVote(state.id) && nonVoterRole(state) === null && reachesQuorum(state),
  );
  // A voter that still gets heartbeats never times out.
  const leaders = [...states.values()].filter(({ role }) => role === 'leader');
  return (
    !leaders.some(reachesQuorum) && electable.some(({ id }) => leaders.every((leader) => network.isCut(leader.id, id)))
  );
}
