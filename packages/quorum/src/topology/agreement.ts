/**
 * The rules by which an epoch is decided, as pure functions. Each epoch is one instance of single-decree Paxos, whose
 * acceptors are determined by the epoch before it. The acceptor's rules are those of `@dsys/core/synod`.
 *
 * An acceptor is a node together with its disk. An empty disk has forgotten its votes, so it votes again only after an
 * epoch that was decided without it has admitted it.
 */
import { type Ballot, highestVotes, type Vote } from '@dsys/core/synod';
import type { NodeId } from '@dsys/transport';
import { completeRingOf, diskOf, type Epoch, idsOf, type Topology } from './topology.ts';

/** The nodes that decide an epoch. */
export interface Quorum {
  readonly acceptors: readonly NodeId[];
  /** Number of acceptors that must respond in each phase. */
  readonly size: number;
  /** Whether the acceptors may lack a majority of the voters. */
  readonly isForced: boolean;
}

/** One ballot of a proposer. Immutable. */
export interface Proposal {
  readonly ballot: Ballot;
  readonly quorum: Quorum;
  /** The promises so far, each with the acceptor's last vote. */
  readonly promises: ReadonlyMap<NodeId, Vote<Topology> | null>;
  /** The value of phase 2, or null during phase 1. */
  readonly value: Topology | null;
  /** The acceptors that have voted for `value`. */
  readonly accepts: readonly NodeId[];
}

/** Returns the nodes that normally decide the next epoch: the members of the ring that has all keys. */
export const votersOf = (topology: Topology): NodeId[] =>
  idsOf(completeRingOf(topology).members).filter((id) => diskOf(topology, id) !== undefined);

/**
 * Returns the quorum for the epoch after `base`. `lostIds` lists the nodes whose admitted disks will never vote again,
 * because they were replaced or declared lost. If no majority is left without them, the epoch is *forced*: it needs
 * every other node, so that none of them can have seen another decision.
 */
export function quorumAfter(base: Topology, lostIds: readonly NodeId[]): Quorum {
  const voters = votersOf(base);
  const acceptors = voters.filter((id) => !lostIds.includes(id));
  const size = majorityOf(voters);
  if (acceptors.length >= size) return { acceptors, size, isForced: false };
  const remaining = idsOf(base.disks).filter((id) => !lostIds.includes(id));
  return { acceptors: remaining, size: remaining.length, isForced: true };
}

/** Returns the quorum for the first epoch: all members that are not lost, because each must support the new format. */
export function firstQuorum(members: readonly NodeId[], lost: readonly NodeId[]): Quorum {
  const acceptors = members.filter((id) => !lost.includes(id));
  return { acceptors, size: acceptors.length, isForced: acceptors.length < majorityOf(members) };
}

/** Returns the size of a majority of these nodes. */
export const majorityOf = ({ length }: readonly NodeId[]): number => Math.floor(length / 2) + 1;

/** Returns a proposal at the start of phase 1. */
export const startProposal = (ballot: Ballot, quorum: Quorum): Proposal => ({
  ballot,
  quorum,
  promises: new Map(),
  value: null,
  accepts: [],
});

/** Records a promise for the proposal's ballot. */
export const withPromise = (proposal: Proposal, from: NodeId, vote: Vote<Topology> | null): Proposal =>
  proposal.value === null && proposal.quorum.acceptors.includes(from)
    ? { ...proposal, promises: new Map(proposal.promises).set(from, vote) }
    : proposal;

/** Whether phase 1 has just reached its quorum. */
export const hasPromiseQuorum = ({ value, promises, quorum }: Proposal): boolean =>
  value === null && promises.size >= quorum.size;

/** Returns the value that may already be chosen, which the proposer must use instead of a new one. */
export const earlierValueOf = ({ promises }: Proposal): Topology | null => highestVotes(promises)[0]?.[1].value ?? null;

/**
 * Starts phase 2. A forced quorum need not overlap a majority, so its value is marked as forced even if it comes from
 * an earlier vote. It then takes precedence over whatever the excluded nodes have decided.
 */
export const withValue = (proposal: Proposal, base: Epoch, value: Topology): Proposal => ({
  ...proposal,
  value: proposal.quorum.isForced ? { ...value, forced: base.forced + 1 } : value,
});

/** Records a vote for the proposal's ballot. */
export const withAccept = (proposal: Proposal, from: NodeId): Proposal =>
  proposal.value !== null && proposal.quorum.acceptors.includes(from) && !proposal.accepts.includes(from)
    ? { ...proposal, accepts: [...proposal.accepts, from] }
    : proposal;

/** Whether a quorum has voted for the proposal's value. */
export const hasAcceptQuorum = ({ accepts, quorum }: Proposal): boolean => accepts.length >= quorum.size;

/** Returns the acceptors that have not responded in the current phase. */
export const missingFrom = ({ quorum, promises, value, accepts }: Proposal): NodeId[] =>
  quorum.acceptors.filter((id) => (value === null ? !promises.has(id) : !accepts.includes(id)));
