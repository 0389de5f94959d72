/**
 * Quorum sizes for Fast Paxos. In a fast round, votes can split between values, and a coordinator must determine from a
 * classic quorum which value may have been chosen. This requires that any classic quorum and any *two* fast quorums
 * share an acceptor (Lamport, *Fast Paxos*, 2006, §2.2):
 *
 *     classic + 2 · fast > 2n
 *
 *     n          3  4  5  6  7  8  9  10  11  12  13
 *     classic    2  3  3  4  4  5  5   6   6   7   7     a majority
 *     fast       3  3  4  5  6  6  7   8   9   9  10     ⌈3n/4⌉
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { MAX_QUORUM_MEMBERS } from './quorum-checks.ts';
import { majorityOf } from './quorums.ts';

/** Quorum sizes for Fast Paxos. */
export interface FastQuorumSizes {
  /** Number of acceptors in a classic quorum: a majority. */
  readonly classic: number;
  /** Number of acceptors in a fast quorum: ⌈3n/4⌉. */
  readonly fast: number;
}

/**
 * Returns the classic and fast quorum sizes for 1 to 1,000 acceptors.
 *
 * @example
 * ```ts
 * import { fastQuorumSizes } from '@dsys/paxos';
 *
 * fastQuorumSizes(5); // { classic: 3, fast: 4 }
 * ```
 */
export function fastQuorumSizes(acceptorCount: number): FastQuorumSizes {
  if (typeof acceptorCount !== 'number') throw wrongType('acceptorCount', 'a number', acceptorCount);
  if (!Number.isInteger(acceptorCount) || acceptorCount < 1 || acceptorCount > MAX_QUORUM_MEMBERS) {
    throw outOfRange('acceptorCount', `an integer from 1 to ${MAX_QUORUM_MEMBERS}`, acceptorCount);
  }
  return { classic: majorityOf(acceptorCount), fast: Math.ceil((3 * acceptorCount) / 4) };
}
