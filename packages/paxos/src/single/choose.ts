/**
 * The value selection rule that a proposer applies after phase 1. The safety of Paxos depends on it.
 *
 * Each promise reports the acceptor's latest vote. Only the votes in the highest reported ballot, k, matter.
 *
 *     no votes                      nothing can have been chosen: propose any value
 *     k was classic                 all its votes have the same value: propose it (Paxos Made Simple §2.2, P2c)
 *     k was fast, votes differ      propose the value that may have been chosen in k, if any (Fast Paxos §2.2, O4)
 *
 * **O4**: let Q be the quorum that promised. A value v may have been chosen in k if there is a fast quorum R such that
 * every member of both R and Q voted for v. The votes of acceptors outside Q are unknown. With 4 acceptors and fast
 * quorums of 3:
 *
 *     n1 x   n2 x   n3 y   n4 ?        {n1, n2, n4} may have chosen x; {n3, n4} is too small for y. Propose x.
 *     n1 x   n2 y   n3 z   n4 ?        No value can have three votes. Propose any value.
 *
 * The rule uses sets because a fixed vote count ("a value with 2 votes") is wrong when more than a minimal quorum
 * responds.
 */
import { wrongType } from '@dsys/codec';
import { SafetyViolation } from '@dsys/core';
import { highestVotes } from '@dsys/core/synod';
import type { NodeId } from '@dsys/transport';
import type { Ballot } from '../ballot.ts';
import { hasQuorum, type QuorumSystem } from '../quorums.ts';
import { isSameValue } from './state.ts';

/** An acceptor's vote: the value that it accepted in a ballot. */
export interface Vote {
  readonly ballot: Ballot;
  readonly value: Uint8Array;
}

/** The result of phase 1. It is always safe to propose `choice.value ?? ownValue`. */
export interface Choice {
  /** Whether any value may be proposed, because nothing can have been chosen in an earlier ballot. */
  readonly isFree: boolean;
  /**
   * The value to propose, or `null` if there are no votes. If `isFree` is true after a collision, this is a value with
   * the most votes, so that client values are not dropped unnecessarily.
   */
  readonly value: Uint8Array | null;
}

/**
 * Selects the value to propose in phase 2 (rule P2c of Paxos, and rule O4 of Fast Paxos).
 *
 * @param promises - Each acceptor's latest vote, or `null`. Must include at least a phase 1 quorum.
 * @param fast - The fast quorums. If omitted, two different values in one ballot throw `SafetyViolation`.
 * @example
 * ```ts
 * import { choose, type Vote } from '@dsys/paxos';
 *
 * const vote = { ballot: { round: 1, incarnation: 1, boot: 1, id: 'n1' }, value: Uint8Array.of(7) };
 * const { value } = choose(new Map<string, Vote | null>([['n1', vote], ['n2', null]])); // vote.value
 * ```
 */
export function choose(promises: ReadonlyMap<NodeId, Vote | null>, fast: QuorumSystem | null = null): Choice {
  if (typeof promises?.get !== 'function') throw wrongType('promises', 'a Map of acceptors and votes', promises);
  const values = latestVotes(promises);
  if (values.length <= 1) return { isFree: values.length === 0, value: values[0]?.value ?? null };
  if (fast === null) throw contradiction('A classic ballot has votes for two values');
  const possible = possiblyChosen(promises, fast);
  if (possible.length > 1) throw contradiction('Two values may have been chosen in a fast round');
  return { isFree: possible.length === 0, value: possible[0] ?? mostVoted(values) };
}

/** Returns the error for votes or decisions that are impossible if every node keeps its promises. */
export const contradiction = (evidence: string): SafetyViolation =>
  new SafetyViolation(
    `${evidence}. A node has lost stored votes, or the nodes have different quorums. Decide again in a new cluster, on empty storage.`,
  );

/** Returns the values that satisfy O4 in the highest reported ballot. With valid quorum sizes, there is at most one. */
export function possiblyChosen(promises: ReadonlyMap<NodeId, Vote | null>, fast: QuorumSystem): Uint8Array[] {
  return latestVotes(promises)
    .filter(({ voters }) => hasQuorum(fast, (acceptor) => voters.has(acceptor) || !promises.has(acceptor)))
    .map(({ value }) => value);
}

/** A value, and the acceptors that voted for it in one ballot. */
interface Voted {
  readonly value: Uint8Array;
  readonly voters: Set<NodeId>;
}

/** The values of the highest ballot that any promise reports. */
function latestVotes(promises: ReadonlyMap<NodeId, Vote | null>): Voted[] {
  const values: Voted[] = [];
  for (const [acceptor, vote] of highestVotes(promises)) {
    const same = values.find(({ value }) => isSameValue(value, vote.value));
    if (same === undefined) {
      values.push({ value: vote.value, voters: new Set([acceptor]) });
    } else {
      same.voters.add(acceptor);
    }
  }
  return values;
}

/** The first of the values with the most votes. */
const mostVoted = (values: readonly Voted[]): Uint8Array =>
  values.reduce((best, each) => (each.voters.size > best.voters.size ? each : best)).value;
