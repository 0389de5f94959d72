/**
 * The check that precedes the removal of a voter in a membership change.
 *
 * The joint configuration needs votes from a majority of the target, and cannot be left without them. A response to a
 * `greeting` does not show that a node can vote, because a full disk rejects only votes. The coordinator therefore reads
 * the membership register, which is the *probe*. Like every read, it makes each acceptor store a vote. The coordinator
 * counts these votes, including those that arrive after the read is decided.
 *
 * A voter that is being added cannot vote yet. It counts once it has stored the current configuration.
 */
import type { NodeId } from '@dsys/transport';
import type { Ballot } from '../ballot.ts';
import { type CasMember, type CasMembers, voterIn } from './members.ts';
import type { CasState } from './state.ts';

/**
 * The progress of a probe. Immutable.
 *
 * @internal
 */
export interface WriteProbe {
  /** The highest round before the probe. Votes in lower rounds may have been stored long ago. */
  readonly round: number;
  /** The nodes that have stored a vote since. */
  readonly voters: readonly NodeId[];
  /** When to repeat the read, because a message may have been lost or a disk may have recovered. */
  readonly retryAtMs: number;
}

/** Whether the target lacks one of the current voters, or replaces its disk. */
export const removesVoter = ({ voters }: CasMembers, target: readonly CasMember[]): boolean =>
  voters.some(({ id, incarnation }) => !target.some((each) => each.id === id && each.incarnation === incarnation));

/** Counts a vote on the membership register in one of this node's ballots. */
export function recordProbeVote({ change, boot }: CasState, from: NodeId, ballot: Ballot): void {
  const probe = change?.probe;
  if (probe == null || ballot.boot !== boot || ballot.round <= probe.round || probe.voters.includes(from)) return;
  change!.probe = { ...probe, voters: [...probe.voters, from] };
}

/** Returns the target's voters that could have voted for the probe, but have not. */
export const votersWithoutProbe = (members: CasMembers, target: readonly CasMember[], probe: WriteProbe): CasMember[] =>
  target.filter(({ id, incarnation }) => voterIn(members, id, incarnation) !== null && !probe.voters.includes(id));
