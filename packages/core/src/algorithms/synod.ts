/**
 * The safety rules of single-decree Paxos (Paxos Made Simple §2.2), as pure functions over any type of value.
 * `@dsys/paxos` and the topology agreement of `@dsys/quorum` share them. This is not a stable API.
 *
 * @internal
 * @module
 */
import type { NodeId } from '@dsys/transport';

/** A ballot number. The fields are compared in this order, and all but `round` only make it unique. */
export interface Ballot {
  readonly round: number;
  readonly incarnation: number;
  readonly boot: number;
  readonly id: NodeId;
}

/** The value that an acceptor accepted in a ballot. */
export interface Vote<Value> {
  readonly ballot: Ballot;
  readonly value: Value;
}

/** What an acceptor must have on disk before it responds. */
export interface Acceptor<Value> {
  readonly promised: Ballot | null;
  readonly vote: Vote<Value> | null;
}

/** Returns a negative number if `a` is lower than `b`, 0 if they are equal, and a positive number otherwise. */
export function compareBallots(a: Ballot, b: Ballot): number {
  if (a.round !== b.round) return a.round - b.round;
  if (a.incarnation !== b.incarnation) return a.incarnation - b.incarnation;
  if (a.boot !== b.boot) return a.boot - b.boot;
  if (a.id === b.id) return 0;
  return a.id < b.id ? -1 : 1;
}

/** Phase 1b. Returns the acceptor after a prepare: null if it rejects the ballot, and unchanged for a duplicate. */
export function afterPrepare<A extends Acceptor<unknown>>(acceptor: A, ballot: Ballot): A | null {
  const order = acceptor.promised === null ? 1 : compareBallots(ballot, acceptor.promised);
  if (order < 0) return null;
  return order === 0 ? acceptor : { ...acceptor, promised: ballot };
}

/** Phase 2b. Returns the acceptor after an accept: null if it rejects the ballot, and unchanged for a duplicate. */
export function afterAccept<Value, A extends Acceptor<Value>>(acceptor: A, vote: Vote<Value>): A | null {
  if (afterPrepare(acceptor, vote.ballot) === null) return null;
  // In a fast round, different values can arrive for the same ballot. The first one keeps the vote.
  if (acceptor.vote !== null && compareBallots(vote.ballot, acceptor.vote.ballot) === 0) return acceptor;
  return { ...acceptor, promised: vote.ballot, vote };
}

/** Whether the acceptor has voted in the highest ballot that it has promised. */
export const hasVotedInPromised = ({ promised, vote }: Acceptor<unknown>): boolean =>
  vote !== null && compareBallots(vote.ballot, promised!) >= 0;

/** Returns the votes of the highest ballot that any promise reports. Only these constrain the proposer (rule P2c). */
export function highestVotes<Value>(promises: ReadonlyMap<NodeId, Vote<Value> | null>): [NodeId, Vote<Value>][] {
  let highest: [NodeId, Vote<Value>][] = [];
  for (const [acceptor, vote] of promises) {
    if (vote === null) continue;
    const order = highest.length === 0 ? 1 : compareBallots(vote.ballot, highest[0]![1].ballot);
    if (order > 0) highest = [];
    if (order >= 0) highest.push([acceptor, vote]);
  }
  return highest;
}
